import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DirectoryWatch } from '../../../../../src/base/linux/fs/directory-watch.ts';
import { NodeOutput } from '../../../../../src/plugins/observe/assertions/node-output.ts';
import { ProcessFiles } from '../../../../../src/plugins/observe/assertions/process-files-runtime.ts';

const assertion = (message: string, hit: boolean) => ({
  antithesis_assert: { message, assert_type: 'always', must_hit: true, hit, condition: false },
});
const sdk = (name: string) => ({ antithesis_sdk: { language: { name }, sdk_version: '1.4.0' } });

/** Opens, appends to and closes one file for each record. The reader catches up after every `lag` records. */
function collect(records: readonly object[], lag: number) {
  const directory = mkdtempSync(join(tmpdir(), 'process-files-'));
  mkdirSync(join(directory, '.reader'));
  const results: string[] = [];
  const output = new NodeOutput('a', (event) => {
    if (event.type === 'assertion') results.push(`${event.message} ${event.state}`);
    else if (event.problem !== undefined) results.push(event.problem);
  });
  const inotify = new DirectoryWatch();
  const files = new ProcessFiles(openSync(directory, 'r'), output, inotify, () => undefined);
  for (const [index, record] of records.entries()) {
    appendFileSync(join(directory, '7'), `${JSON.stringify(record)}\n`);
    if ((index + 1) % lag === 0) inotify.drainEvents((event) => files.onEvent(event));
  }
  files.close();
  inotify.close();
  rmSync(directory, { recursive: true });
  return results;
}

describe('a process that opens its assertion file for each line', () => {
  const getRecords = (language: string) => [
    assertion('a', false),
    sdk(language),
    assertion('a', true),
    assertion('b', true),
  ];

  it('loses nothing and causes no problem with the Java SDK, however late chaos reads', () => {
    for (const lag of [1, 2, 4]) {
      assert.deepEqual(collect(getRecords('Java'), lag), ['a declared', 'a violated', 'b violated']);
    }
  });

  it('is reported with any other SDK', () => {
    assert.match(collect(getRecords('Rust'), 4).join(), /opened twice/);
  });
});
