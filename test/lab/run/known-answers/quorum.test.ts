import { assertRightVerdicts, widen } from './grade.ts';

/** The time in which etcd starts and elects itself. */
const START_MS = 500;
const POLLS_MS = [100, 700, 2000];
const KILLS = [
  { id: 'short', atMs: 2130, lengthMs: 450 },
  { id: 'long', atMs: 18_270, lengthMs: 7300 },
];

it('gives the right verdicts on the quorum of an etcd member that is down for a known time', () => {
  const scenario = {
    lab: 'etcd.clab.yml',
    observe: Object.fromEntries(POLLS_MS.map((ms) => [`every${ms}`, { quorum: { poll: `${ms}ms` } }])),
    ready: { that: POLLS_MS.map((ms) => `every${ms}.quorate == 1`) },
    timeline: KILLS.map(({ id, atMs, lengthMs }) => ({
      id,
      at: `${atMs}ms`,
      for: `${lengthMs}ms`,
      kill: { node: 'db', service: 'etcd' },
    })),
    recovery: '12s',
  };
  const questions = KILLS.flatMap(({ id, lengthMs }) =>
    POLLS_MS.flatMap((pollMs) => {
      const [up, during, truth] = [`every${pollMs}.quorate == 1`, `${id} + 10s`, [lengthMs - 20, lengthMs + START_MS]];
      const forms = {
        time: { time: `not (${up})`, during },
        longest: { longest: `not (${up})`, during },
        budget: (total) => ({ always: up, during, budget: { total } }),
      };
      return Object.entries(forms).map(([name, form]) => ({
        name: `${id}: ${name} of ${up}`,
        unit: 'ms',
        truth,
        unclear: widen(truth, 3 * pollMs),
        form,
      }));
    }),
  );
  assertRightVerdicts(scenario, questions);
});
