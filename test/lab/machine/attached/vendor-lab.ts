import assert from 'node:assert/strict';
import type { MachineWithDocker } from '../machine-with-docker.ts';

export const LAB = '/root/edge';

export async function runOk(machine: MachineWithDocker, script: string): Promise<string> {
  const { code, output, stdout } = await machine.run('sh', '-ec', script);
  assert.equal(code, 0, output);
  return stdout;
}

/** Copies the lab, and builds a stand-in for Juniper cRPD with the one program that containerlab calls in it. */
export async function prepareVendorLab(machine: MachineWithDocker): Promise<void> {
  await runOk(
    machine,
    `cp -r /opt/chaos/test/lab/machine/attached/vendor-lab ${LAB}
    docker run --name stand-in --network none chaos/linux ln -sf /bin/true /usr/local/bin/service
    docker commit stand-in crpd:stand-in; docker rm stand-in
    echo 2 >/proc/sys/net/ipv4/conf/all/rp_filter`,
  );
}

/** Adds the lab's directory and the settings that containerlab changes to the state of the machine. */
export async function readMachineState(machine: MachineWithDocker): Promise<object> {
  const other = await runOk(machine, `find ${LAB}; cat /proc/sys/net/ipv4/conf/*/rp_filter`);
  return { ...(await machine.readState()), other };
}
