import assert from 'node:assert/strict';
import { listSourcePorts } from '../../../../../src/plugins/probe/udp/udp-runtime.ts';

describe('udp probe', () => {
  it('spreads source ports evenly, so that probes hash to different paths', () => {
    const ports = Array.from({ length: 64 }, (_, i) => listSourcePorts(`u${String(i + 1)}`)[0] ?? 0);
    assert.ok(ports.every((port) => port >= 32768 && port < 61000));
    // The lowest three bits select among up to eight paths.
    for (const bit of [1, 2, 4]) {
      const countWithBit = ports.filter((port) => (port & bit) !== 0).length;
      assert.ok(countWithBit >= 20 && countWithBit <= 44, `${String(bit)}: ${String(countWithBit)}`);
    }
    assert.deepEqual(listSourcePorts('u1'), listSourcePorts('u1'));
  });
});
