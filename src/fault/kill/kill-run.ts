import type { NodeService, StartedNode } from '../../lab/lab.ts';
import { sendSignal, type ProcessSeen } from '../../host/processes.ts';
import { signalEffect } from '../../host/signal-effect.ts';
import { processName } from '../../undo/processes.ts';
import type { EndedForGood, UndoAct } from '../../undo/undo-act.ts';
import type { KillParams } from './kill.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';
import {
  expectEnd,
  mainProcesses,
  processTrees,
  serviceOf,
  startAgain,
  untilEnded,
  untilKnownDead,
} from '../node/process-run.ts';
import { restartActs } from './restart-acts-run.ts';

/** Signals that daemons have handlers for, and end by all the same. */
const ENDS: readonly string[] = ['KILL', 'TERM', 'INT', 'QUIT', 'ABRT', 'SEGV', 'BUS'];

export const injectKill: InjectNodeFault = inEachNode(async (node, context) => {
  const params = context.fault.params as KillParams;
  const service = params.service === undefined ? undefined : serviceOf(node, params.service);
  // its children would hear of its end, and say goodbye to their neighbours
  const processes = (params.signal === 'KILL' ? processTrees : mainProcesses)(node, params);
  const ending = endingBy(node, processes, params);
  const ends = ending.length > 0;
  const isUndone = params.restart && ends;
  const what = service?.name ?? params.process ?? '';
  const acts = isUndone ? undoActs(node, service, params) : [];
  const [undo = { do: 'nothing', ended: namesOf(node, ending) }, ...more] = acts;
  const about = isUndone ? `${node.name}: start ${what}` : `${node.name}: nothing to undo`;
  // Each restart is in the journal before the first signal is sent.
  for (const each of more) await context.undo.step({ about, act: () => undefined, undo: each });
  await context.undo.step({
    about,
    act: () => hit(node, processes, ending, params, context),
    undo,
  });
  // Only SIGKILL is certain to be the cause: a handler of another signal may exit or crash.
  const ended = params.signal === 'KILL' ? 'ended by' : 'ended after';
  const how = ends ? ended : 'received';
  const stays = ends && !params.restart ? ' (no restart)' : '';
  return `${node.name}: ${processes.map(processName).join(', ')} ${how} SIG${params.signal}${stays}`;
});

/**
 * Those that will end.
 * @throws when one will not even notice: then nothing is tested
 */
function endingBy(
  node: StartedNode,
  processes: readonly ProcessSeen[],
  { signal }: KillParams,
): readonly ProcessSeen[] {
  return processes.filter((one) => {
    const effect = signalEffect(one.pid, `SIG${signal}`);
    if (effect === 'ignores') {
      throw new Error(`${node.name}: ${processName(one)} ignores SIG${signal}`);
    }
    return effect === 'ends' || ENDS.includes(signal);
  });
}

/** Those of the daemons among them as well. */
function namesOf(node: StartedNode, processes: readonly ProcessSeen[]): readonly EndedForGood[] {
  const pids = processes.map(({ pid }) => pid);
  const daemons = node.services.filter(({ pid }) => pid !== null && pids.includes(pid));
  const names = [...daemons.map(({ name }) => name), ...processes.map(({ command }) => command)];
  return [...new Set(names)].map((name) => ({ node: node.name, name }));
}

function undoActs(
  node: StartedNode,
  service: NodeService | undefined,
  params: KillParams,
): readonly UndoAct[] {
  return service === undefined
    ? restartActs(node, mainProcesses(node, params))
    : [startAgain(node, service)];
}

async function hit(
  node: StartedNode,
  processes: readonly ProcessSeen[],
  ending: readonly ProcessSeen[],
  { signal: name }: KillParams,
  { signal }: NodeFaultContext,
): Promise<void> {
  const services = node.services.filter((service) => ending.some(({ pid }) => pid === service.pid));
  expectEnd(node, ending, `SIG${name}`);
  // several as one: none may act on the end of another
  if (processes.length > 1) for (const one of processes) sendSignal(one, 'SIGSTOP');
  for (const one of processes) sendSignal(one, `SIG${name}`);
  if (processes.length > 1) for (const one of processes) sendSignal(one, 'SIGCONT');
  for (const one of ending) {
    if (!(await untilEnded(one, signal))) {
      throw new Error(`${processName(one)} did not exit after SIG${name}`);
    }
  }
  for (const service of services) await untilKnownDead(service, ending, signal);
}
