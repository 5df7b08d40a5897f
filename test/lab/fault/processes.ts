import assert from 'node:assert/strict';
import type { MeasuredScenario } from './measured-scenario.ts';

const VIP = /10\.0\.0\.254\/24/;

/** Faults on processes and nodes, measured by ps, ip, tcpdump and fping. */
export const processFaults: MeasuredScenario = {
  name: 'processes',
  scenario: 'processes.yml',
  measurements: [
    {
      kind: 'kill',
      about: 'the process exits, its peer takes over, and it restarts at the end',
      check: (run) => {
        assert.match(
          run.nodeFaultEvent('killed').readBack,
          /^r1: keepalived \(pid \d+\), keepalived \(pid \d+\) ended by SIGKILL$/,
        );
        assert.doesNotMatch(run.execOutput('killed-ps'), /keepalived/);
        assert.match(run.execOutput('killed-r2'), VIP);
        assert.match(run.execOutput('restarted-ps'), /keepalived/);
        const exited = run.events.find((event) => event.type === 'service-exited');
        assert.ok(exited?.type === 'service-exited' && exited.signal === 'SIGKILL');
      },
    },
    {
      kind: 'clock-skew',
      about: "the daemon's log is thirty days ahead during the fault, and correct afterwards",
      check: (run) => {
        const log = run.logs.get('r2/keepalived') ?? '';
        const masters = log.split('\n').filter((line) => line.includes('Entering MASTER STATE'));
        assert.match(masters[0] ?? '', /^Thu Dec 14 /);
        assert.match(masters[1] ?? '', /^Tue Nov 14 /);
      },
    },
    {
      kind: 'pause',
      about: 'the daemon is silent but keeps its address, so there are two masters',
      check: (run) => {
        assert.match(run.nodeFaultEvent('paused').readBack, /paused \(cgroup freezer\)$/);
        assert.match(run.execOutput('paused-tcpdump'), /\b0 packets captured/);
        assert.match(run.execOutput('paused-r1'), VIP);
        assert.match(run.execOutput('paused-r2'), VIP);
        assert.doesNotMatch(run.execOutput('resumed-r2'), VIP);
        const frozenS = /after ([\d.]+) s/.exec(run.nodeFaultEvent('paused', 'off').readBack)?.[1];
        assert.ok(Math.abs(Number(frozenS) - 10) < 0.05, frozenS);
      },
    },
    {
      kind: 'restart',
      about: 'the daemon has a new PID',
      check: (run) => {
        assert.match(run.execOutput('before-restart'), /^\d+ \d+$/);
        assert.match(run.execOutput('after-restart'), /^\d+ \d+$/);
        assert.notEqual(run.execOutput('before-restart'), run.execOutput('after-restart'));
      },
    },
    {
      kind: 'node-stop',
      about: "the node does not answer, and its peer's interface has no carrier",
      check: (run) => {
        assert.match(
          run.nodeFaultEvent('stopped').readBack,
          /^r1: [1-9]\d* process(?:es)? before the power-off, 0 after$/,
        );
        assert.match(run.execOutput('stopped-ping'), /unreachable/);
        assert.match(run.execOutput('stopped-switch'), /eth1@\S+ +(DOWN|LOWERLAYERDOWN) .*NO-CARRIER/);
        assert.match(run.execOutput('booted-switch'), /eth1@\S+ +UP .*LOWER_UP/);
        assert.match(run.execOutput('booted-links'), /eth1@\S+ +UP +aa:c1:ab:/);
        assert.match(run.execOutput('booted-ping'), /alive/);
      },
    },
    {
      kind: 'node-pause',
      about: 'the node does not answer, and its peer keeps carrier',
      check: (run) => {
        assert.match(run.execOutput('node-paused-ping'), /unreachable/);
        assert.match(run.execOutput('node-paused-switch'), /eth1@\S+ +UP .*LOWER_UP/);
        assert.match(run.execOutput('node-resumed-ping'), /alive/);
      },
    },
  ],
};
