import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../scratch.ts';
import { runInProcess } from './chaos.ts';

const SCENARIO = 'two-nodes.yml';
const LAB = 'two-nodes.clab.yml';

/** Replaces the first `from` in `file` with `to`. The error must point at the first `errorAt` and match `message`. */
interface BadFileCase {
  readonly file: typeof SCENARIO | typeof LAB;
  readonly from: string;
  readonly to: string;
  readonly errorAt: string;
  readonly message: RegExp;
  readonly suggestion?: string;
}

/** Creates a case that breaks the scenario file. */
const scenario = (from: string, to: string, errorAt: string, message: RegExp, suggestion?: string): BadFileCase => ({
  file: SCENARIO,
  from,
  to,
  errorAt,
  message,
  ...(suggestion !== undefined && { suggestion }),
});
/** Creates a case that breaks the lab file. */
const lab = (from: string, to: string, errorAt: string, message: RegExp, suggestion?: string): BadFileCase => ({
  ...scenario(from, to, errorAt, message, suggestion),
  file: LAB,
});

const FAULT = 'black-hole: { link: wire }';

const cases: readonly BadFileCase[] = [
  scenario('name: two-nodes', `name: ${'x'.repeat(101)}`, 'xxx', /at most 100 characters/),
  scenario('lab: two-nodes.clab.yml', 'topology: {}', 'topology', /a lab file, not a scenario/),
  scenario('lab: two', 'lab: { attach: x, file: y }\nx: two', 'attach', /'attach' cannot be combined/),
  scenario('name: two-nodes', 'name: two nodes', 'two nodes', /a scenario name may contain only letters/),
  scenario('name: two-nodes\n', '', 'lab:', /'name' is missing/),
  scenario('lab: two', 'lab: no-such', 'no-such-nodes', /the lab file no-such-\S+ does not exist/),
  scenario('lab: two', 'labs: two', 'labs:', /unknown key 'labs'/, 'lab'),
  scenario('icmp: {', 'icpm: {', 'icpm', /unknown key 'icpm'/, 'icmp'),
  scenario('from: left', 'from: lfet', 'lfet', /the lab has no node 'lfet'/, 'left'),
  scenario('from: left', 'from: right', 'right }', /'from' and 'to' are both 'right'/),
  scenario('to: right', 'to: right, rate: 20', '20 }', /expected a rate such as 100\/s; 20 has no unit/),
  scenario('to: right', 'to: right, rate: 20ms', '20ms', /expected a rate .* 20ms is a duration/),
  scenario('to: right', 'to: right, rte: 20/s', 'rte', /unknown key 'rte'/, 'rate'),
  scenario('to: right', 'to: right, ok: { loss: "< 5", over: 1s }', '"< 5"', /'5' is not a valid loss limit/),
  scenario('[ping.ok]', '[ping.okay]', 'ping.okay', /unknown signal 'ping\.okay'/, 'ping.ok'),
  scenario('[ping.ok]', '[pign.ok]', 'pign.ok', /unknown signal 'pign\.ok'/, 'ping.ok'),
  scenario('[ping.ok]', '[ping.loss < 5ms]', '5ms]', /left side is a percentage .* a duration/),
  scenario('[ping.ok]', '[ping.loss < 5% / 0]', '0]', /division by zero/),
  scenario('[ping.ok]', '[ping.ok and]', '] } # start', /unexpected end of the expression/),
  scenario(FAULT, 'black-hole: { link: wrie }', 'wrie', /the lab has no link 'wrie'/, 'wire'),
  scenario(FAULT, 'blackhole: { link: wire }', 'blackhole', /unknown key 'blackhole'/, 'black-hole'),
  scenario(FAULT, 'impair: { link: wire, loss: 130% }', '130%', /130% is too large \(maximum 100%\)/),
  scenario(FAULT, 'impair: { link: wire, delay: 20 }', '20 }', /a duration such as 20ms; 20 has no/),
  scenario(FAULT, 'impair: { link: wire, limit: 5, delya: 1ms }', 'delya', /unknown key 'delya'/, 'delay'),
  scenario(FAULT, 'black-hole: { link: wire, toward: me }', 'me }', /no node or group 'me'/),
  scenario(FAULT, 'disk-full: { node: left, path: /a/../b }', '/a/..', /an absolute path/),
  scenario(FAULT, 'disk-full: { node: left, path: /.. }', '/.. }', /an absolute path/),
  scenario(FAULT, 'exec: { node: left, argv: [], undo: [] }', '[], undo', /the list must not be empty/),
  scenario(FAULT, 'route: { node: left, withdraw: 10.0.3.0/33 }', '10.0.3.0', /expected a prefix/),
  scenario(FAULT, 'drop: { link: wire, protocol: vrpp }', 'vrpp', /vrpp|expected/),
  scenario('for: 3s, ', '', '{ id: cut', /the step has no duration/),
  scenario('at: 2s', 'at: 2s, after: cut', 'after: cut', /'at' and 'after' cannot be used together/),
  scenario('for: 3s', 'for: 0s', '0s,', /the duration is zero/),
  scenario('at: 2s', 'after: cutt', 'cutt', /unknown step 'cutt'/, 'cut'),
  scenario('of: cut.end', 'of: cutt.end', 'cutt', /unknown step 'cutt'/, 'cut'),
  scenario('not ping.answered', 'not ping.answered, during: rnu', 'rnu', /unknown step 'rnu'/, 'run'),
  scenario('time: not', 'tiem: not', 'tiem', /unknown key 'tiem'/, 'time'),
  scenario('within: 1s', 'within: 1', '1 }', /1 has no unit; write 1s or 1ms/),
  scenario('back: ping.answered', 'back: !ping.ok ', '!ping.ok', /YAML reads '!ping\.ok' as a tag/),
  scenario('measure:', 'measure: {}\nmeasure:', 'measure:\n', /duplicate key 'measure'/),
  scenario('recovery:', '\trecovery:', '\trecovery', /the indentation contains a tab/),
  scenario('timeline:', 'timeline: &t [*t]\nx:', '*t', /circular alias/),
  lab('name: two-nodes\n', '', 'topology:', /the lab has no name/),
  lab('image: linux', 'image: vendor/router', 'vendor', /no built-in image replaces 'vendor/),
  lab('right:eth1]', 'rihgt:eth1]', 'rihgt', /unknown node 'rihgt'/, 'right'),
  lab('right:eth1]', 'left:eth1]', 'left:eth1]', /'left:eth1' is used by two links/),
  lab('[left:eth1', '[left', 'left, right', /'left' is not a valid endpoint/),
  lab('kind: linux', 'kind: linuxx', 'linuxx', /unknown kind 'linuxx'/, 'linux'),
  lab('topology:', 'topologie:', 'topologie', /unknown key 'topologie'/, 'topology'),
  lab('  nodes:', '  node:', 'node:', /unknown key 'node'/, 'nodes'),
  lab('exec: [', 'exce: [', 'exce', /unknown key 'exce'/, 'exec'),
  lab('endpoints:', 'endpoint:', 'endpoint:', /unknown key 'endpoint'/, 'endpoints'),
  lab('exec: [', 'binds: ["none:/x"]\n      exec: [', '"none:/x"', /none' does not exist/),
  lab('name: wire', 'name: wire, colour: red', 'colour', /unknown key 'colour'/),
  lab('  links:', '  links: {}\n  other:', '{}', /'links' must be a list/),
];

/** Returns the 1-based `line:column` of the first occurrence of `text`. */
function findPosition(text: string, source: string): string {
  const offset = source.indexOf(text);
  assert.notEqual(offset, -1, `the test is wrong: no ${JSON.stringify(text)}`);
  const before = source.slice(0, offset).split('\n');
  return `${before.length}:${(before.at(-1) ?? '').length + 1}`;
}

describe('a bad scenario or lab file', () => {
  const directory = useTempDirectory();

  for (const { file, from, to, errorAt, message, suggestion } of cases) {
    it(`is rejected with its position: ${JSON.stringify(to)}`, async () => {
      await runInProcess(['init'], directory.path());
      const path = join(directory.path(), file);
      const source = readFileSync(path, 'utf8');
      assert(source.includes(from), `the test is wrong: no ${JSON.stringify(from)}`);
      const badSource = source.replace(from, () => to);
      writeFileSync(path, badSource);
      // An editor jumps to the position that follows the file name.
      const { code, stdout, stderr } = await runInProcess(['run', SCENARIO, '--quiet'], directory.path());
      assert.equal(code, 64, stderr);
      assert.equal(stdout, '');
      const location = `${file}:${findPosition(errorAt, badSource)}: `;
      const line = stderr.split('\n').find((outputLine) => outputLine.startsWith(location));
      assert(line !== undefined, `no error at ${location}in\n${stderr}`);
      assert.match(line, message);
      if (suggestion !== undefined) assert.match(stderr, new RegExp(`did you mean: ${suggestion}\\?`));
      assert.doesNotMatch(stderr, /\n {4}at |internal error/);
    });
  }

  it('does not prevent other files from being checked', async () => {
    await runInProcess(['init'], directory.path());
    writeFileSync(join(directory.path(), 'bad.yml'), 'name: bad\n');
    const { code, stdout, stderr } = await runInProcess(['validate', 'bad.yml', SCENARIO], directory.path());
    assert.equal(code, 64);
    assert.equal(stdout, `${SCENARIO}: valid\n`);
    assert.match(stderr, /^bad\.yml:1:1: 'lab' is missing/m);
  });

  it('is rejected immediately if it is an alias bomb', async () => {
    const levels = Array.from({ length: 9 }, (_, i) =>
      i === 0 ? 'a0: &a0 [x, x, x, x, x, x, x, x, x, x]' : `a${i}: &a${i} [${`*a${i - 1}, `.repeat(9)}*a${i - 1}]`,
    );
    writeFileSync(join(directory.path(), 'bomb.yml'), `${levels.join('\n')}\n`);
    const { code, stderr } = await runInProcess(['validate', 'bomb.yml'], directory.path());
    assert.equal(code, 64);
    assert.match(stderr, /^bomb\.yml:\d+:\d+: /m);
  });

  it('validates every variant, and names the invalid one', async () => {
    await runInProcess(['init'], directory.path());
    const path = join(directory.path(), SCENARIO);
    const source = readFileSync(path, 'utf8');
    writeFileSync(path, `${source}\nvariants: { plain: {}, jumbo: { env: { MTU: 9000 } } }\n`);
    const { code, stderr } = await runInProcess(['validate', SCENARIO], directory.path());
    assert.equal(code, 64, stderr);
    assert.match(stderr, /two-nodes\.yml:\d+:\d+: the lab file does not use the variable 'MTU'/);
    assert.match(stderr, /found with variant=jumbo/);
  });
});
