import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { useTempDirectory } from '../scratch.ts';
import { runInProcess } from './chaos.ts';

describe('options for runs on several machines', () => {
  const { path } = useTempDirectory();
  const QUEUE = '--queue redis://127.0.0.1:9';
  const mistakes = [
    ['run two-nodes --shard 3', /--shard: expected a shard and the number of shards, such as 3\/8/],
    ['run two-nodes --shard 0/8', /numbered from 1/],
    ['run two-nodes --shard 9/8', /numbered from 1/],
    ['run two-nodes --shard 1/1001', /from 1 to 1000/],
    ['run --last-failed --shard 1/2', /--shard and --last-failed cannot be used together/],
    ['run two-nodes --shard 1/2 --gate', /pass --gate to chaos merge/],
    ['run two-nodes --tolerance 5%', /--tolerance requires --gate/],
    ['run two-nodes --gate --baseline nowhere', /nowhere does not exist/],
    ['merge .', /there are no shards in \./],
    ['run two-nodes --on a --on a', /the lab host a is given twice/],
    ['run two-nodes --on a --on b --detach', /--detach works with only one lab host/],
    ['plan two-nodes --on a --on b', /--on is given more than once/],
    [`run two-nodes ${QUEUE} --on a`, /--on and --queue cannot be used together/],
    [`run two-nodes ${QUEUE} --keep-on-failure`, /cannot be used with --queue/],
    ['run two-nodes --queue localhost', /invalid queue URL: expected redis:\/\/HOST/],
    ['run two-nodes redis://queue', /write --queue before the URL/],
    ['run two-nodes --cross-check 5%', /--cross-check requires --queue/],
    ['worker', /missing argument URL/],
  ];
  for (const [commandLine, message] of mistakes) {
    it(`rejects chaos ${commandLine}, and writes nothing`, async () => {
      const { code, stderr } = await runInProcess(commandLine.split(' '), path());
      assert.match(stderr, message);
      assert.deepEqual([code, readdirSync(path())], [64, []]);
    });
  }
});
