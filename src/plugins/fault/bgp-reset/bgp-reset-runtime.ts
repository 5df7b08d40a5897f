import { setTimeout as wait } from 'node:timers/promises';
import { canonicalAddress } from '../../../base/net/ip-address.ts';
import { formatList } from '../../../base/text/format.ts';
import type { StartedLab } from '../../../lab/drivers/lab.ts';
import { readHostAddresses } from '../../../lab/drivers/network/host-addresses.ts';
import { DEFAULT_VRF_NAME } from '../../observe/peer-resolver.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import type { BgpResetParams } from './bgp-reset.ts';
import { getBgpDaemon, type BgpDaemon } from './bgp-daemon-runtime.ts';
import type { BgpSession } from '../../observe/bgp/bgp-reducer.ts';

const MAX_POLLS = 20;
const POLL_MS = 50;

/** Resets the matching BGP sessions in each target node, and verifies that every established session went down. */
export const injectBgpReset: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { neighbor, neighborNodes } = context.fault.params as BgpResetParams;
  const daemon = getBgpDaemon(node);
  const resetAllNeighbors = neighbor === '*';
  const isSelected =
    neighborNodes === undefined
      ? (address: string): boolean => resetAllNeighbors || address === canonicalAddress(neighbor)
      : createOwnerTest(context.lab, node.name, neighborNodes);
  const matching = (await daemon.listSessions()).filter(({ neighbor: { address = '' } }) => isSelected(address));
  if (matching.length === 0) {
    throw new Error(`${node.name} has no BGP neighbor${resetAllNeighbors ? '' : ` ${neighbor}`}`);
  }
  const sessions = matching.filter(({ state }) => state === 'established');
  if (sessions.length === 0) throw new Error(`${node.name} has no established BGP session to reset`);
  await context.undo.step({
    about: `${node.name}: nothing to undo (the sessions reconnect automatically)`,
    apply: () => daemon.reset(sessions, resetAllNeighbors),
    undo: { do: 'nothing' },
  });
  const survivors = await findSurvivingSessions(daemon, sessions, context.signal);
  if (survivors.length > 0) {
    throw new Error(`${node.name}: the reset did not end the ${survivors.map(formatSession).join(', ')}`);
  }
  return sessions.map((session) => `${node.name}: ${formatSession(session)} dropped`).join('; ');
});

/** Returns a test of whether a neighbor address of `router` belongs to one of `neighbors`. */
function createOwnerTest(lab: StartedLab, router: string, neighbors: readonly string[]): (address: string) => boolean {
  const others = lab.topology.nodes
    .filter(({ name }) => name !== router)
    .map(({ name }) => ({ name, addresses: readHostAddresses(lab.node(name)) }));
  return (address) => {
    const owners = others.filter(({ addresses }) => addresses.includes(address)).map(({ name }) => name);
    const selected = owners.filter((name) => neighbors.includes(name));
    if (selected.length === 0 || selected.length === owners.length) return selected.length > 0;
    throw new Error(`${router}: the neighbor ${address} is ambiguous, because ${formatList(owners)} have this address`);
  };
}

/** Returns the sessions that stay up. Polls briefly, because daemons reply before they reset the sessions. */
async function findSurvivingSessions(
  daemon: BgpDaemon,
  sessions: readonly BgpSession[],
  signal: AbortSignal,
): Promise<readonly BgpSession[]> {
  let survivors = sessions;
  for (let poll = 1; ; poll++) {
    const established = (await daemon.listSessions()).filter(({ state }) => state === 'established');
    survivors = survivors.filter((before) => {
      const current = established.find(({ name }) => name === before.name);
      return current !== undefined && daemon.isSameConnection(current, before);
    });
    if (survivors.length === 0 || poll === MAX_POLLS) return survivors;
    await wait(POLL_MS, undefined, { signal });
  }
}

function formatSession({ name, neighbor: { address = name, vrf = DEFAULT_VRF_NAME } }: BgpSession): string {
  return `session with ${address}${vrf === DEFAULT_VRF_NAME ? '' : ` in VRF ${vrf}`}`;
}
