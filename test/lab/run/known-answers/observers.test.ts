import { useTestImages } from '../../compose/test-images.ts';
import { assertRightVerdicts } from './grade.ts';
import { askOutage, placeOutages, startTimer } from './timed-outages.ts';

const ERRORS_PER_OUTAGE = 7;
const TIMER = {
  start: `: >/tmp/down; { echo now down; ${'echo ERROR; '.repeat(ERRORS_PER_OUTAGE)}} >/proc/1/fd/1`,
  repair: 'rm /tmp/down; echo now up >/proc/1/fd/1',
};

const values = (source, signals, condition = 'up') => ({
  params: { ...source, signals },
  condition: `app.${condition}`,
});
const HTTP = values({ http: { port: 8080 } }, { up: { pointer: '/up', type: 'boolean' } });
const METRICS = values({ metrics: { port: 8080 } }, { up: { metric: 'up', type: 'count' } }, 'up == 1');
const TCP = values({ tcp: { port: 8080, send: 'GET / HTTP/1.1\r\n\r\n', until: '}' } }, { up: { matches: '"up": 1' } });
const RUN = values({ run: ['ls', '/tmp'] }, { down: { count: '^down' } }, 'down == 0');
const LOG = values(
  { log: {} },
  { state: { match: 'now (\\w+)', states: ['up', 'down'] }, errors: { count: 'ERROR' } },
  'state == up',
);

const OBSERVERS = Object.entries({
  http: [HTTP, 200, 3000],
  metrics: [METRICS, 500],
  tcp: [TCP, 700],
  run: [RUN, 1000],
  log: [LOG, 100, 1000],
}).flatMap(([name, [{ params, condition }, ...intervalsMs]]) =>
  intervalsMs.map((intervalMs) => ({
    id: `${name}${intervalMs}`,
    up: `${name}${intervalMs}.${condition}`,
    intervalMs,
    definition: { values: { nodes: ['app'], poll: `${intervalMs}ms`, ...params } },
  })),
);

const CONDITIONS = [
  ...OBSERVERS,
  ...[700, 5000].map((intervalMs) => ({ up: `services.ok["every${intervalMs}"]`, intervalMs })),
  { up: 'services.ok', intervalMs: 5000 },
];

/** A log keeps every line, so its count is exact even if no poll saw the outage. */
function askErrors(signal: string, { id }, earlierOutages: number) {
  const total = (earlierOutages + 1) * ERRORS_PER_OUTAGE;
  const at = `${id}.end`;
  return [
    ['value', total, { value: signal, at }],
    ['max', total, { max: signal, during: id }],
    ['that', total, (limit) => ({ that: `${signal} <= ${limit}`, at })],
    ['never', total, (limit) => ({ never: `${signal} > ${limit}`, during: id })],
  ].map(([name, count, form]) => ({
    name: `${id}: ${name} of ${signal}`,
    unit: '',
    truth: [count, count],
    unclear: [count, count],
    form,
  }));
}

describe('the verdicts on polled observers, health checks and logs', function () {
  this.timeout(600_000);
  const getImages = useTestImages({
    'acme/box:1': {},
    'acme/app:1': { from: 'linux', config: { Cmd: ['python3', '/server.py'] } },
  });

  function testOutages(lengthsMs) {
    const outages = placeOutages(lengthsMs);
    const scenario = {
      lab: 'compose.yaml',
      observe: {
        services: { health: { nodes: ['app', 'every700', 'every5000'] } },
        slow: { health: { nodes: ['app', 'waiting'] } },
        ...Object.fromEntries(OBSERVERS.map(({ id, definition }) => [id, definition])),
      },
      ready: { that: CONDITIONS.map(({ up }) => up), hold: '1s', within: '15s' },
      timeline: outages.map((outage) => ({ ...outage.step, ...startTimer('app', outage, TIMER) })),
      recovery: '6s',
    };
    const logs = OBSERVERS.filter(({ id }) => id.startsWith('log'));
    const questions = outages.flatMap((outage, i) => [
      ...CONDITIONS.flatMap((source) => askOutage(source.up, outage, source)),
      // A health test that waits does not fail, so it can only prevent a pass.
      ...['slow.ok', 'slow.ok["waiting"]']
        .flatMap((up) => askOutage(up, outage, { intervalMs: 1000 }))
        .map((question) => ({ ...question, unclear: [0, question.unclear[1]] })),
      ...logs.flatMap(({ id }) => askErrors(`${id}.app.errors`, outage, i)),
    ]);
    assertRightVerdicts(scenario, questions, getImages().env);
  }

  it('are right for timed outages', () => testOutages([450, 3700]));

  it('are right for shorter and longer outages @soak', () => testOutages([120, 950, 2600, 17_000]));
});
