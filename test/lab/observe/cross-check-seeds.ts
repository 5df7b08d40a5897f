const firstSeed = Number(process.env['CHAOS_TEST_SEED'] ?? 1);

/**
 * The seeds of the runs that compare an observer with an independent reference. CHAOS_TEST_SEEDS sets their number
 * (default 1).
 */
export const crossCheckSeeds = Array.from(
  { length: Number(process.env['CHAOS_TEST_SEEDS'] ?? 1) },
  (_, i) => firstSeed + i,
);
