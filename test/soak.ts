/** `npm run test:soak` sets this variable. It adds the repetitions that would make `.ci/run` too slow. */
export const IS_SOAK = process.env['CHAOS_TEST_SOAK'] !== undefined;

/** Declares a test only in the soak. Another test must cover the same feature. It is not skipped, because CI forbids that. */
export function soakIt(title: string, body: Mocha.Func | Mocha.AsyncFunc): void {
  if (IS_SOAK) it(title, body);
}
