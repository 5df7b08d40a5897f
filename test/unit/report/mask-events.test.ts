import assert from 'node:assert/strict';
import { createEventMasker } from '../../../src/report/secrets/mask-events.ts';

describe('createEventMasker', () => {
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
