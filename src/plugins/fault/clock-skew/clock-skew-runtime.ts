import { getClockSkews, type ClockSkew } from './active-skews-runtime.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { hasPrivateClocks, readNodeClock } from '../../../base/linux/process/node-clock.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { getNodeService } from '../node/process-runtime.ts';
import { describeSkew, getOffsetNs, type ClockSkewParams } from './clock-skew.ts';
import { skewWithFaketime } from './faketime-runtime.ts';

export const injectClockSkew: InjectNodeFault = injectInEachNode((node, context) =>
  hasPrivateClocks() ? skewNodeClock(node, context) : skewWithFaketime(node, context),
);

async function skewNodeClock(node: StartedNode, { fault, undo, verifyEffect }: NodeFaultContext): Promise<string> {
  const params = fault.params as ClockSkewParams;
  const { service, fast = 0, slow = 0 } = params;
  const skews = getClockSkews(node.name);
  const isBeingRead = (): boolean => wasClockRead(node, service);
  const skew: ClockSkew = { offsetNs: getOffsetNs(params), driftRatio: fast - slow, service, isBeingRead };
  await undo.step({
    about: `${node.name}: restore the clock`,
    apply: () => {
      skews.followBoot(node);
      skews.add(skew);
    },
    release: () => skews.remove(skew),
    // The clock ends with the embedded kernel, so no other process has to restore it.
    undo: { do: 'nothing' },
    describeUndo: () => `${node.name}: the clock is restored`,
  });
  const reader = service === undefined ? `no program on ${node.name} read` : `${service} on ${node.name} did not read`;
  verifyEffect(() => (skews.wasRead(skew) ? undefined : { idle: `${reader} the clock during the fault` }));
  return `${node.name}: the clock is ${describeSkew(params)}`;
}

/** A daemon that has exited has no record of its reads. Any program of the node counts then. */
function wasClockRead(node: StartedNode, service: string | undefined): boolean {
  const processes = service === undefined ? [] : (getNodeService(node, service).listProcesses?.() ?? []);
  if (processes.length === 0) return readNodeClock(node.initPid)?.wasReadByNode === true;
  return processes.some(({ pid }) => readNodeClock(pid)?.wasReadByProcess === true);
}
