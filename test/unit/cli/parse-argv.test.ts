import assert from 'node:assert/strict';
import { ChaosError } from '../../../src/base/errors/chaos-error.ts';
import { parseArgv } from '../../../src/cli/parse-argv.ts';
import { runOptions } from '../../../src/cli/run/run-settings.ts';
import { command as labUp } from '../../../src/cli/command/lab-up.ts';
import { command as pcap } from '../../../src/cli/command/pcap.ts';
import { generateCompletionScript } from '../../../src/cli/completion/script.ts';
import { formatCommandHelp } from '../../../src/cli/help.ts';

const runCommand = {
  positionals: [{ name: 'file', about: 'scenarios', required: true, variadic: true }],
  options: runOptions,
};

/** Each row has the arguments, the expected error message and, optionally, the expected hint. */
const invalidArguments: readonly (readonly [readonly string[], RegExp, RegExp?])[] = [
  [[], /missing argument FILE/],
  [['x.yml', '--sede', '3'], /unknown option --sede/, /did you mean --seed\?/],
  [['x.yml', '--seed'], /--seed needs a value/],
  [['x.yml', '--seed', 'abc'], /--seed: expected a whole number, not "abc"/],
  [['x.yml', '--tag'], /--tag needs a value/],
  [['x.yml', '--seed', '-1'], /--seed/],
  [['x.yml', '--seed', '1.5'], /--seed: expected a whole number/],
  [['x.yml', '--seed', '1', '--seed', '2'], /--seed is given more than once/],
  [['x.yml', '--kernel', 'embeded'], /--kernel: "embeded" is not one of/, /did you mean embedded/],
  [['x.yml', '--set', 'loss'], /--set: expected NAME=VALUE/],
  [['x.yml', '--jobs', '0'], /--jobs: must be at least 1/],
  [['x.yml', '--no-faults=yes'], /--no-faults does not take a value/],
  [['x.yml', '--json=1'], /--json does not take a value/],
  [['x.yml', '--json='], /--json does not take a value/],
  [['x.yml', '--help=1'], /--help does not take a value/],
  [['x.yml', '--constructor'], /unknown option --constructor$/],
  [['x.yml', '--_', 'y.yml'], /unknown option --_$/],
  [['x.yml', '--$0', 'y'], /unknown option --\$0$/],
  [['x.yml', '-seed', '2'], /unknown option -seed$/, /did you mean --seed\?/],
  [['x.yml', '--seed', '9'.repeat(20)], /--seed: must have at most 15 digits/],
  [['x.yml', '--image', 'linux='], /--image: expected OLD=NEW/],
  [[''], /the argument FILE is empty/],
  [['x.yml', '-x'], /unknown option -x/],
  [['x.yml', '--quiet.loud'], /unknown option --quiet\.loud/],
];

describe('a command that runs another program', () => {
  const execCommand = {
    rest: 'COMMAND',
    positionals: [{ name: 'node', about: 'a node', required: true }],
    options: { lab: { type: 'string', about: 'which lab' } },
  };
  for (const argv of [
    ['--lab', 'l', 'a', 'ip', '-br', 'a', '--', '--lab', 'x'],
    ['a', '--lab=l', 'ip', '-br', 'a', '--', '--lab', 'x'],
    ['a', '--lab', 'l', '--', 'ip', '-br', 'a', '--', '--lab', 'x'],
  ]) {
    it(`passes the remaining options to the program: ${argv.join(' ')}`, () => {
      const rest = ['ip', '-br', 'a', '--', '--lab', 'x'];
      assert.deepEqual(parseArgv(execCommand, argv), { node: 'a', lab: 'l', rest });
    });
  }
});

describe('parseArgv', () => {
  for (const [argv, message, hint] of invalidArguments) {
    it(`rejects ${argv.join(' ') || '(none)'}`, () => {
      assert.throws(
        () => parseArgv(runCommand, argv),
        (error: unknown) => {
          assert(error instanceof ChaosError);
          assert.equal(error.code, 'usage');
          assert.match(error.message, message);
          if (hint !== undefined) assert.match(error.hint ?? '', hint);
          return true;
        },
      );
    });
  }

  it('does not reinterpret a seed with leading zeros or a parameter with dots', () => {
    const args = parseArgv(runCommand, ['a.yml', '--seed', '007', '--set', 'a.b=1e3', 'b.yml']);
    assert.equal(args.seed, 7);
    assert.deepEqual(args.set, ['a.b=1e3']);
    assert.deepEqual(args.file, ['a.yml', 'b.yml']);
  });

  it('treats --no-faults as an option name, not as a negation', () => {
    assert.equal(parseArgv(runCommand, ['x', '--no-faults'])['no-faults'], true);
  });
});

describe('option values', () => {
  it('accepts true and false for a boolean option', () => {
    assert.equal(parseArgv(runCommand, ['x', '--json=true']).json, true);
    assert.equal(parseArgv(runCommand, ['x', '--json=false']).json, false);
  });

  it('accepts a value that starts with a minus sign and a digit', () => {
    const { from, to } = parseArgv(pcap, ['fw', '--from', '-2s', '--to', '-.5s']);
    assert.deepEqual([from, to], ['-2s', '-.5s']);
  });

  it('treats everything after -- as positional arguments', () => {
    assert.deepEqual(parseArgv(runCommand, ['--', '-odd.yml']).file, ['-odd.yml']);
  });
});

describe('one-letter options', () => {
  for (const flag of ['-o', '--out']) {
    for (const out of ['a.pcapng', '-']) {
      it(`accepts chaos pcap ${flag} ${out}`, () => {
        const expected = { run: 'fw', out, link: [], quiet: false };
        assert.deepEqual(parseArgv(pcap, [flag, out, 'fw']), expected);
      });
    }
  }

  it('rejects both spellings of an option together', () => {
    assert.throws(() => parseArgv(pcap, ['fw', '-o', 'a', '--out', 'b']), {
      message: '--out is given more than once',
    });
  });

  it('suggests a one-letter option with a single dash', () => {
    assert.throws(() => parseArgv(labUp, ['--detach', 'x.yml']), { hint: 'did you mean -d?' });
    assert.throws(() => parseArgv(pcap, ['fw', '--output', 'a']), { hint: 'did you mean --out?' });
  });

  it('shows both spellings in the help and in completion scripts', async () => {
    const table = [{ name: 'pcap', about: '', load: () => Promise.resolve(pcap) }];
    assert.match(formatCommandHelp('pcap', pcap, '--help'), /^ {2}-o, --out FILE /mu);
    assert.match(await generateCompletionScript('bash', table), /words="-o --out /u);
    assert.match(await generateCompletionScript('fish', table), / -s o -l out -r /u);
  });
});
