import assert from 'node:assert/strict';
import { planRequests } from '../../../../src/index.ts';
import { JobBuilder } from '../../../../src/orchestration/queue/client/job-builder.ts';
import { checkJob } from '../../../../src/orchestration/queue/worker/check-job.ts';

const policy = { allowsHostKernel: false, maxMemoryMb: 4096 };

describe('checkJob', () => {
  let json: string;
  before(async () => {
    const { value: request } = await planRequests('scenarios/flaky-wan.yml').next();
    const { content } = await new JobBuilder().build(request);
    json = JSON.stringify({ batch: '0'.repeat(16), task: 0, excluded: [], ...content });
  });

  it('keeps the plan unchanged, and selects the embedded kernel unless the host kernel is allowed', () => {
    const { run } = checkJob(JSON.parse(json), policy);
    assert.equal(JSON.stringify(run.plan), JSON.stringify(JSON.parse(json).run.plan));
    assert.equal(run.place.kernel, 'embedded');
    assert.equal(checkJob(JSON.parse(json), { ...policy, allowsHostKernel: true }).run.place.kernel, 'auto');
  });

  const renameFirstFile = (job, name: string) =>
    Object.assign(job, JSON.parse(json.replaceAll(job.files[0].name, name)));
  const changes = [
    ['mounts a file of the worker', 'invalid', (job) => renameFirstFile(job, '/etc/hostname')],
    ['mounts a parent directory', 'invalid', (job) => renameFirstFile(job, 'lab/0/..')],
    ['mounts a path through its own files', 'invalid', (job) => renameFirstFile(job, 'lab/0/../../../x')],
    ['lacks one of its files', 'invalid', (job) => job.files.pop()],
    ['has a path as its name', 'invalid', ({ run }) => (run.name = '../x')],
    ['has a path as a node name', 'invalid', ({ run }) => (run.plan.topology.nodes[0].name = '../x')],
    ['has text as its seed', 'invalid', ({ run }) => (run.plan.seed = '1 x')],
    ['has an invalid date', 'invalid', ({ run }) => (run.plan.date = 'soon')],
    ['brings its own links', 'invalid', ({ client }) => (client.links = [])],
    ['brings a client context', 'invalid', ({ run }) => (run.home = {})],
    ['repeats a stored run', 'invalid', ({ run }) => (run.repeats = {})],
    ['keeps its lab', 'invalid', ({ run }) => (run.keepsLab = true)],
    ['pauses', 'invalid', ({ run }) => (run.pauseAt = '1s')],
    ['uses an existing lab', 'invalid', ({ run }) => (run.plan.topology.attached = { lab: 'x' })],
    ['is too large', 'invalid', ({ run }) => (run.labText = 'x'.repeat(17 * 2 ** 20))],
    ['asks for the host kernel', 'cannot-run-here', ({ run }) => (run.place.kernel = 'host')],
    ['asks for containers', 'cannot-run-here', ({ run }) => (run.place.driver = 'containerlab')],
    ['needs too much memory', 'cannot-run-here', ({ run }) => (run.plan.needs.memoryBytes = 2 ** 40)],
  ];
  for (const [problem, code, change] of changes) {
    it(`rejects a job that ${problem}`, () => {
      const job = JSON.parse(json);
      change(job);
      assert.throws(() => checkJob(job, policy), { code });
    });
  }
});
