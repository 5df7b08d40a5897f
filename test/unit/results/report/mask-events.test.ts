import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createEventMasker } from '../../../../src/results/report/secrets/mask-events.ts';
import { createSecretMasker } from '../../../../src/results/report/secrets/mask-secrets.ts';
import { readFileSecrets } from '../../../../src/orchestration/runner/directory/file-secrets.ts';
import { withSecrets } from '../../../../src/orchestration/runner/read/with-secrets.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('createEventMasker', () => {
  const { path } = useTempDirectory();
  const maskNotice = (message, node = {}) => {
    const topology = { nodes: [{ name: 'a', env: {}, exec: [], binds: [], ...node }] };
    const run = { plan: { topology, probes: [], observers: [] }, labText: '', scenarioText: '' };
    return createEventMasker(run, readFileSecrets(path(), run))({ type: 'notice', message }).message;
  };

  for (const command of [
    'ip ospf message-digest-key 1 md5',
    'ip ospf authentication-key',
    'ipv6 ospf6 authentication key-id 1 hash-algo hmac-sha-256 key',
    'key chain main > key 1 > key-string',
    'neighbor 10.0.0.1 password',
    'isis password clear',
    'area-password md5',
    'ip rip authentication string',
  ]) {
    it(`masks the key of '${command}' in a configuration diff`, () => {
      const diff = (key) => `r1: - ${command} ${key}, + ip ospf cost 5, + ${command} ${key}`;
      for (const key of ['cisco', '4711', 'a,b;c']) {
        assert.equal(maskNotice(diff(key)), diff('***'));
        assert.equal(createSecretMasker([])(diff(key)), diff('***'));
      }
    });
  }

  it('masks a private key in a file with any name, and leaves the public key', () => {
    const { privateKey, publicKey } = generateKeyPairSync('ed25519');
    const publicText = publicKey.export({ type: 'spki', format: 'pem' });
    const text = privateKey.export({ type: 'pkcs8', format: 'pem' }) + publicText;
    writeFileSync(join(path(), 'id_rsa'), text);
    for (const node of [
      { binds: [{ source: 'id_rsa', target: '/id_rsa' }] },
      { mounts: { files: [{ path: '/id_rsa', text }] } },
    ]) {
      assert.equal(maskNotice(text, node), text.replace(/\n.*/, '\n***'));
    }
  });

  it('masks the secrets in the inline configs of a Compose file', () => {
    const files = [
      { path: '/first', text: 'Herring-five\n' },
      { path: '/app.conf', text: 'mode standalone\nrequirepass Sardine6\n' },
    ];
    const node = { env: { DB_PASSWORD_FILE: '/first' }, mounts: { files } };
    assert.equal(maskNotice('got Herring-five Sardine6 standalone', node), 'got *** *** standalone');
  });

  it('masks secrets in the quoted output of a ledger client', () => {
    const plan = {
      topology: { nodes: [] },
      observers: [],
      probes: [{ kind: 'ledger', params: { store: { run: ['client'] } } }],
    };
    const quote = 'cannot open amqp://app:hunter2@db';
    const events = [
      { type: 'store-problem', message: quote },
      { type: 'store-content', problem: quote },
      { type: 'skipped', conditions: [{ because: [quote] }] },
    ].map(createEventMasker({ plan, labText: '', scenarioText: '' }));
    assert.equal(JSON.stringify(events).match(/app:\*\*\*@db/g)?.length, 3);
  });

  it('masks the secret variables of a lab file in a failed command, and leaves the other values', () => {
    const labText = 'exec: [login $DB_PASSWORD $SPINE_NAME] # $UNUSED_TOKEN';
    const nodes = [{ name: 'a', env: { USE_AUTH: '1' }, exec: [['login', 'swordfish', 'backbone']] }];
    const topology = withSecrets({ nodes }, labText, {
      DB_PASSWORD: 'swordfish',
      SPINE_NAME: 'backbone',
      UNUSED_TOKEN: 'herring',
    });
    assert.deepEqual(topology.secrets.values, ['swordfish']);
    const mask = createEventMasker({ plan: { topology, probes: [], observers: [] }, labText, scenarioText: '' });
    assert.equal(
      mask({ type: 'notice', message: 'login swordfish backbone: exit code 1' }).message,
      'login *** backbone: exit code 1',
    );
  });

  it('masks secrets in the responses that a values observer quotes', () => {
    const topology = { nodes: [{ name: 'a', env: { API_KEY: 's3cr3t' } }] };
    const plan = { topology, probes: [], observers: [{ id: 'app', kind: 'values', params: {} }] };
    const events = [
      { type: 'notice', message: 'app.a.token cannot be read: "bad s3cr3t" is not a number' },
      { type: 'never-ready', conditions: [{ because: ['a: exit code 1 ("redis://u:hunter2@db")'] }] },
    ];
    assert.deepEqual(events.map(createEventMasker({ plan, labText: '', scenarioText: '' })), [
      { type: 'notice', message: 'app.a.token cannot be read: "bad ***" is not a number' },
      { type: 'never-ready', conditions: [{ because: ['a: exit code 1 ("redis://u:***@db")'] }] },
    ]);
  });
});
