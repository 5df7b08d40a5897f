import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, getMeasure, onlyReport } from '../run/chaos-run.ts';
import { parseEventLog, getSignalSteps, valueAt } from './signal-steps.ts';
import { crossCheckSeeds } from './cross-check-seeds.ts';

const SCENARIO = fileURLToPath(new URL('tables/tables.yml', import.meta.url));
const RESOLUTION_MS = 1;
/** The probes send at 0 ms, and the two clocks could put that event on different sides of the boundary. */
const FROM_MS = 50;
/** After this time a node is stopped, together with its reference monitor. */
const UNTIL_MS = 26_900;
/** A reference monitor needs at most this long for an event. In a burst, as after `conntrack -F`, it falls behind. */
const MS_PER_EVENT = 0.2;
const FW_A_MAC = '02:00:00:00:00:0a';
const NODE_BY_MAC = { [FW_A_MAC]: 'fw-a', '02:00:00:00:00:0b': 'fw-b' };

/** Parses the output of `ip -timestamp monitor` and `bridge -timestamp monitor`. */
function parseMonitorLog(log) {
  return [...log.matchAll(/^Timestamp: (.+) (\d+) usec\n(Deleted )?(.*)/gm)].map(([, date, us, deleted, text]) => ({
    ms: Date.parse(`${date} UTC`) + us / 1000,
    deleted,
    text,
  }));
}

/** Parses the output of `conntrack -E -o timestamp`. */
function parseConntrackLog(log) {
  const line = /^\[([\d.]+)\]\s+\[(\w+)\] \w+ +(\d+) [\d ]*([A-Z_2]*) ?(src=.*?) (?:packets=|\[|src=)/gm;
  return [...log.matchAll(line)].map(([, s, event, protocol, state, tuple]) => ({
    ms: s * 1000,
    key: `${protocol} ${tuple}`,
    state,
    deleted: event === 'DESTROY',
  }));
}

/** Returns the value of `read` after each line. */
function replay(lines, read) {
  return lines.map((line) => ({ ms: line.ms, value: read(line) }));
}

/** Adds the time since which the monitor has been busy. An event that it reads in a burst can be that old. */
function addEarliestTimes(steps) {
  let earliestMs = 0;
  return steps.map((step, i) => {
    if (i === 0 || step.ms - steps[i - 1].ms > MS_PER_EVENT) earliestMs = step.ms;
    return { ...step, earliestMs };
  });
}

function getChanges(steps) {
  return steps.filter(({ value, ms }, i) => value !== steps[i - 1]?.value && ms >= FROM_MS && ms < UNTIL_MS);
}

for (const seed of crossCheckSeeds) {
  describe(`kernel table observers, seed ${seed}`, function () {
    this.timeout(600_000);
    let run, events, epochMs;
    const getNodeLog = (node) => run.serviceLogs[`${node}/cmd.log`];

    before(async () => {
      run = await chaosRun(SCENARIO, '--kernel', 'embedded', '--seed', String(seed));
      events = parseEventLog(run.logs[0]);
      const markerLine = parseMonitorLog(getNodeLog('client')).find(({ text }) => text.includes('192.0.2.1'));
      epochMs = markerLine.ms - getSignalSteps(events, 'marker.holders').find(({ value }) => value === 1).ms;
    });

    /**
     * Asserts that every change matches, however brief. Both sides receive all events of one kernel table in the same
     * order.
     */
    function assertSame(signal, reference) {
      const observedChanges = getChanges(getSignalSteps(events, signal));
      const referenceChanges = getChanges(
        addEarliestTimes(reference.map(({ ms, value }) => ({ ms: ms - epochMs, value }))),
      );
      assert.ok(referenceChanges.length >= 4, `${signal} did not flap`);
      assert.deepEqual(
        observedChanges.map(({ value }) => value),
        referenceChanges.map(({ value }) => value),
        signal,
      );
      const errorsMs = referenceChanges.map(({ ms: latestMs, earliestMs }, i) =>
        Math.max(earliestMs - observedChanges[i].ms, observedChanges[i].ms - latestMs),
      );
      const maxErrorMs = Math.max(...errorsMs);
      assert.ok(maxErrorMs <= RESOLUTION_MS, `${signal} is off by ${maxErrorMs} ms`);
    }

    it('arp agrees with ip monitor, for IPv4 and IPv6', () => {
      for (const [id, address] of Object.entries({ v4: '10.0.1.1', v6: 'fd01::1' })) {
        const lines = parseMonitorLog(getNodeLog('client')).filter(({ text }) => text.startsWith(`${address} `));
        const macs = replay(lines, ({ deleted, text }) => !deleted && /lladdr (\S+)/.exec(text)?.[1]);
        assertSame(
          `${id}.owner["client"]`,
          replay(macs, ({ value }) => (value ? (NODE_BY_MAC[value] ?? 'other') : 'none')),
        );
        const moves = macs.filter(({ value }) => value).filter(({ value }, i, all) => value !== all[i - 1]?.value);
        assertSame(
          `${id}.moves`,
          moves.map(({ ms }, value) => ({ ms, value })),
        );
      }
    });

    it('arp agrees with bridge monitor', () => {
      const lines = parseMonitorLog(getNodeLog('outside')).filter(({ text }) => !text.includes('permanent'));
      const ports = new Map();
      let moves = 0;
      const tables = replay(lines, ({ deleted, text }) => {
        const [mac, , port] = text.split(' ');
        if (ports.has(mac) && ports.get(mac) !== port) moves += 1;
        if (deleted) ports.delete(mac);
        else ports.set(mac, port);
        return { macs: ports.size, 'mac-moves': moves, port: ports.get(FW_A_MAC) ?? 'none' };
      });
      for (const name of ['macs', 'mac-moves', 'port']) {
        assertSame(
          `v4.${name}["outside"]`,
          replay(tables, ({ value }) => value[name]),
        );
      }
    });

    it('conntrack agrees with conntrack -E', () => {
      for (const node of ['fw-a', 'fw-b']) {
        const states = new Map();
        const tables = replay(parseConntrackLog(getNodeLog(node)), ({ key, state, deleted }) => {
          if (deleted) states.delete(key);
          else states.set(key, state || states.get(key));
          return [...states.values()];
        });
        assertSame(
          `state.entries["${node}"]`,
          replay(tables, ({ value }) => value.length),
        );
        assertSame(
          `state.sessions["${node}"]`,
          replay(tables, ({ value }) => value.filter((state) => state === 'ESTABLISHED').length),
        );
      }
    });

    it('measures the lag of conntrackd as the delay of its link', () => {
      const lagMs = getMeasure(onlyReport(run), 'lag');
      assert.ok(Math.abs(lagMs - 30) <= RESOLUTION_MS, `${lagMs} ms`);
    });

    it('reports conflicts, surviving sessions and a node without power', () => {
      assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
    });

    it('recovers a table after a flood, but keeps its move count unknown', () => {
      const macs = getSignalSteps(events, 'v4.macs["outside"]').filter(({ ms }) => ms > 31_000);
      assert.ok(macs.some(({ value }) => value === null));
      assert.equal(macs.at(-1).value, valueAt(events, 'v4.macs["outside"]', 31) + 1);
      assert.equal(valueAt(events, 'v4.mac-moves["outside"]', Infinity), null);
    });

    it('reports a gap for entries that appeared without an event', () => {
      assert.ok(events.some(({ type, source, t }) => type === 'gap' && source === 'state' && t > 31e9));
    });
  });
}
