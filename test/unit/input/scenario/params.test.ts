import assert from 'node:assert/strict';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { resolveParams, substituteParams } from '../../../../src/input/scenario/params.ts';
import { ProblemCollector } from '../../../../src/input/scenario/problem-collector.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { labEnvironment } from '../../../../src/input/scenario/lab-environment.ts';
import { commandLine } from '../../../../src/input/scenario/units.ts';

/** Returns the substituted value of a fault's argument, or its error messages. */
function substitute(written: string): unknown {
  const fault = `exec: { node: r1, argv: [sh, -c, ${JSON.stringify(written)}], undo: [] }`;
  const lines = ['name: s', 'lab: x', 'params: { n: 3 }', 'timeline:'];
  const text = [...lines, `  - { id: e, at: 1s, for: 1s, ${fault} }`, ''].join('\n');
  const scenario = readScenario(text, 's.yml');
  const problems = new ProblemCollector(scenario.document);
  const path = ['timeline', 0, 'exec', 'argv', 2];
  const value = substituteParams(problems, path, written, resolveParams(scenario, {}));
  try {
    problems.throwIfAny();
    return typeof value === 'object' && value !== null && 'value' in value ? value.value : value;
  } catch (error) {
    assert.ok(error instanceof ChaosError);
    return error.problems.map(({ message, hint = '' }) => `${message}; ${hint}`).join();
  }
}

describe('strings with a $', () => {
  it('are evaluated as expressions', () => {
    assert.equal(substitute('2 * $n'), 6);
  });

  it('stay literal if the $ is doubled or not followed by a name', () => {
    assert.equal(substitute('for i in 1 2; do echo $$i; done'), 'for i in 1 2; do echo $i; done');
    assert.equal(substitute('echo $$ $1 ${HOME}'), 'echo $$ $1 ${HOME}');
    assert.equal(substitute('a=$$(id) $${a} $$1 $$? $$'), 'a=$(id) ${a} $1 $? $$');
  });

  it('can be converted to a plain number in a unit', () => {
    assert.equal(substitute('$n * 2s in ms'), '6000');
  });

  it('get an escaping hint if they are not expressions', () => {
    const hint = 'write $$ for a literal dollar sign';
    assert.match(String(substitute('echo $HOME; ls')), new RegExp(`; ${hint.replaceAll('$', '\\$')}$`));
    // A typo gets a name suggestion instead.
    assert.equal(substitute('$m'), "unknown parameter '$m'; ");
  });
});

describe('the spelling of a parameter', () => {
  const scenario = readScenario(
    "name: s\nlab: { file: x, env: { V: $v } }\nparams: { v: '3.10', user: bond }\n",
    's.yml',
  );

  it('is kept in a command and in a lab variable, unless the value is computed', () => {
    const problems = new ProblemCollector(scenario.document);
    const argv = substituteParams(problems, [], ['echo', '$v', '$v * 2'], resolveParams(scenario, {}));
    assert.deepEqual(commandLine().parse(argv), ['echo', '3.10', '6.2']);
    assert.deepEqual(labEnvironment(scenario, { v: '0644' }), { V: '0644' });
  });

  it('is free if the default is a text', () => {
    for (const user of ['007', 'true', '5s', '2nd', '2001:db8::1']) {
      assert.equal(resolveParams(scenario, { user }).get('user'), user);
    }
  });
});

describe('a parameter with choices or multiple-of', () => {
  const resolve = (declaration: string, value?: string) =>
    resolveParams(
      readScenario(`name: s\nlab: x\nparams: { p: { ${declaration} } }\n`, 's.yml'),
      value ? { p: value } : {},
    );

  it('accepts a choice in another unit, but not another version with the same number', () => {
    assert.equal(resolve('default: 30s, choices: [30s, 60s, 5x]', '1m').get('p').text, '60s');
    assert.throws(() => resolve('default: 30s, choices: [30s, 60s, 5x]', '2m'), /expected one of/);
    assert.throws(() => resolve("default: '8.1', choices: ['8.1', '8.4']", '8.10'), /expected one of/);
  });

  it('accepts multiples in any unit, including decimals', () => {
    assert.equal(resolve('default: 2s, multiple-of: 1s', '1.5m').get('p').value, 90e9);
    assert.equal(resolve('default: 0.1, multiple-of: 0.1', '0.3').get('p').value, 0.3);
    assert.equal(resolve('default: 2, multiple-of: 1', '0').get('p').value, 0);
  });

  for (const [declaration, value, message] of [
    ['default: 2s, multiple-of: 1s', '1500ms', /p=1500ms: must be a multiple of 1s/],
    ['default: 20, multiple-of: 1', '2.5', /p=2\.5: must be a multiple of 1/],
    ['default: 1500ms, multiple-of: 1s', undefined, /invalid default 1500ms: must be a multiple of 1s/],
    ['default: 2s, multiple-of: 1', undefined, /'multiple-of' must have the same type as the default/],
    ['default: fast, multiple-of: 1', undefined, /'multiple-of' must have the same type as the default/],
    ['default: 2s, multiple-of: 0s', undefined, /'multiple-of' must be above 0/],
    ['default: 3, multiple-of: -1', undefined, /'multiple-of' must not be negative/],
  ]) {
    it(`rejects ${value ?? declaration}`, () => {
      assert.throws(
        () => resolve(declaration, value),
        (error) => message.test(JSON.stringify([error.message, error.problems])),
      );
    });
  }
});
