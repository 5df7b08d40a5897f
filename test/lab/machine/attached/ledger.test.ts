import assert from 'node:assert/strict';
import { countRun } from '../../../slow-host.ts';
import { machineForSuite } from '../machine-with-docker.ts';

const HERE = '/opt/chaos/test/lab/machine/attached';

interface Report {
  readonly verdict: { readonly outcome: string };
  readonly clean: { readonly outcome: string; readonly left: readonly string[] };
}

describe('ledger records in an existing lab', function () {
  this.timeout(600_000);
  const machine = machineForSuite(['etcd', 'linux']);

  before(async () => {
    const script = `mkdir -p /root/labs && cd /root/labs && cp -r ${HERE}/store . && cd store &&
      CLAB_VERSION_CHECK=disable $(ls -d /opt/cache/chaos/containerlab/*/containerlab) deploy --topo store.clab.yml`;
    await must('sh', '-c', script);
  });

  async function must(...argv: readonly string[]): Promise<string> {
    const done = await machine().run(...argv);
    assert.equal(done.code, 0, done.output);
    return done.stdout;
  }

  const keys = async (): Promise<number> => {
    const argv = ['docker', 'exec', '-e', 'ETCDCTL_API=3', 'clab-store-db', 'etcdctl', 'get', '--prefix', '--keys-only', 'chaos']; // prettier-ignore
    return (await must(...argv)).split('\n').filter((line) => line !== '').length;
  };

  /** A busy machine may spoil what is measured, and not what is left behind. */
  async function run(out: string, ...set: readonly string[]): Promise<void> {
    const done = await machine().chaos(
      'run',
      `${HERE}/ledger.yml`,
      '--out',
      `/root/${out}`,
      ...set,
    );
    const { verdict, clean } = JSON.parse(
      await machine().read(`/root/${out}/report.json`),
    ) as Report;
    assert.deepEqual(clean, { outcome: 'clean', left: [] }, done.output);
    assert.match(done.output, /None of the \d+ acknowledged orders was lost/);
    assert.match(verdict.outcome, /^(pass|inconclusive)$/, done.output);
    countRun(verdict.outcome === 'pass' ? 'pass' : 'slow');
  }

  it('are removed when the run ends', async () => {
    await run('plain');
    assert.equal(await keys(), 0);
  });

  it('are removed by the next chaos cleanup after a kill', async () => {
    const killed = machine().beginRun(`${HERE}/ledger.yml`, '--out', '/root/killed', '--set', 'long=60s'); // prettier-ignore
    await killed.says(/step slow starts/);
    assert.ok((await keys()) > 0);
    for (const words of ['[w]atchdog-main', '[e]ngine-main']) {
      const pid = Number(await must('pgrep', '-o', '-f', words));
      await machine().signal({ pid }, 'SIGKILL');
    }
    await killed.signal('SIGKILL');
    await killed.ended;
    assert.ok((await keys()) > 0);
    const cleaned = await machine().chaos('cleanup');
    assert.equal(cleaned.code, 0, cleaned.output);
    assert.match(cleaned.output, /db: records of orders-[\w-]+ removed/);
    assert.equal(await keys(), 0);
  });

  it('are kept when the scenario sets keep', async () => {
    await run('kept', '--set', 'keep=true');
    assert.ok((await keys()) > 0);
  });
});
