import assert from 'node:assert/strict';
import { RelayMonitor } from '../../../src/experiment/engine/timeline/relay-monitor.ts';
import { formatFaultName } from '../../../src/plugins/fault/fault-name.ts';
import { ipv4, udp } from './frames.ts';
import { SingleWireNamespace } from './single-wire-namespace.ts';

describe('a partition in an existing lab', () => {
  for (const [relay, kind, finding] of [
    ['switch', 'bridge', 'sw routed packets during the fault'],
    ['gateway with several links', 'linux', 'sw routed packets from 10.0.0.1 to 10.0.0.2'],
  ])
    it(`notices a ${relay} that routes between the sides during the fault, but not before it`, () => {
      const [namespace, a, b] = [0, 1, 2].map(() => new SingleWireNamespace());
      try {
        const commands = [
          'link set n2 address 02:00:00:00:00:0b',
          'address add 10.0.0.3/24 dev n2',
          'neighbor add 10.0.0.2 lladdr 02:00:00:00:00:02 dev n2',
        ];
        namespace.run('ip', ['-batch', '-'], commands.join('\n'));
        namespace.run('sysctl', ['-qw', 'net.ipv4.ip_forward=1']);
        const frame = ipv4(17, udp(9, 53, 8));
        const sum = Array.from({ length: 10 }, (_, i) => frame.readUInt16BE(14 + 2 * i)).reduce((a, b) => a + b);
        frame.writeUInt16BE(0xffff - (sum % 0xffff), 24);

        const topology = {
          attached: {},
          nodes: ['a', 'b', 'sw'].map((name) => ({ name, kind: name === 'sw' ? kind : 'linux', exec: [] })),
          links: ['a', 'b'].map((node) => ({ id: node, a: { node }, b: { node: 'sw' } })),
        };
        const inLab = {
          deaf: [['b', ['a']]],
          silences: [{ link: 'b', direction: 'b>a', from: ['02:00:00:00:00:0a'] }],
        };
        const step = { id: 'cut', faults: [{ kind: 'partition', params: { inLab } }] };
        const monitor = new RelayMonitor();
        monitor.add([step]);
        monitor.onReady({
          topology,
          node: (name) => ({ topology: {}, inNet: (body) => ({ a, b, sw: namespace })[name].runInside(body) }),
        });
        const runPartition = (frames) => {
          monitor.onStepChange({ step: 'cut', edge: 'on' });
          namespace.send('n1', frames);
          monitor.onStepChange({ step: 'cut', edge: 'off' });
          return monitor.getFinding(formatFaultName(step, 0));
        };

        a.run('ip', ['address', 'add', '10.0.0.1/32', 'dev', 'n1']);
        // So far, the destination is on no side.
        if (kind === 'linux') assert.equal(runPartition([frame]), undefined);
        b.run('ip', ['address', 'add', '10.0.0.2/32', 'dev', 'n1']);
        namespace.send('n1', [frame]);
        assert.equal(runPartition([]), undefined);
        assert.equal(runPartition([frame]), finding);
        assert.doesNotMatch(namespace.run('nft', ['list', 'tables']), /chaos-flows/u);
      } finally {
        for (const each of [namespace, a, b]) each.close();
      }
    });
});
