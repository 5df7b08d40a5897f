import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serializeEngineFile } from '../../../../../src/experiment/run-file/engine-file.ts';
import { fillRunDirectory } from '../../../../../src/orchestration/runner/directory/fill-run-directory.ts';
import { readRunSecrets } from '../../../../../src/orchestration/runner/directory/read-run-secrets.ts';
import { listRuns } from '../../../../../src/orchestration/runner/read/planned-runs.ts';
import { readScenarioFile } from '../../../../../src/orchestration/runner/read/read-plan.ts';
import { listDefinitions } from '../../../../../src/results/report/sections/definitions.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('a value whose place does not show that it is a secret', () => {
  const { path } = useTempDirectory();
  const VARIABLES = { TEST_GREETING: 'sw0rdfish', TEST_ROLE: 'primary!', TEST_MODE: 'MASTER', TEST_RATE: '100000' };
  before(() => Object.assign(process.env, VARIABLES));
  after(() => Object.keys(VARIABLES).forEach((name) => Reflect.deleteProperty(process.env, name)));

  /** Plans a run of one node with these keys. Git tracks all files whose name does not contain `local`. */
  async function plan(node: string, files = {}, { scenario = '', set = {}, hasGit = true } = {}) {
    const all = {
      'a.clab.yml': `name: a\ntopology:\n  nodes:\n    left: { kind: linux, image: chaos/linux, ${node} }\n`,
      'a.yml': `name: a\nlab: { file: a.clab.yml, env: { WORD: $word } }\nparams: { word: none }\nrecovery: 1s\n${scenario}`,
      ...files,
    };
    for (const [name, text] of Object.entries(all)) writeFileSync(join(path(), name), text);
    if (hasGit) execFileSync('sh', ['-c', "git init --quiet && git add -- . ':!*local*'"], { cwd: path() });
    const [listed] = listRuns(readScenarioFile(join(path(), 'a.yml')), { set }, { place: {} });
    const request = await listed.plan();
    return { name: listed.name, request, secrets: readRunSecrets(request) };
  }

  it('is masked if it comes from the environment, unless it is a setting or the lab has that word too', async () => {
    const env = 'env: { A: $TEST_GREETING, B: $TEST_ROLE, C: $TEST_MODE, D: $TEST_RATE }, binds: [start.sh:/start.sh]';
    const { secrets } = await plan(env, { 'start.sh': '[ "$B" = primary! ] && promote\n' });
    assert.equal(secrets.mask('sw0rdfish primary! MASTER 100000'), '*** primary! MASTER 100000');
  });

  it('is masked if it comes from a file of variables that Git does not track', async () => {
    const files = {
      'local.env': 'GREETING="her-Ring7"\nROLE=backup\nDOOR=red-fish-blue-42\n',
      'shared.env': 'FAREWELL=goodbye!\n',
    };
    const { secrets } = await plan('env-files: [local.env, shared.env]', files);
    assert.equal(secrets.mask('her-Ring7 backup goodbye! red-fish-blue-42'), '*** backup goodbye! ***');
  });

  it('is masked if it is the user or a query value of a private URL, but only in that place', async () => {
    const files = { 'local.env': 'A=redis://herring@db:6379\nB=https://api/v1?k=sardine&limit=10\n' };
    const { secrets } = await plan('env-files: [local.env]', files);
    assert.equal(
      secrets.mask('herring: redis://herring@db:6379, GET /v1?k=sardine&limit=10'),
      'herring: redis://***@db:6379, GET /v1?k=***&limit=10',
    );
  });

  it('is masked if it comes from a Compose override file that Git does not track', async () => {
    const files = {
      'compose.yaml': 'services: { app: { image: chaos/linux, environment: { A: goodbye! } } }\n',
      'compose.override.yaml': 'services: { app: { environment: { B: hello!, C: backup } } }\n',
      '.gitignore': '*.override.yaml\n',
      'a.yml': 'name: a\nlab: compose.yaml\nrecovery: 1s\n',
    };
    assert.equal((await plan('', files)).secrets.mask('hello! backup goodbye!'), '*** backup goodbye!');
  });

  const FILES = {
    'local.conf':
      'state BACKUP\n# keep it running\npasword turbot now\ngreeting sw0rdfish\nid Pike_9xy 1\nbackend web_servers\njoe,herring,admin\n',
    'local.word': 'sard1ne\n',
    'local.sh': 'echo "Token expired"\necho connection restored\nGREETING=mackerel!\nconnect left halibut\n',
    'shared.conf': 'farewell goodnight\n',
  };
  const BINDS = `binds: [${Object.keys(FILES).map((name) => `${name}:/${name}`)}]`;

  it('is masked if it comes from a mounted file that Git does not track, but ordinary log lines stay', async () => {
    const { request, secrets: planned } = await plan(BINDS, FILES);
    const { run, directory } = fillRunDirectory(join(path(), 'run'), { ...request, pauseAt: null });
    for (const { mask } of [planned, readRunSecrets(run, directory)]) {
      assert.equal(mask('got sw0rdfish Pike_9xy sard1ne mackerel!'), 'got *** *** *** ***');
      assert.equal(mask('bad line joe,herring,admin'), 'bad line joe,***');
      assert.equal(mask('line 6: backend web_servers'), 'line 6: backend ***');
      assert.equal(mask('line 3: unknown command: pasword turbot now'), 'line 3: unknown command: pasword *** ***');
      assert.equal(mask('connect left halibut: exit code 1'), 'connect left ***: exit code 1');
      const ordinary =
        'Entering BACKUP STATE, running now. Token expired, connection restored, goodnight, backend web_servers is down, entering state BACKUP';
      assert.equal(mask(ordinary), ordinary);
    }
  });

  it('stays readable in a lab without Git, except in a file of variables', async () => {
    const files = { ...FILES, 'a.env': 'GREETING=anch0vy\n' };
    const { secrets } = await plan(`${BINDS}, env-files: [a.env]`, files, { hasGit: false });
    assert.equal(secrets.mask('greeting sw0rdfish anch0vy'), 'greeting sw0rdfish ***');
  });

  it('is masked in each file of a repository that Git cannot read, with one note', async () => {
    const { request, secrets } = await plan(BINDS, { ...FILES, '.git': 'invalid\n' }, { hasGit: false });
    assert.equal(secrets.mask('sw0rdfish: farewell goodnight'), '***: farewell ***');
    assert.equal(request.plan.topology.notHonoured.filter(({ message }) => /safe\.directory/u.test(message)).length, 1);
  });

  it('leaves the input of the engine unchanged if Git cannot read the repository', async () => {
    const inputs = await Array.fromAsync([FILES, { ...FILES, '.git': 'invalid\n' }], async (files) => {
      const { request } = await plan(BINDS, files, { hasGit: false });
      return serializeEngineFile(request);
    });
    assert.equal(inputs[1], inputs[0]);
  });

  it('does not change the checksum of the lab without its secrets, unlike a setting', async () => {
    let count = 0;
    const hash = async (password: string, mode: string) => {
      const files = { 'redis.conf': `requirepass ${password}\nappendfsync ${mode}\n` };
      const { request } = await plan(`env: { CACHE: ${password} }, binds: [redis.conf:/redis.conf]`, files, {
        hasGit: false,
      });
      return fillRunDirectory(join(path(), `run${count++}`), { ...request, pauseAt: null }).run.sources.withoutSecrets;
    };
    const before = await hash('herring', 'always');
    assert.equal(await hash('sardine', 'always'), before);
    assert.notEqual(await hash('herring', 'everysec'), before);
  });

  for (const [node, files] of [
    ["env: { DB_PASSWORD: '${WORD}' }", {}],
    ['binds: [redis.conf:/redis.conf]', { 'redis.conf': 'requirepass herring\n' }],
  ]) {
    it(`stays out of the name of a run if it comes from --set and the lab has it as a password: ${node}`, async () => {
      const { name, request, secrets } = await plan(node, files, { set: { word: 'herring' } });
      assert.equal(name, 'a-word=___-1');
      assert.equal(secrets.maskCommand(request.command).at(-1), 'word=***');
    });
  }

  it('stays in the name of a run if it comes from --set and is no password of the lab', async () => {
    assert.equal((await plan("env: { GREETING: '${WORD}' }", {}, { set: { word: 'hello' } })).name, 'a-word=hello-1');
  });

  it('is no edit for the gate if a mounted file has it as a password', async () => {
    const define = async (inFile: string, inStep: string) => {
      const scenario = `timeline: [{ id: go, at: 1s, act: { as: left, argv: [connect, ${inStep}] } }]\n`;
      const files = { 'redis.conf': `requirepass ${inFile}\n` };
      return listDefinitions((await plan('binds: [redis.conf:/redis.conf]', files, { scenario })).request.plan);
    };
    const before = await define('Walnut27', 'Walnut27');
    assert.deepEqual(await define('Peanut38', 'Peanut38'), before);
    assert.notDeepEqual(await define('Walnut27', 'Peanut38'), before);
  });
});
