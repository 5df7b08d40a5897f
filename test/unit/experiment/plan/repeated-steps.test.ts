import assert from 'node:assert/strict';
import { plan, replaceInBase } from './fixture.ts';

/** Returns the names and boundaries of the checks that one entry becomes, if `flapping` is repeated every 10 minutes. */
function listChecks(check: string) {
  const scenario = replaceInBase('flap: { on: 2s, off: 4s }', 'times: 3, every: 10m');
  const { checks } = plan(`${scenario}  - { name: it, ${check} }\n`);
  return checks
    .filter(({ name }) => /^it\b/u.test(name))
    .map(({ name, at, during, of = at ?? during.to }) => `${name}: ${of.of}.${of.edge}`);
}

describe('a check that counts from a repeated step', () => {
  for (const form of ['back', 'eventually']) {
    it(`tests ${form} after the start of every repetition`, () => {
      assert.deepEqual(listChecks(`${form}: users-a.ok, of: flapping.start + 1s, within: 5s`), [
        'it: flapping[1].start',
        'it[flapping[2]]: flapping[2].start',
        'it[flapping[3]]: flapping[3].start',
      ]);
    });
  }

  for (const check of [
    'back: users-a.ok, of: flapping.end, within: 5s',
    'eventually: users-a.ok, of: flapping.end, within: 5s',
    'that: users-a.ok, at: flapping.end - 1s',
    'always: users-a.ok, during: flapping.end + 1s .. flapping.end + 5s',
  ]) {
    it(`tests every repetition with ${check}`, () => {
      assert.deepEqual(listChecks(check), [
        'it: flapping[3].end',
        'it[flapping[1]]: flapping[1].end',
        'it[flapping[2]]: flapping[2].end',
      ]);
    });
  }

  it('measures every repetition', () => {
    const scenario = replaceInBase('flap: { on: 2s, off: 4s }', 'times: 2, every: 10m').replace(
      /^measure:\n/mu,
      '$&  it: { time: not users-a.ok, of: flapping.start }\n  it-at: { value: gw.masters, at: flapping.end }\n',
    );
    const measures = plan(scenario).measures.filter(({ name }) => /^it\b/u.test(name));
    assert.deepEqual(
      measures.map(({ name, window }) => [name, window.from.of, window.to.of]),
      [
        ['it', 'flapping[1]', 'run'],
        ['it[flapping[2]]', 'flapping[2]', 'run'],
        ['it-at', 'flapping[2]', 'flapping[2]'],
        ['it-at[flapping[1]]', 'flapping[1]', 'flapping[1]'],
      ],
    );
  });

  it('compares every repetition', () => {
    const scenario = replaceInBase('flap: { on: 2s, off: 4s }', 'times: 2, every: 10m')
      .replace(/^measure:\n/mu, '$&  it: { time: not users-a.ok, of: flapping.start }\n')
      .replace(/^sweep:.*\n/mu, '');
    const compare = 'compare: { baseline: { loss: 0% }, expect: [{ measure: it, is: higher }] }';
    const { compare: comparison } = plan(`${scenario}sweep: { loss: [0%, 30%] }\n${compare}\n`);
    assert.deepEqual(
      comparison.expect.map(({ measure }) => measure),
      ['it', 'it[flapping[2]]'],
    );
  });

  it('stays one check if it names one repetition, or if its limit reaches into the next one', () => {
    const checks = [
      'back: users-a.ok, of: "flapping[2].start", within: 5s',
      'back: users-a.ok, of: flapping.end, within: 10m',
      'eventually: gw.masters == 2, of: flapping.start, within: 15m',
      'always: users-a.ok, during: flapping.start + 1s .. flapping.end',
    ];
    assert.deepEqual(checks.flatMap(listChecks), [
      'it: flapping[2].start',
      'it: flapping[3].end',
      'it: flapping[1].start',
      'it: flapping[3].end',
    ]);
  });
});
