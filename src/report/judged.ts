/** What people read of how the dose of a fault was judged. */
export const JUDGED = {
  'as-asked': 'matches',
  off: 'does not match',
  'nothing-met-it': 'no traffic',
  'not-counted': 'not measured',
  'not-reached': 'limit not reached',
} as const;
