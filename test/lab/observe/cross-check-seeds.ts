const first = Number(process.env['CHAOS_TEST_SEED'] ?? 1);

/** Seeds of the runs in which an observer is held against a witness: one, or as many as CHAOS_TEST_SEEDS says. */
export const crossCheckSeeds = Array.from(
  { length: Number(process.env['CHAOS_TEST_SEEDS'] ?? 1) },
  (_, i) => first + i,
);
