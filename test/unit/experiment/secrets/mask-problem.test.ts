import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readLab } from '../../../../src/orchestration/runner/read/read-lab.ts';
import { planScenario, readScenarioFile } from '../../../../src/orchestration/runner/read/read-plan.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('a message about a line with a password', () => {
  const { path } = useTempDirectory();
  const write = (name: string, text: string): string => {
    writeFileSync(join(path(), name), text);
    return join(path(), name);
  };
  const toLab = (env: string): string =>
    `name: a\ntopology:\n  nodes:\n    a:\n      kind: linux\n      image: chaos/linux\n      env:\n        ${env}\n`;
  const listWarnings = (file: string): string =>
    readLab(file, {})
      .topology.notHonoured.map(({ message }) => message)
      .join('\n');

  for (const text of [
    'params:\n  db-password: *Herring7',
    'params:\n  db-password: !Herring7',
    'params:\n  db-password: abc,Herring7: x',
    'params:\n  db-password:Herring7\n  n: 1',
    'probes: { a: { http: { from: a, to: a, headers: { X-Token: ab$Herring7 } } } }',
  ]) {
    it(`quotes no part of it in: ${text.replaceAll('\n', ' ')}`, async () => {
      write('a.clab.yml', toLab('A: b'));
      const file = write('a.yml', `name: a\nlab: a.clab.yml\n${text}\n`);
      await assert.rejects(
        async () => planScenario(readScenarioFile(file), {}),
        ({ problems }) => {
          assert.match(JSON.stringify(problems), /\*{3}/u);
          assert.doesNotMatch(JSON.stringify(problems), /Herring/u);
          return true;
        },
      );
    });
  }

  it('does not name a part of it as an unset variable, but names a real variable', () => {
    write('app.env', 'GREETING=ab$Herring1\n');
    const compose = `services:
  app:
    image: redis
    env_file: app.env
    command:
      - --requirepass
      - ab$Herring2
    environment:
      SMTP_PASSWORD: Pa$Herring3
      ROOT_PASSWORD: $Herring4
      URL: redis://app:ab$Herring5@db
      DB_PASSWORD: \${UNSET_PASSWORD}
`;
    const warnings =
      listWarnings(write('compose.yaml', compose)) + listWarnings(write('a.clab.yml', toLab('PASSWORD: Pa$Herring6')));
    assert.equal(warnings.match(/variable \*{3} is not set/gu)?.length, 6, warnings);
    assert.match(warnings, /variable UNSET_PASSWORD is not set/u);
    assert.doesNotMatch(warnings, /Herring/u);
  });

  it('names a Compose secret that is not defined', () => {
    const file = write('compose.yaml', 'services:\n  app:\n    image: redis\n    secrets: [db_login]\n');
    assert.throws(
      () => readLab(file, {}),
      ({ problems }) => problems[0].message === "the secret 'db_login' is not defined",
    );
  });
});
