import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { findScenarioFile } from '../../../../../src/orchestration/runner/read/named-scenarios.ts';
import { findScenariosUnder } from '../../../../../src/orchestration/runner/read/scenarios-under.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('the scenarios in a directory', () => {
  const directory = useTempDirectory();

  it('distinguishes scenarios from other files', () => {
    const scenario = 'name: x\nlab: a.clab.yml\n';
    const files = {
      'x.yml': scenario,
      'deep/misspelt.YAML': 'name: x\nlba: a\ntimeline: []\n',
      'empty.yml': '',
      'broken.yml': 'lab: [\n',
      'a.clab.yml': 'name: a\ntopology: {}\n',
      'a.clab_vars.yml': 'n: 1\n',
      'a.clab_vars.more.yaml': 'n: 1\n',
      'clab-a/ansible-inventory.yml': 'all:\n',
      'reports/1/run.json': '{}',
      'reports/1/engine.json': '{}',
      'reports/1/lab/0/x.yml': scenario,
      'etcd.yml': 'name: e\ndata-dir: /var\n',
      'compose.yml': 'services: {}\n',
    };
    for (const [name, text] of Object.entries(files)) {
      const path = join(directory.path(), name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    const { scenarios, otherFiles } = findScenariosUnder(directory.path());
    const names = (paths) => paths.map((path) => relative(directory.path(), path));
    assert.deepEqual(names(scenarios), ['broken.yml', 'deep/misspelt.YAML', 'empty.yml', 'x.yml']);
    assert.deepEqual(names(otherFiles), ['compose.yml', 'etcd.yml']);
  });

  for (const [text, isScenario] of [
    ['scenario:\n  name: b\n  lab: a.clab.yml\n', true],
    ['- name: b\n  lab: a.clab.yml\n', true],
    ['scenarios:\n  - { timeline: [], expect: [] }\n', true],
    ['Name: b\nLab: a.clab.yml\n', true],
    ['name: b\n', true],
    ['name: b\nabout: cut off\n', true],
    ['nam', true],
    ['modules:\n  ssh:\n    - expect: SSH\n', false],
    ['- name: play\n  hosts: lab\n', false],
    ['all:\n  children:\n    lab: {}\n', false],
  ]) {
    it(`takes ${JSON.stringify(text)} for ${isScenario ? 'a scenario' : 'another file'}`, () => {
      writeFileSync(join(directory.path(), 'b.yml'), text);
      assert.equal(findScenariosUnder(directory.path()).scenarios.length, Number(isScenario));
    });
  }

  it('follows links to files and directories, survives a cycle, and keeps a broken link so that it is reported', () => {
    const at = (name) => join(directory.path(), name);
    for (const name of ['own', 'shared']) mkdirSync(at(name));
    for (const name of ['one.yml', 'shared/two.yml']) writeFileSync(at(name), 'lab: a.clab.yml\n');
    const links = { 'one.yml': '../one.yml', more: '../shared', self: '.', 'gone.yml': 'none', loop: 'loop' };
    for (const [name, target] of Object.entries(links)) symlinkSync(target, at(`own/${name}`));
    assert.deepEqual(findScenariosUnder(at('own')), {
      scenarios: ['own/gone.yml', 'own/more/two.yml', 'own/one.yml'].map(at),
      otherFiles: [at('own/loop')],
    });
  });

  it('finds a scenario by name, and returns a file path even if it does not exist', () => {
    writeFileSync(join(directory.path(), 'x.yml'), 'name: x\n');
    const find = (argument) => findScenarioFile(argument, { cwd: directory.path() });
    assert.equal(find('x.yml'), 'x.yml');
    assert.equal(find('./X.yml'), './X.yml');
    assert.match(find('two-nodes'), /scenarios\/two-nodes\.yml$/);
    assert.throws(() => find('two-node'), { code: 'not-found', hint: 'did you mean two-nodes?' });
  });
});
