import { canonicalAddress, familyOf } from '../../ip-address.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { markOf } from '../../undo/mark.ts';
import { mustRun, shownOutput } from '../../undo/in-node.ts';
import {
  changeConfig,
  commandsFor,
  readRunningConfig,
  without,
  type ConfigLine,
} from '../node/frr-config-run.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';
import { runsFrrDaemon } from '../node/daemon-socket-run.ts';
import { bgpAnnouncements, bgpRouters, originatingLines } from './frr-announcements-run.ts';
import { onlyLocalAddresses } from './kernel-routes-run.ts';
import type { RouteParams } from './route.ts';
import { withdrawIn } from './withdraw-run.ts';

/** Before every table but the local one: whatever routes come and go, this is first. */
const RULE_PREFERENCE = '1';

export const injectRoute: InjectNodeFault = inEachNode((node, context) => {
  const { withdraw, leak, 'black-hole': hole = '' } = context.fault.params as RouteParams;
  if (withdraw !== undefined) return withdrawIn(node, canonicalPrefix(withdraw), context);
  return leak === undefined
    ? blackHoleIn(node, hole, context)
    : leakIn(node, canonicalPrefix(leak), context);
});

async function blackHoleIn(
  node: StartedNode,
  prefix: string,
  { undo, heeded }: NodeFaultContext,
): Promise<string> {
  const rule = ['pref', RULE_PREFERENCE, 'to', prefix, 'blackhole'];
  const show = [...ip(prefix), 'rule', 'show', 'to', prefix];
  const rules = async (): Promise<string> => shownOutput(await mustRun(node, show));
  if ((await rules()) !== '')
    throw new Error(`${node.name} already has an ip rule for ${prefix}: ${await rules()}`);
  await undo.step({
    about: `${node.name}: ip rule del ${rule.join(' ')}`,
    act: () => mustRun(node, [...ip(prefix), 'rule', 'add', ...rule]).then(() => undefined),
    undo: {
      do: 'run',
      node: markOf(node),
      argv: [...ip(prefix), 'rule', 'del', ...rule],
      rc: 0,
      shown: `${node.name}: the ip rule for ${prefix} is removed`,
      look: { argv: show, said: '' },
    },
  });
  const reason = await whyNothingIsDropped(node, canonicalPrefix(prefix));
  heeded(() => reason);
  return `${node.name}: ${await rules()}`;
}

async function whyNothingIsDropped(node: StartedNode, prefix: string): Promise<string | undefined> {
  const own = onlyLocalAddresses(node, prefix);
  if (own.length === 0) return undefined;
  // labs with VRFs often move the local table behind the other rules
  const { stdout } = await mustRun(node, [...ip(prefix), 'rule', 'show']);
  if (!/^0:.* lookup (?:local|255)\b/mu.test(stdout)) return undefined;
  return `a black hole drops only routed packets, and ${node.name} receives ${own.join(', ')} locally. Put the black hole on a router in front of ${node.name}`;
}

async function leakIn(
  node: StartedNode,
  prefix: string,
  context: NodeFaultContext,
): Promise<string> {
  const config = await readRunningConfig(node);
  const routers = bgpRouters(config);
  const router = routers.find((each) => !/ (?:vrf|view) /u.test(each)) ?? routers[0];
  if (router === undefined) throw new Error(`${node.name}: bgpd has no 'router bgp'`);
  const family = `address-family ${familyOf(prefix)} unicast`;
  const network: ConfigLine = { blocks: [router, family], text: `network ${prefix}` };
  const isAnnounced = async (): Promise<boolean> => {
    const found = runsFrrDaemon(node, 'bgpd') ? await bgpAnnouncements(node, [router], prefix) : [];
    return found.some(({ isOwn, neighbors }) => isOwn && neighbors.length > 0);
  };
  if (originatingLines(config, prefix).length > 0 || (await isAnnounced()))
    throw new Error(`${node.name} already announces ${prefix}`);
  // without it only what is in the routing table is announced
  const unchecked: ConfigLine = { blocks: [router], text: 'no bgp network import-check' };
  const isChecked = !config.some(
    ({ blocks, text }) => blocks[0] === router && text === unchecked.text,
  );
  const lines = [...(isChecked ? [unchecked] : []), network];
  context.heeded(async () =>
    (await isAnnounced())
      ? undefined
      : `${node.name} did not announce ${prefix} to any neighbor: no session was up, or a policy filtered the prefix (FRR: bgp ebgp-requires-policy)`,
  );
  return changeConfig(
    node,
    context,
    lines.flatMap((line) => commandsFor(line)),
    // in the same order: vtysh stops at a line that is not there, as where we are killed before the last one was given
    lines.flatMap((line) => commandsFor(without(line))),
    [prefix, ...(isChecked ? ['import-check'] : [])],
  );
}

/** The spelling that the kernel and the daemons print. */
function canonicalPrefix(prefix: string): string {
  return prefix.replace(/^[^/]*/u, canonicalAddress);
}

function ip(prefix: string): readonly string[] {
  return ['ip', familyOf(prefix) === 'ipv6' ? '-6' : '-4'];
}
