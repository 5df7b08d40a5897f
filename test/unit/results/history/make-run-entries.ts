/** Returns a passed warp clock run with a unique checksum. */
export function makeRunEntry(overrides = {}) {
  const seed = overrides.seed ?? 1;
  const scenario = overrides.scenario ?? 'flaky-wan';
  const batch = overrides.batch ?? 'a';
  return {
    id: `${batch}-${scenario}-${seed}`,
    directory: `${batch}/${scenario}-${seed}`,
    report: 'report.html',
    scenario,
    about: '',
    variant: [],
    seed,
    invokedAt: '2026-12-20T02:00:00.000Z',
    startedAt: '2026-12-20T02:00:00.000Z',
    durationMs: 1000,
    wallMs: 100,
    outcome: 'pass',
    reason: '',
    isAsAsked: true,
    checks: [{ name: 'failover', outcome: 'pass' }],
    clock: 'warp',
    measures: [],
    digest: `${batch}-${scenario}-${seed}`,
    madeOf: { chaos: '1' },
    ...overrides,
  };
}

/**
 * Returns `count` runs with seeds from 1, each with one measure. For each seed, the callback returns the measure's
 * value, null for an unknown value, or an object with its fields including `status`.
 */
export function makeBatchEntries(batch, count, getValueForSeed, overrides = {}) {
  return Array.from({ length: count }, (_, i) => {
    const seed = i + 1;
    const { better = 'lower', ...others } = overrides;
    const result = getValueForSeed(seed);
    const fields = result === null ? { value: null, status: 'unknown' } : { value: result };
    const measure = { name: 'outage', unit: 's', better, ...(result?.status ? result : fields) };
    return makeRunEntry({ batch, seed, measures: [measure], ...others });
  });
}

/** Returns one batch for each night, in which all seeds have about the given outage. */
export function makeNightlyEntries(outages, seedCount = 3, overrides = {}) {
  return outages.flatMap((outage, night) => {
    const time = new Date(Date.UTC(2026, 11, 1 + night, 2)).toISOString();
    const fields = { invokedAt: time, startedAt: time, reason: 'all checks passed', ...overrides };
    return makeBatchEntries(`night-${night}`, seedCount, (seed) => outage + (seed - 2) / 1000, fields);
  });
}
