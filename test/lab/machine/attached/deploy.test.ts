import assert from 'node:assert/strict';
import { assertRunPassed } from '../../run/assert-run-passed.ts';
import { useDockerMachine } from '../machine-with-docker.ts';
import { LAB, prepareVendorLab, readMachineState } from './vendor-lab.ts';

describe('a lab with vendor nodes', () => {
  const machine = useDockerMachine();

  it('is deployed with its startup configuration, receives a fault, and is destroyed', async () => {
    await prepareVendorLab(machine());
    const before = await readMachineState(machine());
    const result = await machine().startRun(`${LAB}/cut.yml`, '--out', '/root/cut').ended;
    const report = JSON.parse(await machine().read('/root/cut/report.json'));
    assertRunPassed(report, result);
    assert.match(result.output, /containerlab deploys this lab, because it has vendor nodes/);
    assert.deepEqual(report.faults.flatMap(({ doses }) => doses.map(({ way, judged }) => `${way} ${judged}`)).sort(), [
      'h1:eth1 -> r1:eth1 as-asked',
      'r1:eth1 -> h1:eth1 as-asked',
    ]);
    assert.deepEqual(await readMachineState(machine()), before);
  });
});
