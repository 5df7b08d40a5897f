import assert from 'node:assert/strict';
import { isQuery } from '../../../../src/lab/drivers/shell/is-query.ts';
import { splitCommand } from '../../../../src/base/text/shlex.ts';

describe('the commands of a setup script', () => {
  it('recognizes commands that only test the lab', () => {
    for (const line of [
      'timeout 5 ping -c1 10.0.0.1',
      'vtysh -c "ping 10.0.0.1"',
      'sh -c "ip -br address | grep eth1 >/dev/null"',
      'iperf3 -t 2 -c 10.0.0.1',
      'curl -so /dev/null http://10.0.0.1/',
      'wget -qO- http://10.0.0.1/',
      'nc -zv 10.0.0.1 80',
    ]) {
      assert.ok(isQuery(splitCommand(line)), line);
    }
  });

  it('takes every other command for configuration', () => {
    for (const line of [
      '/host-setup.sh',
      'timeout 5 dhclient eth1',
      'vtysh -c configure -c "interface eth1" -c shutdown',
      'sh -c "ping -c1 10.0.0.1 && ip route add default via 10.0.0.1"',
      'sh -c "wget -qO- http://10.0.0.1/ | sh"',
      'iperf3 -s -D',
      'curl -sX PUT http://localhost/config',
      'curl http://10.0.0.1/a.conf -o /etc/a.conf',
      'curl --data a=1 http://localhost/',
      'nc -l 80',
    ]) {
      assert.ok(!isQuery(splitCommand(line)), line);
    }
  });
});
