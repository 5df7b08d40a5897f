import assert from 'node:assert/strict';
import { ChaosError, type Problem } from '../../../../../src/base/errors/chaos-error.ts';
import { makePlan } from '../../../../../src/experiment/plan/make-plan.ts';
import { readScenario } from '../../../../../src/input/scenario/read-scenario.ts';
import { topology } from '../fixture.ts';

/** Plans a timeline with one step per line, starting at line 5, and returns its problems. */
function getProblems(...steps: readonly string[]): readonly Problem[] {
  const lines = ['name: s', 'lab: lab.clab.yml', 'recovery: 1s', 'timeline:'];
  const text = [...lines, ...steps.map((step) => `  - { ${step} }`), ''].join('\n');
  try {
    // Use the real fault kinds instead of the test fixtures.
    makePlan(readScenario(text, 's.yml'), topology, { seed: 1 });
    return [];
  } catch (error) {
    if (error instanceof ChaosError && error.code === 'invalid') return error.problems;
    throw error;
  }
}

/** Returns the `faults` key of a step that delays each of these traffic classes. */
function delayFaults(...classes: readonly string[]): string {
  const faults = classes.map((name) => `{ impair: { link: dci, delay: 5ms, match: ${name} } }`);
  return `faults: [${faults.join(', ')}]`;
}

describe('concurrent faults', () => {
  it('allows four traffic classes in any number of steps', () => {
    const steps = ['arp', 'icmp', 'tcp', 'udp', 'udp', 'arp'];
    const timeline = steps.map((name, k) => `id: s${String(k)}, at: ${String(k)}s, for: 1m, ${delayFaults(name)}`);
    assert.deepEqual(getProblems(...timeline), []);
  });

  it('rejects five classes even if each pair of steps is compatible, and names each step', () => {
    const [problem, ...otherProblems] = getProblems(
      `id: one, at: 1s, for: 10s, ${delayFaults('arp', 'icmp')}`,
      `id: two, at: 2s, for: 10s, ${delayFaults('tcp', 'udp')}`,
      `id: idle, at: 2s, for: 10s, ${delayFaults('arp')}`,
      `id: three, at: 3s, for: 10s, ${delayFaults('vrrp')}`,
    );
    assert.equal(
      problem?.message,
      "steps 'one' (s.yml:5:11), 'two' (s.yml:6:11) and 'three' cannot be active at the same time: " +
        'at most 4 traffic classes can be impaired in one direction of a link at a time',
    );
    assert.deepEqual([problem.position.line, otherProblems], [8, []]);
  });

  it('allows five classes at different times', () => {
    const problems = getProblems(
      `id: one, at: 1s, for: 10s, ${delayFaults('arp', 'icmp')}`,
      `id: two, at: 2s, for: 10s, ${delayFaults('tcp', 'udp')}`,
      `id: three, at: 11s, for: 10s, ${delayFaults('vrrp')}`,
    );
    assert.deepEqual(problems, []);
  });

  it('allows five classes if their flaps never overlap', () => {
    const flap = 'for: 10s, flap: { on: 1s, off: 3s }';
    const steps = ['arp, icmp', 'tcp, udp', 'vrrp, ospf'].map(
      (classes, k) => `id: s${String(k)}, at: ${String(k + 1)}s, ${flap}, ${delayFaults(...classes.split(', '))}`,
    );
    assert.deepEqual(getProblems(...steps), []);
    const [problem] = getProblems(...steps, `id: last, at: 1500ms, for: 5s, ${delayFaults('bfd', 'bgp', 'tcp')}`);
    assert.match(problem?.message ?? '', /^steps 'last' .* and 's2' cannot be active at the same time/);
  });

  it('reports each of several conflicts', () => {
    const model = 'impair: { link: dci, loss: { gemodel: { p: 5%, r: 20% } } }';
    const problems = getProblems(
      `id: one, at: 1s, for: 10s, ${model}`,
      `id: two, at: 2s, for: 10s, ${model}`,
      `id: three, at: 3s, for: 10s, ${model}`,
    );
    assert.deepEqual(
      problems.map(({ message }) => message.slice(0, message.indexOf(' cannot'))),
      ["steps 'one' (s.yml:5:11) and 'two'", "steps 'one' (s.yml:5:11) and 'three'"],
    );
  });

  it('includes steps that are timed at run time', () => {
    const dependentStep = (id: string, after: string, ...classes: string[]): string =>
      `id: ${id}, after: ${after}, for: 10s, ${delayFaults(...classes)}`;
    const first = `id: first, at: 1s, until: { that: a.ok, at-most: 20s }, ${delayFaults('arp', 'icmp')}`;
    const probes = 'probes: { a: { icmp: { from: client-a, to: server } } }';
    const problems = (last: string): readonly Problem[] => {
      const steps = [first, dependentStep('second', 'first.start + 1s', 'tcp', 'udp'), last];
      // The probes section is appended to the last step. The `#` comments out the closing brace that follows.
      return getProblems(...steps.map((step, k) => (k === 2 ? `${step} }\n${probes} #` : step)));
    };
    assert.match(
      problems(dependentStep('overlapping', 'first.start + 2s', 'vrrp'))[0]?.message ?? '',
      /^steps 'first' .*, 'second' .* and 'overlapping' cannot/,
    );
    assert.deepEqual(problems(dependentStep('later', 'first', 'vrrp')), []);
  });

  it('does not treat repetitions of a triggered step as concurrent', () => {
    const probes = 'probes: { a: { icmp: { from: client-a, to: server } } }';
    const problems = (every: string): readonly Problem[] =>
      getProblems(
        `id: cut, when: { that: not a.ok }, for: 2s, times: 3, every: ${every}, impair: { link: dci, reorder: 10%, delay: 1ms } }\n${probes} #`,
      );
    assert.deepEqual(problems('30s'), []);
  });
});
