import assert from 'node:assert/strict';
import type { MeasuredScenario } from './measured-scenario.ts';
import type { RunEvents } from './run-events.ts';

const VIA_R2 = /via 10\.0\.12\.2/;

/** Returns the query time that `dig` reported in a step. */
const queryMs = (run: RunEvents, step: string): number =>
  Number(/Query time: (\d+) msec/.exec(run.execOutput(step))?.[1]);

/** Faults on routes, DNS, files and resources, measured by ip, fping, dig and dd. */
export const serviceFaults: MeasuredScenario = {
  name: 'services',
  scenario: 'services.yml',
  measurements: [
    {
      kind: 'exec',
      about: 'runs the command once',
      check: (run) => {
        assert.match(run.nodeFaultEvent('disk-rm').readBack, /^r1: rm \/run\/fill$/);
        assert.match(run.execOutput('ttl-dig'), /www\.lab/);
      },
    },
    {
      kind: 'route',
      about: 'a black hole drops forwarded traffic, and the route remains',
      check: (run) => {
        assert.match(run.execOutput('black-hole-ping'), /unreachable/);
        assert.match(run.execOutput('black-hole-route'), VIA_R2);
        assert.match(run.execOutput('black-hole-after'), /alive/);
      },
    },
    {
      kind: 'route',
      about: 'a withdrawn prefix disappears at the neighbor, and then returns',
      check: (run) => {
        assert.equal(run.execOutput('withdrawn-route'), '');
        assert.match(run.execOutput('withdrawn-after'), VIA_R2);
        assert.equal(run.execOutput('no-route-show'), '');
        assert.match(run.execOutput('no-route-after'), /dev eth1/);
      },
    },
    {
      kind: 'route',
      about: 'a leaked prefix appears at the neighbor, and then disappears',
      check: (run) => {
        assert.match(run.execOutput('leaked-route'), VIA_R2);
        assert.equal(run.execOutput('leaked-after'), '');
      },
    },
    {
      kind: 'config',
      about: 'FRR commands take effect, and the undo restores the configuration',
      check: (run) => {
        assert.equal(run.execOutput('shutdown-route'), '');
        assert.match(run.nodeFaultEvent('shutdown', 'off').readBack, /the configuration is restored/);
        assert.match(run.execOutput('shutdown-after'), VIA_R2);
      },
    },
    {
      kind: 'config',
      about: 'a file is replaced and restored',
      check: (run) => {
        assert.equal(run.execOutput('file-cat'), 'replaced=yes');
        assert.equal(run.execOutput('file-after'), 'bgpd=yes');
      },
    },
    {
      kind: 'bgp-reset',
      about: 'the session drops and reconnects',
      check: (run) => {
        assert.match(run.nodeFaultEvent('reset').readBack, /^r1: session with 10\.0\.12\.2 dropped/);
        assert.match(run.execOutput('reset-after'), VIA_R2);
      },
    },
    {
      kind: 'bgp-reset',
      about: "the bgp observer reports a session exactly while the neighbor's routes exist",
      check: (run) => {
        const timeByStepS = { shutdown: 45, 'shutdown-after': 61, 'reset-after': 92, killed: 102, 'killed-after': 118 };
        for (const [step, atS] of Object.entries(timeByStepS)) {
          const isEstablished = step.endsWith('-after');
          assert.match(run.execOutput(isEstablished ? step : `${step}-route`), isEstablished ? VIA_R2 : /^$/);
          assert.equal(run.signalAt('core.established', atS), isEstablished, step);
          assert.equal(run.signalAt('core.sessions', atS), isEstablished ? 1 : 0, step);
        }
        assert.equal(run.signalAt('core.state["r1","r2"]', 102), 'none');
      },
    },
    {
      kind: 'kill',
      about: 'a restarted daemon has its configuration',
      check: (run) => {
        assert.equal(run.execOutput('killed-route'), '');
        assert.match(run.execOutput('killed-after'), VIA_R2);
      },
    },
    {
      kind: 'dns',
      about: 'dig gets the altered answers, only for the targeted names',
      check: (run) => {
        assert.equal(run.execOutput('wrong-answer-dig'), '10.9.9.9');
        assert.equal(run.execOutput('wrong-answer-other'), '10.0.2.25');
        assert.equal(run.execOutput('wrong-answer-after'), '10.0.2.80');
        assert.match(run.execOutput('servfail-dig'), /status: SERVFAIL/);
        assert.match(run.execOutput('nxdomain-dig'), /status: NXDOMAIN/);
        assert.match(run.execOutput('ttl-dig'), /www\.lab\. 77 IN A 10\.0\.2\.80/);
        assert.ok(Math.abs(queryMs(run, 'slow-dig') - 300) <= 2, String(queryMs(run, 'slow-dig')));
        assert.ok(queryMs(run, 'slow-after') <= 2);
      },
    },
    {
      kind: 'cpu-pressure',
      about: 'a query late in a period waits for the next period',
      check: (run) => {
        assert.ok(queryMs(run, 'cpu-dig') > 500, String(queryMs(run, 'cpu-dig')));
        assert.ok(queryMs(run, 'cpu-after') <= 2);
        const percent = /throttled for ([\d.]+) %/.exec(run.nodeFaultEvent('cpu', 'off').readBack)?.[1];
        assert.ok(Math.abs(Number(percent) - 90) < 1, percent);
      },
    },
    {
      kind: 'disk-full',
      about: 'dd fails when the free space is used up, only in this node',
      check: (run) => {
        assert.match(run.execOutput('disk-dd'), /No space left on device/);
        assert.equal(run.execOutput('disk-size'), '8192');
        assert.match(run.execOutput('disk-after'), /20480 bytes/);
        assert.match(run.execOutput('etc-full-dd'), /No space left on device/);
        assert.match(run.execOutput('etc-full-other'), /20480 bytes/);
        assert.match(run.execOutput('etc-full-after'), /20480 bytes/);
      },
    },
    {
      kind: 'disk-slow',
      about: 'sync calls take longer',
      check: (run) => {
        const seconds = (step: string): number => Number(/copied, ([\d.e-]+) s/.exec(run.execOutput(step))?.[1]);
        assert.ok(seconds('sync-dd') >= 0.2 && seconds('sync-dd') < 0.3, run.execOutput('sync-dd'));
        assert.ok(seconds('sync-after') < 0.1, run.execOutput('sync-after'));
      },
    },
    {
      kind: 'memory-pressure',
      about: 'dd cannot allocate its buffer',
      check: (run) => {
        assert.match(run.execOutput('memory-dd'), /memory exhausted/);
        assert.match(run.execOutput('memory-after'), /copied/);
      },
    },
  ],
};
