import { isIP } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { canonicalAddress } from '../../ip-address.ts';
import type { InjectNodeFault } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';
import type { BgpResetParams } from './bgp-reset.ts';
import { bgpDaemonOf, DEFAULT_VRF, type BgpDaemon, type Session } from './sessions-run.ts';

const POLLS = 20;
const POLL_MS = 50;

export const injectBgpReset: InjectNodeFault = inEachNode(async (node, context) => {
  const { neighbor } = context.fault.params as BgpResetParams;
  const daemon = bgpDaemonOf(node);
  const isAll = neighbor === '*';
  const wanted = isIP(neighbor) === 0 ? neighbor : canonicalAddress(neighbor);
  const named = (await daemon.sessions()).filter(({ address }) => isAll || address === wanted);
  if (named.length === 0) {
    throw new Error(`${node.name} has no BGP neighbor${isAll ? '' : ` ${neighbor}`}`);
  }
  const sessions = named.filter(({ isEstablished }) => isEstablished);
  if (sessions.length === 0)
    throw new Error(`${node.name} has no established BGP session to reset`);
  await context.undo.step({
    about: `${node.name}: nothing to undo (the sessions reconnect automatically)`,
    act: () => daemon.reset(sessions, isAll),
    undo: { do: 'nothing' },
  });
  const survivors = await survivorsOf(daemon, sessions, context.signal);
  if (survivors.length > 0) {
    throw new Error(`${node.name}: the reset did not end the ${survivors.map(label).join(', ')}`);
  }
  return sessions.map((session) => `${node.name}: ${label(session)} dropped`).join('; ');
});

/** The sessions that stay up. Daemons answer first and reset afterwards, so this waits a little. */
async function survivorsOf(
  daemon: BgpDaemon,
  sessions: readonly Session[],
  signal: AbortSignal,
): Promise<readonly Session[]> {
  let survivors = sessions;
  for (let poll = 1; ; poll++) {
    const established = (await daemon.sessions()).filter(({ isEstablished }) => isEstablished);
    survivors = survivors.filter(({ name, vrf, incarnation }) => {
      const now = established.find((each) => each.name === name && each.vrf === vrf);
      return now !== undefined && daemon.isSameIncarnation(now.incarnation, incarnation);
    });
    if (survivors.length === 0 || poll === POLLS) return survivors;
    await wait(POLL_MS, undefined, { signal });
  }
}

function label({ address, vrf }: Session): string {
  return `session with ${address}${vrf === DEFAULT_VRF ? '' : ` in VRF ${vrf}`}`;
}
