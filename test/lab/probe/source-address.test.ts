import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';

describe('a ping whose route moves to another interface', () => {
  it('takes the address of that interface, as ping(8) does, unless it has a source', () => {
    const ping = (to, more = {}) => ({ icmp: { from: 'gw', to, ...more } });
    const run = new RunEvents({
      name: 'ping-source',
      lab: fileURLToPath(new URL('two-uplinks.clab.yml', import.meta.url)),
      probes: { v4: ping('10.9.9.9'), v6: ping('fd09::9'), fixed: ping('10.9.9.9', { source: '10.5.1.1' }) },
      ready: { that: ['v4.ok', 'v6.ok', 'fixed.ok'] },
      recovery: { until: 'ready', 'at-most': '2m' },
      timeline: [
        { id: 'cut', at: '1s', for: '5s', 'black-hole': { link: 'main' } },
        {
          id: 'move',
          at: '2s',
          act: {
            as: 'gw',
            argv: ['sh', '-c', 'ip route replace 10.9.9.9 via 10.5.2.2 && ip route replace fd09::9 via fd02::2'],
          },
        },
      ],
      expect: [
        { always: 'v4.answered and v6.answered', during: 'cut.start + 2s .. cut.end' },
        { never: 'fixed.answered', during: 'cut.start + 2s .. cut.end - 1s' },
      ],
    });
    assert.equal(run.exitCode, 0, run.output);
  });
});

describe('a probe whose node boots again', () => {
  it('gets its source address and port back', () => {
    const ends = { from: 'client', to: 'server', rate: '50/s' };
    const v4 = { ...ends, address: '10.5.1.2' };
    const source = '10.5.9.1';
    const probes = {
      flows: { udp: { ...v4, flows: 2 } },
      v6: { udp: { ...ends, address: 'fd01::2' } },
      port: { udp: { ...v4, port: 7001, 'source-port': 7000 } },
      source: { udp: { ...v4, port: 7002, source } },
      large: { icmp: { ...v4, size: '1400B' } },
      ping: { icmp: { ...ends, address: '10.5.8.1', source } },
      stream: { tcp: { ...v4, rate: '2/s', session: true } },
      table: { prefixes: { from: 'client', first: '10.5.8.0/30', count: 2, source } },
    };
    const conditions = Object.keys(probes).map((id) => `${id}.ok`);
    const run = new RunEvents({
      name: 'restarted-sender',
      lab: fileURLToPath(new URL('restarted-sender.clab.yml', import.meta.url)),
      probes,
      ready: { that: conditions },
      recovery: '6s',
      timeline: [{ id: 'off', at: '0s', for: '1s', 'node-stop': { node: 'client' } }],
    });
    assert.equal(run.exitCode, 0, run.output);
  });
});
