import assert from 'node:assert/strict';
import { useDockerMachine, type MachineWithDocker } from './machine-with-docker.ts';
import { assertRunPassed } from '../run/assert-run-passed.ts';

const SCENARIO = 'scenarios/two-nodes.yml';
const CONTAINERS = ['--driver', 'containerlab', '--kernel', 'host'];

interface ReportFields {
  readonly checks: readonly { readonly name: string; readonly outcome: string }[];
}

/**
 * Tests the machine's Docker daemon and a private one on the host kernel. The embedded kernel simulates the machine.
 */
describe('the choice of Docker daemon @extended', function () {
  this.timeout(600_000);
  const machine = useDockerMachine();

  async function readReport(directory: string): Promise<ReportFields> {
    return JSON.parse(await machine().read(`${directory}/report.json`)) as ReportFields;
  }

  it('does not change the result, and leaves the machine as it was', async () => {
    // This is the management network of another lab, which has no running container.
    const network = await machine().run('docker', 'network', 'create', '--label', 'containerlab', 'clab');
    const before = await machine().readState();
    const variants = {
      netns: ['--kernel', 'host'],
      own: [...CONTAINERS, '--docker', 'own'],
      host: CONTAINERS,
    };
    const outcomes: Record<string, unknown> = {};
    for (const [name, argv] of Object.entries(variants)) {
      const directory = `/tmp/${name}`;
      const command = ['run', SCENARIO, '--seed', '1', '--out', directory];
      const run = await machine().chaos(...command, ...argv);
      const report = await readReport(directory);
      assertRunPassed(report, run);
      outcomes[name] = report.checks.map((check) => [check.name, check.outcome]);
      const { docker } = JSON.parse(await machine().read(`${directory}/run.json`)) as {
        readonly docker: { readonly place: string; readonly why: string } | null;
      };
      assert.equal(docker?.place, name === 'netns' ? undefined : name);
      // The reason is printed in one line.
      if (docker !== null) assert.ok(run.stderr.includes(`docker: ${docker.why}\n`), run.stderr);
      await machine().run('rm', '-r', directory);
      assert.deepEqual(await machine().readState(), before, name);
    }
    assert.deepEqual(outcomes['own'], outcomes['netns']);
    assert.deepEqual(outcomes['host'], outcomes['netns']);
    const id = network.stdout.trim();
    assert.match((await machine().run('docker', 'network', 'rm', id)).stdout, /^[\da-f]{64}$/mu);
  });

  it("allows two concurrent runs in the machine's daemon", async () => {
    const before = await machine().readState();
    const start = (directory: string): ReturnType<MachineWithDocker['startRun']> =>
      machine().startRun(SCENARIO, '--seed', '1', '--out', directory, ...CONTAINERS);
    const [first, second] = [start('/tmp/first'), start('/tmp/second')];
    // One run may end before the other reaches this point.
    const containerNames = await Promise.all(
      [first, second].map(async (running) => {
        await running.waitForOutput(/lossy on/);
        return (await machine().readState())['containers'] as readonly string[];
      }),
    );
    // Wait before asserting, because a run in progress would also fail the next test.
    const results = await Promise.all([first.ended, second.ended]);
    const names = new Set(containerNames.flat());
    assert.equal(names.size, 4);
    for (const name of names) assert.match(name, /^\/clab-chaos-two-nodes-[0-9a-f]{8}-(left|right)$/);
    assertRunPassed(await readReport('/tmp/first'), results[0]);
    assertRunPassed(await readReport('/tmp/second'), results[1]);
    await machine().run('rm', '-r', '/tmp/first', '/tmp/second');
    assert.deepEqual(await machine().readState(), before);
  });

  it('removes the deployed containers when a run is interrupted', async () => {
    const before = await machine().readState();
    const running = machine().startRun(SCENARIO, '--out', '/tmp/out', ...CONTAINERS);
    await running.waitForOutput(/starting 2 nodes/);
    // Wait until containerlab is deploying.
    for (;;) {
      const { stdout } = await machine().run('docker', 'ps', '--all', '--quiet');
      if (stdout !== '') break;
    }
    await running.signal('SIGINT');
    const { code, output } = await running.ended;
    assert.equal(code, 130, output);
    await machine().run('rm', '-r', '/tmp/out');
    assert.deepEqual(await machine().readState(), before);
  });
});
