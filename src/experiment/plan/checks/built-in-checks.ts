/** The names of the checks that chaos adds to a run by itself. */
export const BUILT_IN_CHECKS = {
  settled: { name: 'settled' },
  crashes: { name: 'no crashes' },
  restarts: { name: 'stopped programs restart', formerly: ['runs again'] },
} as const;
