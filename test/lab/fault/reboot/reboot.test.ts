import assert from 'node:assert/strict';
import { RunEvents } from '../run-events.ts';

describe('an interface that is moved to a nested namespace', function () {
  this.timeout(300_000);

  it('makes the run inconclusive and is named as the cause', () => {
    const run = new RunEvents('reboot/nested.yml');
    assert.equal(run.exitCode, 2, run.output);
    assert.match(run.output, /eth1 was deleted or moved to another network namespace/);
  });
});

describe('the connections of a node that loses power', () => {
  it('deliver neither their unsent data nor a FIN, also from a nested namespace', () => {
    const run = new RunEvents('reboot/silence.yml');
    run.assertCompleted();
    assert.match(run.actionOutput('before'), /^(line\s+){4,}2\s*$/u);
    assert.equal(run.actionOutput('after'), run.actionOutput('before'));
  });
});

describe('a node that boots after node-stop', function () {
  this.timeout(300_000);
  let run: RunEvents;
  before(() => {
    run = new RunEvents('reboot/reboot.yml');
  });

  it('has its initial sysctls, link settings, counters, rules, MPTCP endpoints and message queues', () => {
    assert.equal(run.actionOutput('tune').includes('ip_default_ttl = 9'), true);
    assert.match(run.actionOutput('before'), /ip_default_ttl:64/);
    assert.equal(run.actionOutput('after'), run.actionOutput('before'));
  });

  it('repeats exec lines that rename an interface and create kernel objects', () => {
    const { t } = run.nodeFaultEvent('stop', 'off');
    assert.deepEqual(
      run.events.filter((event) => event.type === 'notice' && event.t <= t),
      [],
    );
    assert.equal(run.signalAt('ping.ok', 7.9), true);
  });

  it('keeps the faults on its links', () => {
    // 50 ms of delay, and 10 ms for 1,250 bytes.
    assert.match(run.actionOutput('slow-ping'), /time=60\.\d ms/u);
  });

  it('gets back an interface that it had deleted', () => {
    assert.equal(run.exitCode, 0, run.output);
    assert.equal(run.signalAt('ping.ok', 11.9), true);
  });
});
