import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Queue } from 'bullmq';
import { connectToQueue } from '../../../src/orchestration/queue/connection.ts';
import { batchKeys, KEY_PREFIX, queueName } from '../../../src/orchestration/queue/protocol.ts';
import { batchRegistry, workerRegistry } from '../../../src/orchestration/queue/registry.ts';
import { upload } from '../../../src/orchestration/queue/upload.ts';
import { buildId } from '../../../src/orchestration/runner/provenance.ts';
import { formatShortHunt, getHuntResult, SHORT_HUNT_OPTIONS } from '../hunt/short-hunt.ts';
import { MAIN, PASSWORD, useQueueTestbed, waitFor } from './queue-testbed.ts';
import { runWithKills } from './run-with-kills.ts';

const ENDLESS_RUN = 'run pair.yml --clock real --set outage=1h --queue URL';

describe('a queue', () => {
  const testbed = useQueueTestbed();
  const listWorkers = () => testbed().withRedis((redis) => workerRegistry.list(redis));
  const waitUntilBusy = (name: string) =>
    waitFor(async () => (await listWorkers()).some((each) => each.name === name && each.running.length > 0), 'a run');
  const withQueue = (action) =>
    testbed().withRedis((redis) =>
      action(new Queue(queueName(buildId()), { connection: redis, prefix: KEY_PREFIX }), redis),
    );

  it('gives one result per run, with the checksums of local runs, while workers and the server are killed', () =>
    runWithKills(testbed(), 12, 3));

  it('sends the directories of failures and the summaries of passes, and shows no password', async () => {
    const bed = testbed();
    const worker = await bed.startWorker('w');
    assert.doesNotMatch(readFileSync(`/proc/${worker.child.pid}/cmdline`, 'utf8'), /horse/);
    writeFileSync(bed.path('pair.yml'), `${bed.read('pair.yml')}sweep: { limit: [2s, 1ms] }\n`);
    const output = await bed.chaos('run pair.yml --queue URL --out out --junit out.xml --summary out.md', 1);
    assert.match(output, /1 of 2 runs passed/);
    assert.deepEqual(bed.list('out/pair-limit=2s-1'), ['run-summary.json']);
    assert.match(await bed.chaos('check out/pair-limit=2s-1', 64), /only the summary of the run in \S+ was kept/);
    assert.match(await bed.chaos('replay out/pair-limit=1ms-1 --out replay'), /identical/);
    await bed.chaos('run pair.yml --set limit=2s --seeds 1..2 --queue URL --keep-runs all --out all');
    assert.ok(bed.list('all/pair-limit=2s-2').includes('report.html'));

    for (const mistake of ['run URL', 'queue URL', 'worker URL URL', 'replay URL']) await bed.chaos(mistake, 64);
    assert.equal((await worker.kill('SIGTERM')).code, 0);
    assert.doesNotMatch(bed.allOutput, /horse/);
    assert.equal(spawnSync('grep', ['-r', 'horse', bed.directory]).status, 1);
    assert.deepEqual(bed.list('work/chaos-worker'), []);
    const keys = await bed.withRedis((redis) => redis.keys('chaos:batch:*'));
    assert.deepEqual(
      keys.filter((key) => !key.endsWith(':ended')),
      [],
    );
  });

  it('gives the same worst case as two shards on this machine', async () => {
    const bed = testbed();
    await bed.startWorker('w');
    await bed.chaos('run pair.yml --worst-case --queue URL --keep-runs all --out queued');
    for (const shard of [1, 2])
      await bed.chaos(`run pair.yml --worst-case --seeds 1..2 --shard ${shard}/2 --out shards/${shard}`);
    assert.match(await bed.chaos('merge shards --out merged'), /The worst run for each outage/u);
    const [queued, merged] = ['queued', 'merged/pair-1'].map((run) => JSON.parse(bed.read(`${run}/report.json`)));
    assert.ok(queued.worstCase.runCount > 1);
    assert.deepEqual([queued.digest, queued.worstCase], [merged.digest, merged.worstCase]);
  });

  it('gives a hunt the same findings as this machine', async () => {
    const bed = testbed();
    await bed.startWorker('w');
    writeFileSync(bed.path('short.yml'), formatShortHunt('pair.clab.yml'));
    await bed.chaos(`hunt short.yml ${SHORT_HUNT_OPTIONS} --queue URL --out queued`, 1);
    await bed.chaos(`hunt short.yml ${SHORT_HUNT_OPTIONS} --out local`, 1);
    assert.deepEqual(getHuntResult(bed.read('queued/hunt.json')), getHuntResult(bed.read('local/hunt.json')));
    assert.equal(spawnSync('grep', ['-r', 'horse', bed.path('queued')]).status, 1);
  });

  it('withdraws the waiting jobs at Ctrl-C, shows its progress, and can be resumed @extended', async () => {
    const bed = testbed();
    const worker = await bed.startWorker('w');
    const commandLine = 'run pair.yml --seeds 1..6 --queue URL --out out';
    const sweep = bed.startChaos(commandLine);
    await sweep.waitForOutput(/^pass /m);
    worker.child.kill('SIGSTOP');
    let status = '';
    await waitFor(async () => /about/.test((status = await bed.chaos('queue status URL'))), 'the time left');
    assert.match(status, /1 worker .*, 1 batch\n[^]*\nw +[01] of 1 [^]* [12] of 6 +0 .* about /);
    sweep.child.kill('SIGINT');
    await waitFor(() => withQueue(async (queue) => (await queue.getWaitingCount()) === 0), 'an empty queue');
    worker.child.kill('SIGCONT');
    const { code, output } = await sweep.ended;
    assert.equal(code, 130, output);
    const finishedCount = output.match(/^pass /gm).length;
    assert.ok(finishedCount <= 3);
    assert.match(output, new RegExp(`NOT RUN {2}${6 - finishedCount} runs {2}not started: interrupted`));
    assert.match(
      await bed.chaos(commandLine),
      new RegExp(`${finishedCount} of 6 runs already finished[^]*All 6 runs passed`),
    );
    assert.equal(worker.output.match(/^pass /gm).length, 6);
  });

  it('takes a run that reaches its wall-limit for a result, and not for a shutdown', async () => {
    const bed = testbed();
    await bed.startWorker('w');
    writeFileSync(bed.path('pair.yml'), `${bed.read('pair.yml')}wall-limit: 1s\n`);
    assert.match(await bed.chaos(`${ENDLESS_RUN} --out out`, 2), /reached its 'wall-limit' of 1 s/);
    assert.equal(JSON.parse(bed.read('out/report.json')).run.endReason, 'wall-limit');
  });

  it('lets a worker finish its run at SIGTERM', async () => {
    const bed = testbed();
    const worker = await bed.startWorker('w', '--heartbeat 3s');
    const run = bed.startChaos('run pair.yml --clock real --set outage=4s --queue URL --out out');
    await waitUntilBusy('w');
    const { code, output } = await worker.kill('SIGTERM');
    assert.equal(code, 0);
    assert.match(output, /finishing the current runs.*\n\w+ {2}pair\[outage=4s\] seed 1/);
    await run.ended;
    assert.equal(JSON.parse(bed.read('out/report.json')).run.endReason, 'completed');
  });

  it('returns a run to the queue at the second signal, and stops it at the time limit @extended', async () => {
    const bed = testbed();
    const first = await bed.startWorker('first');
    const run = bed.startChaos(ENDLESS_RUN);
    await waitUntilBusy('first');
    first.child.kill('SIGTERM');
    await first.waitForOutput(/finishing/);
    await first.kill('SIGTERM');
    await bed.startWorker('second', '--max-time 1s');
    const { code, output } = await run.ended;
    assert.equal(code, 69, output);
    assert.match(output, /worker second: the run was stopped, because it took longer than 1 s/);
  });

  it('gives no job to a worker with another build, and both sides say so', async () => {
    const bed = testbed();
    const root = join(MAIN, '../../..');
    mkdirSync(bed.path('other'));
    cpSync(join(root, 'dist'), bed.path('other/dist'), { recursive: true, filter: (path) => !path.endsWith('.map') });
    for (const name of ['package.json', 'node_modules']) symlinkSync(join(root, name), bed.path(`other/${name}`));
    writeFileSync(bed.path('other/dist/build-id'), '0123456789abcdef');
    const worker = await bed.startWorker('old', '', { main: bed.path('other/dist/cli/main.js') });
    const output = await bed.chaos('run pair.yml --queue URL --queue-timeout 5s --junit out.xml', 69);
    assert.match(output, /worker old takes no runs: it has chaos \S+ \(0123456789abcdef\)[^]*has no worker with chaos/);
    assert.match(worker.output, /taking no runs of the batch from .*, but this worker has \S+ \(0123456789abcdef\)\n$/);
    assert.match(bed.read('out.xml'), /<error .*has no worker/);
  });

  it('moves a run that a worker declines to another worker, and rejects it if all decline @extended', async () => {
    const bed = testbed();
    const small = await bed.startWorker('small', '--max-memory 10MB');
    assert.match(await bed.chaos('run pair.yml --queue URL', 69), /worker small: the lab needs \d+ MB of memory/);
    await bed.startWorker('large');
    assert.match(await bed.chaos('run pair.yml --seeds 1..3 --queue URL'), /runs go to other workers[^]*All 3 runs/);
    assert.doesNotMatch(small.output, /^pass/m);
    await small.kill('SIGTERM');
    assert.match(await bed.chaos('run pair.yml --kernel host --queue URL', 69), /only in the embedded kernel/);
    writeFileSync(
      bed.path('pair.clab.yml'),
      bed
        .read('pair.clab.yml')
        .replace('image: chaos/linux,', 'image: chaos/linux, config: { vars: { chaos: { packages: [cowsay] } } },'),
    );
    assert.match(await bed.chaos('run pair.yml --queue URL', 69), /packages cowsay is not installed/);
  });

  it('reports two workers that give different checksums for one run', async () => {
    const bed = testbed();
    await bed.startWorker('a');
    const other = await bed.startWorker('b');
    assert.match(await bed.chaos('run pair.yml --queue URL --cross-check 100%'), /^1 run cross-checked$/m);
    assert.equal(bed.allOutput.match(/^pass {2}pair seed 1 /gm).length, 2);
    await other.kill('SIGTERM');

    // The second result of seed 1 has the checksum of seed 2, as if its worker had a faulty kernel.
    const sweep = bed.startChaos(
      'run pair.yml --seeds 1..5 --queue URL --out out --junit out.xml --allow-inconclusive --cross-check 1%',
    );
    await sweep.waitForOutput(/seed 2 /);
    const [first, second] = [1, 2].map((seed) => JSON.parse(bed.read(`out/pair-${seed}/run-summary.json`)));
    const outcome = { type: 'finished', isBug: false, report: { ...first, digest: second.digest } };
    await bed.withRedis(async (redis) => {
      const [batch] = await redis.smembers('chaos:batches');
      await redis.rpush(
        batchKeys(batch).results,
        'garbage',
        JSON.stringify({ task: 0, worker: { id: batch, name: 'b' }, outcome }),
      );
    });
    const { code, output } = await sweep.ended;
    assert.equal(code, 2, output);
    assert.match(
      output,
      /NOT REPEATABLE {2}pair seed 1 {2}the run checksum is \w+ on a \(pass\), but \w+ on b[^]*4 of 5 runs passed/,
    );
    assert.match(
      output,
      /^0 runs cross-checked, 1 skipped: there is no other worker\n[^]*^pair: 5 runs, 1 inconclusive, 4 passed/m,
    );
    assert.match(bed.read('out.xml'), /<error type="inconclusive" message="not repeatable: /);
  });

  it('rejects a job that was changed in the queue to mount a file of the worker', async () => {
    const bed = testbed();
    const run = bed.startChaos('run pair.yml --queue URL');
    await withQueue(async (queue) => {
      await waitFor(async () => (await queue.getWaitingCount()) === 1, 'the job');
      const [job] = await queue.getWaiting();
      job.data.run.plan.topology.nodes[1].binds[0].source = bed.path('address.sh');
      await job.updateData(job.data);
      await queue.add('other', 'not a job', { lifo: true });
    });
    const worker = await bed.startWorker('w');
    const { code, output } = await run.ended;
    assert.equal(code, 64, output);
    assert.match(output, /worker w: invalid job: its lab mounts a file that is not part of the job/);
    assert.match(worker.output, /discarded a job that was not created by chaos/);
  });

  it('works over TLS with client certificates, and explains a wrong password or certificate @extended', async () => {
    const bed = testbed();
    assert.match(await bed.chaos(`worker redis://127.0.0.1:${bed.port}`, 69), /needs a password/);
    assert.match(
      await bed.chaos(`run pair.yml --queue redis://:wrong@127.0.0.1:${bed.port}`, 69),
      /rejected the user name or the password/,
    );
    await bed.server.kill();
    assert.match(
      await bed.chaos('queue status URL', 69),
      /cannot reach the queue redis:\/\/127.0.0.1:\d+: .*ECONNREFUSED/,
    );

    const request =
      'req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=queue -addext subjectAltName=IP:127.0.0.1';
    execFileSync('openssl', request.split(' '), { cwd: bed.directory, stdio: 'ignore' });
    const files = ['--tls-cert-file', 'cert.pem', '--tls-key-file', 'key.pem', '--tls-ca-cert-file', 'cert.pem'];
    await bed.startServer(['--port', '0', '--tls-port', String(bed.port), ...files]);
    writeFileSync(bed.path('password'), `${PASSWORD}\r\n`);
    const url = `rediss://127.0.0.1:${bed.port}?ca=cert.pem&cert=cert.pem&key=key.pem`;
    bed.startChaos(`worker ${url}&password-file=password --dir work`);
    await bed.chaos(`run pair.yml --queue ${url}`, 0, { environment: { CHAOS_QUEUE_PASSWORD: PASSWORD } });
    assert.match(
      await bed.chaos(`queue status rediss://127.0.0.1:${bed.port}`, 69),
      /failed the TLS handshake: self.signed/,
    );
    assert.match(await bed.chaos('queue status URL', 69), /start the URL with rediss:/);
  });

  it('sends only the summary of a run whose directory does not fit into the memory of the server @extended', async () => {
    const bed = testbed();
    await bed.startWorker('w');
    await bed.withRedis((redis) => redis.config('SET', 'maxmemory', '8mb'));
    const lab = bed.read('pair.clab.yml').replace("exec: ['sh", "cmd: 'head -c 9000000 /dev/urandom', exec: ['sh");
    writeFileSync(bed.path('pair.clab.yml'), lab);
    const output = await bed.chaos('run pair.yml --queue URL --out out');
    assert.match(output, /only its summary was kept: the server has no memory for its directory/);
    assert.deepEqual(bed.list('out'), ['run-summary.json']);
  });

  const connect = () =>
    connectToQueue({ name: 'test', options: { host: '127.0.0.1', port: testbed().port, password: PASSWORD } });

  it('uploads in parts, and starts again if the server loses or repeats a part', async () => {
    const [redis, bytes] = [await connect(), randomBytes(2e6)];
    const accidents = [() => redis.flushall(), () => 0, () => redis.append('file:partial', 'again')];
    try {
      await upload(redis, 'file', bytes, async () => {
        assert.equal(await redis.exists('file'), 0);
        await accidents.shift()?.();
      });
      assert.deepEqual([accidents, await redis.keys('*')], [[], ['file']]);
      assert.ok(bytes.equals(await redis.getBuffer('file')) && (await redis.pttl('file')) > 0);
    } finally {
      redis.disconnect();
    }
  });

  it('connects again when the server has become a replica', async () => {
    const redis = await connect();
    try {
      const before = await redis.client('ID');
      await redis.replicaof('127.0.0.1', testbed().port);
      await assert.rejects(redis.eval("return redis.call('set', KEYS[1], 1)", 1, 'key'), /READONLY/);
      assert.notEqual(await redis.client('ID'), before);
    } finally {
      redis.disconnect();
    }
  });

  it('lets a worker take the next job when the first one is for other workers', async () => {
    const bed = testbed();
    const worker = await bed.startWorker('w');
    const [{ id }] = await listWorkers();
    await withQueue(async (queue, redis) => {
      await batchRegistry.announce(redis, { id }, 600_000);
      const toJob = (task, excluded) => ({ name: 'run', data: { batch: id, task, excluded } });
      const [first] = await queue.addBulk([toJob(0, [id]), toJob(1, [])]);
      // The second job is incomplete, so the worker answers it at once.
      await waitFor(async () => (await redis.llen(batchKeys(id).results)) > 0, 'a result');
      assert.equal(JSON.parse(await redis.lpop(batchKeys(id).results)).task, 1, worker.output);
      assert.match(await first.getState(), /waiting|delayed|active/);
    });
  });

  it('works with the documented ACL rules, and names them if a rule is missing @extended', async () => {
    const bed = testbed();
    const url = `redis://ci:secret@127.0.0.1:${bed.port}`;
    const addRules = (rules: string) =>
      bed.withRedis((redis) => redis.call('ACL', 'SETUSER', 'ci', ...rules.split(' ')));
    await addRules('on >secret ~chaos:* +@all -@dangerous');
    const output = await bed.chaos(`worker ${url}`, 69);
    assert.match(output, /^chaos: the queue \S+ denied access: .*'info'.*\n {2}hint: .* \+info\n$/);
    await addRules('+info');
    bed.startChaos(`worker ${url} --dir work`);
    await bed.chaos(`run pair.yml --queue ${url}`);
  });

  it('runs the requests of a program that uses the library', async () => {
    const bed = testbed();
    await bed.startWorker('w');
    const { openBatch, planRequests } = await import(join(MAIN, '../../index.js'));
    const outcomes = [];
    for (const queue of [undefined, bed.url]) {
      const batch = await openBatch({ queue, out: bed.path('out') });
      for await (const { report, directory } of batch.map(planRequests(bed.path('pair.yml'), { keep: 'none' }))) {
        outcomes.push([report.verdict.outcome, report.digest, directory]);
      }
      await batch.close();
    }
    assert.deepEqual(outcomes, Array(2).fill(['pass', outcomes[0][1], undefined]));
  });
});
