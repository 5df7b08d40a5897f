/** A run of the warp clock that passed; its digest is its own. */
export function makeRunEntry(overrides = {}) {
  const seed = overrides.seed ?? 1;
  const scenario = overrides.scenario ?? 'flaky-wan';
  const night = overrides.night ?? 'a';
  return {
    ...{ id: `${night}-${scenario}-${seed}`, directory: `${night}/${scenario}-${seed}` },
    ...{ report: 'report.html', scenario, about: '', variant: [], seed },
    ...{ invokedAt: '2026-12-20T02:00:00.000Z', startedAt: '2026-12-20T02:00:00.000Z' },
    ...{ durationMs: 1000, wallMs: 100, outcome: 'pass', reason: '', isAsAsked: true },
    ...{ checks: [{ name: 'holds', outcome: 'pass' }], clock: 'warp' },
    ...{ measures: [], digest: `${night}-${scenario}-${seed}`, madeOf: { chaos: '1' } },
    ...overrides,
  };
}

/** `count` runs with a measure each: `next(seed)` gives its value, or its fields with a status. */
export function makeBatchEntries(night, count, next, overrides = {}) {
  return Array.from({ length: count }, (_, i) => {
    const seed = i + 1;
    const { better = 'lower', ...others } = overrides;
    const result = next(seed);
    const fields = result === null ? { value: null, status: 'unknown' } : { value: result };
    const measure = { name: 'outage', unit: 's', better, ...(result?.status ? result : fields) };
    return makeRunEntry({ night, seed, measures: [measure], ...others });
  });
}
