import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { warmChaos } from '../run/warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { REDIS_IMAGES } from './redis-image.ts';
import { useTestImages } from './test-images.ts';

describe('the scenario that chaos init writes for a Compose file', () => {
  const directory = useTempDirectory();
  const store = useTestImages({ ...REDIS_IMAGES, 'box:1': {} });
  const run = (...argv) => warmChaos(argv, directory.path(), { env: store().env });

  function init(db, others = {}) {
    const project = { name: 'shop', services: { db: { image: 'redis:7', ...db }, ...others } };
    writeFileSync(join(directory.path(), 'compose.yaml'), JSON.stringify(project));
    assert.equal(run('init', 'compose.yaml').code, 0);
  }

  it('fails for a store with a password that loses its data in a restart', () => {
    init({
      command: ['--save', '', '--requirepass', 'old', '--requirepass', 'two words'],
      entrypoint: ['/start', 'redis-server'],
      ports: ['7000:6379'],
    });
    const { code, stdout, stderr } = run('run', 'shop.chaos.yml');
    assert.equal(code, 1, stdout + stderr);
    assert.match(stdout, /redis loses no acknowledged write/u);
    assert.match(stdout, /4 other checks passed/u);
  });

  it('fails for a service that needs 15 s for each crash after a fault', () => {
    const script = '[ -e /tmp/lock ] && sleep 15 && exit 1; touch /tmp/lock; exec sleep 1000';
    init({
      image: 'box:1',
      command: ['sh', '-c', script],
      restart: 'always',
      healthcheck: { test: 'true', interval: '2s' },
    });
    const { code, stdout, stderr } = run('run', 'shop.chaos.yml');
    assert.equal(code, 1, stdout + stderr);
    assert.match(stdout, /the services are healthy again/u);
  });

  it('fails for a service that only a restart would repair after the outage', () => {
    const script =
      'rm -f /tmp/stuck; sleep 1; while ping -c 3 -W 1 peer >/dev/null; do sleep 1; done; touch /tmp/stuck; exec sleep 1000';
    const healthcheck = { test: 'test ! -e /tmp/stuck', interval: '5s' };
    init(
      { image: 'box:1', command: ['sh', '-c', script], healthcheck, depends_on: ['peer'] },
      { peer: { image: 'box:1', command: 'sleep 9999' } },
    );
    const { code, stdout, stderr } = run('run', 'shop.chaos.yml');
    assert.equal(code, 1, stdout + stderr);
    assert.match(stdout, /the services are healthy again/u);
  });

  it('fails for a service that crashes every 100 s, and does not lead with the good news of the ledger', () => {
    init({}, { worker: { image: 'box:1', command: ['sh', '-c', 'sleep 100; exit 1'], restart: 'on-failure' } });
    const { code, stdout, stderr } = run('run', 'shop.chaos.yml');
    assert.equal(code, 1, stdout + stderr);
    assert.match(stdout, /FAIL {2}2 of \d checks failed: ".+" and ".+"\. None of/u);
  });

  it('says what to do if nothing listens on a published port', () => {
    init({ ports: ['8001:8002'] });
    const file = join(directory.path(), 'shop.chaos.yml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('within: 4m', 'within: 6s'));
    const { code, stdout, stderr } = run('run', 'shop.chaos.yml');
    assert.equal(code, 2, stdout + stderr);
    assert.match(
      stdout.replaceAll(/\s+/gu, ' '),
      /if db should listen on port 8002 .* remove port-8001 from the scenario/u,
    );
  });
});
