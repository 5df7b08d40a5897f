import assert from 'node:assert/strict';
import { createEventMasker } from '../../../src/report/secrets/mask-events.ts';
import { withSecrets } from '../../../src/runner/read/with-secrets.ts';

describe('createEventMasker', () => {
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
