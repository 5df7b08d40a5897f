import assert from 'node:assert/strict';
import { ChaosError, type Problem } from '../../../../src/base/errors/chaos-error.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { makePlan } from '../../../../src/experiment/plan/make-plan.ts';
import { checkFaultNodes, findUnsupportedFaults } from '../../../../src/orchestration/runner/check-faults.ts';
import { chooseKernelConfig } from '../../../../src/orchestration/runner/kernel-needs.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';

const withDisks = (list: string): string => `config: {vars: {chaos: {disks: ${list}}}}`;

function readLab(nodes: readonly string[], defaults = '', options = {}) {
  const lines = ['name: x', 'topology:', `  defaults: {kind: linux, image: linux, ${defaults}}`, '  nodes:'];
  const text = [...lines, ...nodes.map((node) => `    ${node}`), ''].join('\n');
  return readTopology(text, 'x.clab.yml', { environment: {}, directory: '/lab', ...options });
}

function findOnlyProblem(body: () => unknown): Problem {
  try {
    body();
  } catch (error) {
    assert.ok(error instanceof ChaosError && error.code === 'invalid', String(error));
    assert.equal(error.problems.length, 1, JSON.stringify(error.problems));
    return error.problems[0];
  }
  assert.fail('the input was accepted');
}

describe('disks in a lab file', () => {
  it('normalizes paths, reads sizes, and uses the most specific list', () => {
    const { nodes } = readLab(
      [`a: {${withDisks('[/a//b/./, {path: /a/bc, size: 64MiB}]')}}`, 'b: {}', `c: {${withDisks('[]')}}`],
      withDisks('[/data]'),
    );
    assert.deepEqual(
      nodes.map(({ disks }) => disks),
      [
        [
          { path: '/a/b', bytes: 2 ** 30 },
          { path: '/a/bc', bytes: 2 ** 26 },
        ],
        [{ path: '/data', bytes: 2 ** 30 }],
        undefined,
      ],
    );
  });

  const many = Array.from({ length: 17 }, (_, index) => `/d${index}`).join(', ');
  const invalid: readonly (readonly [list: string, message: RegExp, otherKeys?: string])[] = [
    ['/data', /must be a list/],
    ['[data]', /absolute path/],
    ['[/a/../b]', /absolute path/],
    ['[7]', /absolute path/],
    ['[{size: 1GB}]', /absolute path/],
    ['[/]', /cannot be a disk/],
    ['[/run/]', /cannot be a disk/],
    ['[/dev/shm]', /cannot be a disk/],
    ['[/a, /a/]', /listed twice/],
    ['[/a, /a/b]', /overlaps the disk \/a$/],
    ['[/a/b, /a]', /overlaps the disk \/a\/b$/],
    ['[{path: /a, sise: 1GB}]', /unknown key 'sise'/],
    ['[{path: /a, size: 1MB}]', /not a valid disk size/],
    ['[{path: /a, size: 17GiB}]', /not a valid disk size/],
    ['[{path: /a, size: big}]', /not a valid disk size/],
    ['[{path: /a, size: [1]}]', /single value/],
    [`[${many}]`, /17 disks/],
    ['[/var/lib/postgresql/data]', /already a disk in this image/, 'image: postgres'],
    ['[/var/lib]', /already a disk in this image/, 'image: postgres'],
    ['[/a]', /would hide the tmpfs/, 'tmpfs: {/a/b: size=1m}'],
  ];
  for (const [list, message, otherKeys = ''] of invalid) {
    it(`rejects ${list.slice(0, 40)} ${otherKeys}`, () => {
      const problem = findOnlyProblem(() => readLab([`a: {${withDisks(list)}, ${otherKeys}}`]));
      assert.match(problem.message, message);
      assert.equal(problem.position.line, 5);
    });
  }

  it('rejects disks in containers', () => {
    const read = (): unknown => readLab([`a: {${withDisks('[/a]')}}`], '', { foreignImages: true });
    assert.match(findOnlyProblem(read).message, /cannot be added to containers/);
  });
});

describe('node-stop on nodes with disks', () => {
  const lab = readLab([`app: {${withDisks('[/data]')}}`, 'pg: {image: postgres}', 'bare: {}']);
  function plan(params: string) {
    const text = `name: s\nlab: x.clab.yml\ntimeline: [{id: off, at: 1s, for: 1s, node-stop: {${params}}}]\n`;
    const planned = makePlan(readScenario(text, 's.yml'), lab, { seed: 1 });
    checkFaultNodes(planned);
    return planned;
  }

  it('needs block devices and the full kernel only for the targets of a power failure', () => {
    assert.deepEqual(plan('node: [app, pg], unsynced: lose').needs.blockDiskNodes, ['app', 'pg']);
    assert.equal(chooseKernelConfig(plan('node: pg, unsynced: lose')), 'full');
    for (const params of ['node: app, unsynced: keep', 'node: [pg, bare]']) {
      assert.equal(chooseKernelConfig(plan(params)), 'lab');
    }
  });

  it("requires 'unsynced' for a node that declares disks", () => {
    assert.match(findOnlyProblem(() => plan('node: [pg, app]')).message, /node 'app' has disks, so add 'unsynced/);
  });

  it('rejects a power failure on a node without disks', () => {
    assert.match(findOnlyProblem(() => plan('node: bare, unsynced: lose')).message, /node 'bare' has no disk/);
  });

  it('rejects a power failure in containers', () => {
    const target = { driver: 'containerlab', kernel: 'embedded', clock: 'real' } as const;
    assert.match(findUnsupportedFaults(plan('node: pg, unsynced: lose'), target).join(), /not supported in containers/);
    assert.deepEqual(findUnsupportedFaults(plan('node: pg'), target), []);
  });
});
