import assert from 'node:assert/strict';
import { once } from 'node:events';
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  renameSync,
  rmSync,
  truncateSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LogSource } from '../../../../../src/plugins/observe/values/log-source-runtime.ts';
import { LogTail } from '../../../../../src/plugins/observe/values/log-tail-runtime.ts';
import { LogValues } from '../../../../../src/plugins/observe/values/log-values.ts';
import { ConfinedPath } from '../../../../../src/base/linux/fs/confined-path.ts';

describe('LogTail', () => {
  let directory, path, tail;
  const read = () => {
    const lines = [];
    tail.read(new ConfinedPath('/', path), (line) => lines.push(line));
    return lines;
  };
  const append = (text) => {
    appendFileSync(path, text);
    return read();
  };

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    path = join(directory, 'app.log');
    tail = new LogTail();
  });

  afterEach(() => {
    tail.close();
    rmSync(directory, { recursive: true });
  });

  it('waits for the file and for the end of a line', () => {
    assert.deepEqual(read(), []);
    assert.deepEqual(append('\uFEFFone\r\n\x1b[1;31mtw'), ['one']);
    assert.deepEqual(append('o\x1b[0m\n'), ['two']);
    assert.deepEqual(read(), []);
  });

  it('loses no line to two rotations and a truncation between two reads', async () => {
    append('one\n');
    tail.follow(new ConfinedPath('/', path));
    const write = async (text) => {
      const changed = once(watcher, 'change');
      appendFileSync(path, text);
      await changed;
      await new Promise(setImmediate);
    };
    const watcher = watch(directory);
    for (const text of ['two\n', 'three\n']) {
      renameSync(path, `${path}.1`);
      await write(text);
    }
    watcher.close();
    writeFileSync(path, 'four\n');
    assert.deepEqual(read(), ['two', 'three', 'four']);
  });

  it('starts again after a truncation, even if the file is already longer than before', () => {
    append('one\n');
    writeFileSync(path, 'two\nthree\n');
    assert.deepEqual(read(), ['two', 'three']);
  });

  it('skips the hole that a writer without O_APPEND leaves after a truncation', () => {
    append('one\n');
    truncateSync(path, 0);
    truncateSync(path, 100_000);
    assert.deepEqual(append('two\n'), ['two']);
  });

  it('reads a rotated file until the program writes to the new file', () => {
    append('one\n');
    renameSync(path, `${path}.1`);
    assert.deepEqual(append(''), []);
    appendFileSync(`${path}.1`, 'two\n');
    assert.deepEqual(append('one\n'), ['two', 'one']);
  });

  it('reads a rotated file after the program has started to write to the new file', () => {
    append('one\n');
    renameSync(path, `${path}.1`);
    assert.deepEqual(append('two\n'), ['two']);
    appendFileSync(`${path}.1`, 'late\n');
    assert.deepEqual(append('three\n'), ['late', 'three']);
  });

  for (const copy of ['one\ntwo\nthree\nfour\n', 'three\n', 'one\nthree\n', 'ree\n']) {
    it(`fails if a running program replaces the log with the copy ${JSON.stringify(copy)}`, () => {
      append('one\ntwo\nthree\n');
      writeFileSync(`${path}.new`, copy);
      renameSync(`${path}.new`, path);
      assert.throws(read, /starts with one of its lines/);
    });
  }

  it('reads a new file with other lines after the log was deleted', () => {
    append('one\n');
    rmSync(path);
    assert.deepEqual(append('two\n'), ['two']);
  });

  for (const text of ['two\n', 'one\ntwo\n']) {
    it(`fails if the log ${JSON.stringify(text)} is copied over a rotated file`, () => {
      append('one\n');
      renameSync(path, `${path}.1`);
      append(text);
      writeFileSync(`${path}.1`, text);
      truncateSync(path);
      assert.throws(read, /copied over an earlier log/);
    });
  }

  it('reads the same text again if a restarted program has replaced the log', () => {
    append('one\n');
    tail.endLine(assert.fail);
    rmSync(path);
    assert.deepEqual(append('one\n'), ['one']);
  });

  it('reads a preallocated file that is filled in place', () => {
    assert.deepEqual(append('one\n'.padEnd(4096, '\0')), ['one']);
    writeFileSync(path, 'one\ntwo\n', { flag: 'r+' });
    assert.deepEqual(read(), ['two']);
  });

  it('removes all kinds of terminal codes', () => {
    const line =
      '\x1b[01;31m\x1b[KERROR\x1b(B\x1b[m\x0f: \x1b[38:5:1m\x1b]8;;file:///a\x1b\\disk\x1b]8;;\x07\r\x1b[K\n';
    assert.deepEqual(append(line), ['ERROR: disk']);
  });

  it('delivers an unfinished line that a truncation removes', () => {
    append('one');
    assert.equal(tail.unfinishedLine, 'one');
    writeFileSync(path, 'two\n');
    assert.deepEqual(read(), ['one', 'two']);
  });

  it('continues in a file that survived a reboot', () => {
    append('one\n');
    tail.close();
    assert.deepEqual(append('two\n'), ['two']);
  });

  it('fails if a file lost its end in a reboot, instead of delivering old lines again', () => {
    append('line\n'.repeat(100));
    tail.close();
    truncateSync(path, 10);
    assert.throws(read, /lost its end/);
  });

  it('rejects a directory', () => {
    mkdirSync(path);
    assert.throws(read, /not a regular file/);
  });

  it('limits the length of a line', () => {
    assert.equal(append(`${'x'.repeat(2 ** 16)}\n`).length, 1);
    assert.throws(() => append('x'.repeat(2 ** 16 + 1)), /longer than 64 KiB/);
  });

  it('limits the growth per poll', () => {
    assert.throws(() => append('\n'.repeat(8 * 2 ** 20 + 1)), /more than 8 MiB/);
  });
});

describe('LogValues', () => {
  let values;
  const read = (isRunning = true, unfinished = undefined) =>
    [...values.read(isRunning, unfinished)]
      .map(([name, { value, isInvalid }]) => `${name}=${isInvalid ? 'invalid' : value}`)
      .join(' ');

  beforeEach(() => {
    const signals = {
      term: { match: 'term (\\w+)', type: 'count' },
      peers: { match: 'peers (\\d+)', type: 'count', missing: '0' },
      ready: { matches: 'ready' },
      terms: { count: 'term' },
    };
    values = new LogValues(signals);
  });

  it('has only explicit values before the first match', () => {
    assert.equal(read(), 'term=undefined peers=0 ready=false terms=0');
  });

  it('takes the last match, and keeps only the counts after the program ends', () => {
    for (const line of ['term 1', 'ready, peers 2', 'term 2', 'other']) values.addLine(line);
    assert.equal(read(), 'term=2 peers=2 ready=true terms=2');
    values.reset();
    assert.equal(read(false), 'terms=2');
    assert.equal(read(), 'term=undefined peers=0 ready=false terms=2');
  });

  it('reports a match once if its program ends before the next poll', () => {
    for (const isRunning of [true, false]) {
      values.addLine('ready');
      values.reset();
      assert.match(read(isRunning), /ready=true/);
      assert.match(read(), /ready=false/);
    }
  });

  it('counts a line without a newline once, and captures no value from it', () => {
    values.addLine('term 1');
    assert.equal(read(true, { text: 'ready, term 2', isFinal: false }), 'term=undefined peers=0 ready=true terms=2');
    assert.equal(read(true, { text: 'ready, term 2', isFinal: true }), 'term=undefined peers=0 ready=true terms=2');
    values.addLine('ready, term 23');
    assert.equal(read(), 'term=23 peers=0 ready=true terms=2');
  });

  it('has no value until the end of a line if the match depends on it', () => {
    values = new LogValues({ n: { count: 'code 1$' } });
    assert.equal(read(true, { text: 'code 1', isFinal: false }), 'n=undefined');
    assert.equal(read(true, { text: 'code 1', isFinal: true }), 'n=1');
  });

  it('takes no value from a line with two different matches', () => {
    values.addLine('term 1, then term 2, peers 3, peers 3');
    assert.equal(read(), 'term=invalid peers=3 ready=false terms=1');
  });

  it('reports an invalid value even if a valid one follows in the same poll', () => {
    for (const line of ['term x', 'term 2']) values.addLine(line);
    assert.match(read(), /^term=invalid/);
    assert.match(read(), /^term=2/);
  });

  it('takes no value from a line that an earlier process may have written', () => {
    values.addLine('ready, peers 2, term 1', true);
    assert.equal(read(), 'term=undefined peers=undefined ready=undefined terms=1');
  });
});

describe('LogSource', () => {
  let directory, netnsFd;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    netnsFd = openSync('/proc/self/ns/net', 'r');
  });

  afterEach(() => {
    closeSync(netnsFd);
    rmSync(directory, { recursive: true });
  });

  it('reads the last lines on a disk after a power failure, and does not take them for lines of the next boot', async () => {
    const file = join(directory, 'app.log');
    const [volume, power] = [{ isShutDown: false }, { isOn: true }];
    const services = [{ name: 'cmd', pid: process.pid }];
    const disks = [{ path: directory, source: directory, volume }];
    const node = { name: 'a', initPid: process.pid, netnsFd, power, services, disks };
    const values = new LogValues({ term: { match: 'term (.+)', type: 'count' }, terms: { count: 'term' } });
    let emit;
    const source = new LogSource(node, { file, program: 'cmd' }, values, {
      onLabEvent: (listener) => (emit = listener),
    });
    const poll = async () => {
      const { readings } = await source.poll(new AbortController().signal);
      return [readings.get('term')?.value, readings.get('terms').value];
    };
    writeFileSync(file, 'term 1\n');
    assert.deepEqual(await poll(), [1, 1]);

    appendFileSync(file, 'term 2\n');
    [volume.isShutDown, power.isOn, node.initPid] = [true, false, null];
    emit({ type: 'node-down', node: 'a' });
    assert.deepEqual(await poll(), [undefined, 1], 'a disk that is shut down fails every read');

    [volume.isShutDown, power.isOn] = [false, true];
    emit({ type: 'node-up', node: 'a' });
    node.initPid = process.pid;
    assert.deepEqual(await poll(), [undefined, 2]);
    appendFileSync(file, 'term 3\n');
    assert.deepEqual(await poll(), [3, 3]);
    source.close();
  });
});
