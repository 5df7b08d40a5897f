import assert from 'node:assert/strict';
import { parseVmPort } from '../../../../src/lab/undo/qemu-monitor.ts';

const NICS = '-netdev tap,id=p01,ifname=tap1,script=/etc/up -netdev tap,id=p10,ifname=tap10,script=/etc/up';

describe('parseVmPort', () => {
  const parse = (monitor: string, tap: string) => parseVmPort(`qemu-system-x86_64 ${monitor} ${NICS}`.split(' '), tap);

  it('finds the netdev of a tap, and the monitor in both of its notations', () => {
    assert.deepEqual(parse('-monitor tcp:0.0.0.0:4000,server,nowait', 'tap1'), { netdev: 'p01', monitorPort: 4000 });
    const chardevs =
      '-chardev socket,id=serial0,host=::,port=5001 -chardev socket,id=monitor0,host=::,port=4001,server=on';
    assert.deepEqual(parse(`${chardevs} -monitor chardev:monitor0`, 'tap10'), { netdev: 'p10', monitorPort: 4001 });
  });

  it("finds no port for another VM's tap, or without a monitor on TCP", () => {
    assert.equal(parse('-monitor tcp:0.0.0.0:4000,server,nowait', 'tap2'), undefined);
    for (const monitor of ['-nodefaults', '-monitor none', '-monitor unix:/run/4000,server'])
      assert.equal(parse(monitor, 'tap1'), undefined);
  });
});
