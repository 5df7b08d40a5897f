import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createMasker } from '../../../../../src/experiment/secrets/masker.ts';
import { readScenario } from '../../../../../src/input/scenario/read-scenario.ts';
import { readRunSecrets } from '../../../../../src/orchestration/runner/directory/read-run-secrets.ts';
import {
  listRuns,
  parseAssignments,
  restoreSecrets,
} from '../../../../../src/orchestration/runner/read/planned-runs.ts';
import { findVariableSecrets, withSecrets } from '../../../../../src/orchestration/runner/read/with-secrets.ts';
import { listDefinitions } from '../../../../../src/results/report/sections/definitions.ts';
import { RunSecrets } from '../../../../../src/results/report/secrets/run-secrets.ts';
import { useTempDirectory } from '../../../../scratch.ts';
import { planScenarioText, scenarioDirectory } from '../../../experiment/plan/plan-bundled-scenario.ts';

describe('the secrets of a lab', () => {
  const { path } = useTempDirectory();
  const toNode = (node) => ({ name: 'db-1', kind: 'linux', image: 'postgres', env: {}, exec: [], binds: [], ...node });
  const maskWith = (text, topology, { labText = '', probes = [] } = {}) => {
    const plan = { topology: { links: [], ...topology }, params: {}, probes, observers: [] };
    return readRunSecrets({ plan, labText, scenarioText: '' }, path()).mask(text);
  };
  const mask = (text, node, more?) => maskWith(text, { nodes: [toNode(node)] }, more);

  it('include a variable by its name or its form, but no setting', () => {
    const settings = {
      MODE: 'standby',
      PEER: 'router10',
      BOND: 'active-backup',
      PEERS: 'etcd1=http://10.0.0.2:2380',
      LANG: 'en_US.UTF-8',
      AUTH_METHOD: 'scram',
      TOKEN_TTL: '30000',
      UPLINK_IF: 'PortChannel10',
      BGP_AS: 'AS65001',
      LOCK_KEY: 'leader',
      TLS_KEY: 'server.key',
    };
    const text = Object.values(settings).join(' ');
    assert.equal(
      mask(`${text} herring s3cr3t`, { env: { ...settings, DB_PASSWORD: 'herring', LICENSE: 's3cr3t' } }),
      `${text} *** ***`,
    );
  });

  it('leave the name of an interface of the lab', () => {
    const links = [{ id: 'wire', a: { interface: 'Ethernet1' }, b: { interface: 'enp0s31f6' } }];
    const nodes = [toNode({ env: { UPLINK: 'Ethernet1' }, exec: [['ip', 'link', 'set', 'enp0s31f6', 'up']] })];
    assert.equal(maskWith('Ethernet1 and enp0s31f6 are up', { nodes, links }), 'Ethernet1 and enp0s31f6 are up');
  });

  for (const [name, text] of Object.entries({
    'passwords.txt': 'user herring\nbackup sardine',
    'secrets.yml': 'db: "herring"\nmode: standby\ndb_host: standby',
    'secrets.env': 'DB=herring\nREPLICATION_MODE=standby',
    'secrets.conf': 'role standby\npassword herring',
    'keys.txt': 'standby\npassword=herring',
    'reset-password.sh': 'echo standby\nPGPASSWORD=herring psql',
    'app.py': 'connect(password="herring", token=standby)',
    'bacula.conf': 'Password = herring\nMode = standby',
    'snmpd.conf': 'createUser standby SHA herring',
    users: 'standby Cleartext-Password := "herring"',
  })) {
    it(`include the password in ${name}, but no other word`, () => {
      writeFileSync(join(path(), name), text);
      assert.equal(mask('standby got herring', { binds: [{ source: name, target: `/${name}` }] }), 'standby got ***');
    });
  }

  it('leave a password that is also the name of an image, except in the place of a password', () => {
    const node = { env: { POSTGRES_PASSWORD: 'postgres' } };
    assert.equal(mask('postgres exited: password=postgres', node), 'postgres exited: password=***');
  });

  it('include a private key in a file with any name', () => {
    const { privateKey } = generateKeyPairSync('ed25519');
    const text = privateKey.export({ type: 'pkcs8', format: 'pem' });
    writeFileSync(join(path(), 'id_rsa'), text);
    assert.equal(mask(text, { mounts: { files: [{ path: '/id_rsa', text }] } }).split('\n')[1], '***');
    assert.equal(mask(text, { binds: [{ source: 'id_rsa', target: '/id_rsa' }] }).split('\n')[1], '***');
  });

  it('include the secrets in the inline configs of a Compose file', () => {
    const files = [
      { path: '/first', text: 'Herring-five\n' },
      { path: '/app.conf', text: 'mode standalone\nrequirepass Sardine6\n' },
    ];
    const node = { env: { DB_PASSWORD_FILE: '/first' }, mounts: { files } };
    assert.equal(mask('got Herring-five Sardine6 standalone', node), 'got *** *** standalone');
  });

  it('include the secret variables of a lab file, but no other values', () => {
    const labText = 'exec: [connect $DB_PASSWORD $SPINE_NAME] # $UNUSED_TOKEN';
    const nodes = [toNode({ env: { USE_AUTH: '1' }, exec: [['connect', 'swordfish', 'backbone']] })];
    const variables = { DB_PASSWORD: 'swordfish', SPINE_NAME: 'backbone', UNUSED_TOKEN: 'herring' };
    const topology = withSecrets({ nodes }, findVariableSecrets(labText, variables));
    assert.deepEqual(topology.secrets.values, ['swordfish']);
    assert.equal(
      maskWith('connect swordfish backbone: exit code 1', topology, { labText }),
      'connect *** backbone: exit code 1',
    );
  });

  it('include the passwords in the lists and folded values of a mounted YAML file', () => {
    const text = 'command:\n  - --requirepass\n  - herring\n---\nDB_PASSWORD: >-\n  sardine\nmode: standby\n';
    writeFileSync(join(path(), 'app.yaml'), text);
    const binds = [{ source: 'app.yaml', target: '/app.yaml' }];
    assert.equal(mask('herring sardine standby', { binds }), '*** *** standby');
  });

  it('include a word that looks like a password after a word about credentials', () => {
    writeFileSync(join(path(), 'a.xml'), '<password>Lemon@zebra7</password>\nauthentication hmac-sha-256 required');
    const binds = [{ source: 'a.xml', target: '/a.xml' }];
    assert.equal(mask('got Lemon@zebra7 with hmac-sha-256', { binds }), 'got *** with hmac-sha-256');
  });

  it('include the logins and the headers of probes', () => {
    const probes = [{ params: { login: [{ password: 'two words' }], headers: { Cookie: 'sid=abcdef; consent=1' } } }];
    assert.equal(mask('got two words and abcdef', {}, { probes }), 'got *** and ***');
  });
});

const HEAD = 'name: a\nlab: ../labs/two-nodes/two-nodes.clab.yml\n';

describe('the arguments of a step', () => {
  it('are masked after a word about credentials, but the same words stay in a log', () => {
    const scenarioText = `${HEAD}probes: { ping: { icmp: { from: left, to: right } } }
timeline:
  - { id: a, at: 1s, act: { as: left, argv: [ctl, add-user, joe, herring, --wait, 5s] } }
  - { id: b, at: 2s, act: { as: left, argv: [sh, -c, 'cqlsh -u joe -p sardine && echo Token expired'] } }
  - { id: c, at: 3s, act: { as: left, argv: [connect, --password, red mackerel] } }
`;
    const plan = planScenarioText(scenarioText, 'a.yml', {});
    const secrets = new RunSecrets({ plan, scenarioText, labText: '' });
    const quoted = plan.steps.map(({ act }) => secrets.mask(`run on left: ${act.argv.join(' ')}`));
    assert.equal(quoted[0], 'run on left: ctl add-user *** *** --wait 5s');
    assert.doesNotMatch(
      JSON.stringify([quoted, secrets.maskPlan(), secrets.maskScenarioText()]),
      /herring|sardine|mackerel/u,
    );
    assert.equal(secrets.mask('joe: Token expired'), 'joe: Token expired');
  });
});

describe('the words after a password', () => {
  for (const form of [
    'curl -u admin:X http://db/',
    'curl -H "API-Key: X" http://db/',
    'vtysh -c "neighbor 10.0.0.2 password X" -c "neighbor 10.0.0.2 shutdown"',
    'redis-cli -a $pw config set appendfsync always',
  ]) {
    it(`stay readable in: ${form}`, () => {
      assert.equal(createMasker([])(form.replace('X', 'herring'), 'quote'), form.replace('X', '***'));
    });
  }
});

describe('the command that repeats a run', () => {
  it('loses only its secrets, even if the name of the scenario is about credentials', () => {
    const scenarioText = `${HEAD}params: { password: herring }\nrecovery: 1s\n`;
    const plan = planScenarioText(scenarioText, 'user-login.yml', {});
    const command = ['chaos', 'run', 'user-login.yml', '--set', 'password=sardine', '--kernel', 'embedded'];
    const masked = new RunSecrets({ plan, scenarioText, labText: '', command }).maskData({ command });
    assert.deepEqual(masked.command, command.with(4, 'password=***'));
  });
});

describe('the definitions that the gate compares', () => {
  const define = (body: string, set = {}) => {
    const scenarioText = HEAD + body;
    const run = { plan: planScenarioText(scenarioText, 'a.yml', set), scenarioText, labText: '', command: [] };
    return listDefinitions(new RunSecrets(run).toPublicRun(run).plan);
  };
  const toStep = (words: string): string =>
    `probes: { ping: { icmp: { from: left, to: right } } }\ntimeline: [{ id: go, at: 1s, act: { as: left, argv: [${words}] } }]\n`;
  const toProbe = (keys: string): string =>
    `probes: { web: { http: { from: left, to: right, ${keys} } } }\nexpect: [{ always: web.ok }]\n`;

  for (const form of [
    `params: { password: X }\n${toStep('login, $password')}`,
    `params: { password: X }\n${toStep("sh, -c, 'mysql -p${password}'")}`,
    `params: { password: X }\n${toStep('echo, changeme')}`,
    toStep('redis-cli, -a, X'),
    toStep('rabbitmqctl, change_password, app, X'),
    toStep('redis-cli, auth, default, X'),
    toStep("sh, -c, 'redis-cli auth bob X'"),
    toStep('redis-cli, acl, setuser, bob, "on", ">X"'),
    toStep(`sh, -c, 'curl -H "X-API-Key: X" http://db/'`),
    toStep('sqlcmd, -U, sa, -P, X'),
    toStep("sh, -c, 'PGPASSWORD=X psql'"),
    toStep("sh, -c, 'REDISPASS=X redis-server'"),
    toProbe('headers: { X-Api-Key: X }'),
    toProbe("path: '/?token=X'"),
  ]) {
    it(`do not change with the password in: ${form.replace(/probes: . ping.*/u, '').replaceAll('\n', ' ')}`, () => {
      const [first, ...others] = ['changeme', 'abc', 'Tr0ub4dor-9xq'].map((secret) =>
        define(form.replace(/\bX\b(?!-)/u, secret)),
      );
      for (const other of others) assert.deepEqual(other, first);
    });
  }

  for (const form of [
    toStep('ctl, add-user, joe, X'),
    toStep("sh, -c, 'cqlsh -u joe -p X && sync'"),
    `params: { word: X }\n${toStep('ctl, login, joe, $word')}`,
    'probes: { db: { command: { from: left, run: [ctl, login, joe, X] } } }\nexpect: [{ always: db.ok }]\n',
  ]) {
    it(`do not change with a password in an unknown command: ${form.replace(/probes: . ping.*/u, '').replaceAll('\n', ' ')}`, () => {
      assert.deepEqual(define(form.replace('X', 'Walnut27')), define(form.replace('X', 'Tr0ub4dor-9xq')));
    });
  }

  it('change with any other word, even if it looks like a secret', () => {
    assert.notDeepEqual(define(toStep('deploy, a1b2c3d4x')), define(toStep('deploy, a1b2c3d4y')));
    assert.notDeepEqual(
      define(toStep('login, alice, --password, herring')),
      define(toStep('login, bob, --password, herring')),
    );
    for (const [form, before, after] of [
      [`params: { password: herring, repl-password: sardine }\n${toStep('echo, X')}`, 'herring', 'sardine'],
      [toStep("sh, -c, 'export PGPASSWORD=Nettle-Top15;X /tmp'"), 'ls', 'du'],
      [toStep("sh, -c, 'FIRST_PASS=X true'"), 'quick', 'thorough'],
      [toStep('rabbitmqctl, change_password, X, herring'), 'alice', 'robert'],
      [toStep('ctl, reset-password, X, --force'), 'alice', 'robert'],
      [toStep('ctl, add-user, joe, X'), 'reader', 'writer'],
      [`params: { peer: X }\n${toStep('ssh, -l, admin, $peer')}`, 'router10', 'router11'],
      [toProbe('headers: { Cookie: SERVERID=X }'), 'web1', 'web2'],
    ]) {
      assert.notDeepEqual(define(form.replace('X', before)), define(form.replace('X', after)), form);
    }
  });
});

describe('the name of a run', () => {
  const list = (body: string, set = {}) =>
    listRuns(
      readScenario(
        `${HEAD}probes: { ping: { icmp: { from: left, to: right } } }\n${body}`,
        join(scenarioDirectory, 'a.yml'),
      ),
      { set },
      { place: {} },
    );

  it('keeps the settings whose names suggest a secret', () => {
    const set = { auth: 'md5', key: 'orders', token: '3000', pin: '5s', community: 'no-export', commit: 'a1b2c3d4' };
    const [{ variant }] = list(`params: ${JSON.stringify(set)}`, set);
    assert.deepEqual(
      variant,
      Object.entries(set).map((entry) => entry.join('=')),
    );
  });

  it('numbers the secrets of a sweep, and a number selects its value again', async () => {
    const body = 'params: { password: herring }\nsweep: { password: [herring, sardine] }';
    assert.deepEqual(
      list(body).map(({ label }) => label),
      ['a[password=***1] seed 1', 'a[password=***2] seed 1'],
    );
    assert.equal((await list(body, { password: '***2' })[0].plan()).plan.params.password, 'sardine');
  });

  it('cannot be repeated without its secret', () => {
    assert.throws(() => parseAssignments(['password=***']), { code: 'usage' });
    assert.deepEqual(restoreSecrets(['password=***', 'n=1'], ['n=2', 'password=x']), ['password=x', 'n=1']);
  });
});
