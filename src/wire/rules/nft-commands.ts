import { rejectLogStatement } from './reject-log.ts';
import { counterStatement, nearLimitClass, sizeLimitedRules } from './fault-counters.ts';
import { TC_PRIO_CONTROL } from '../../linux/rtnetlink/qdisc.ts';
import type { DirectionState, DropRule } from '../../desired-state/direction-state.ts';
import { LINK_NAMESPACE_RULES, type RuleLocation } from './rule-location.ts';
import { GARP_PRELUDE, GARP_SET, needsGarpPrelude, selectFrames } from './selector.ts';
import {
  BAND_MASK,
  BANDS_MAJOR,
  markToBand,
  type SteeredState,
} from '../../desired-state/steering.ts';
import type { Direction } from '../../desired-state/desired-effect.ts';

/** Names of a direction in rules. */
export interface WireDevices {
  /** of the chains and counters of the end where it enters: 'w1a' */
  readonly enters: string;
  /** the device that copies go to, '"w1b"'; or its index: nft looks for names in the namespace that it runs in */
  readonly leaves: string;
  readonly location: RuleLocation;
}

export type WireDevicesLookup = (link: string, direction: Direction) => WireDevices;

/** Rules of a wire are `<device>`, of its faults `f_<device>` (drops, marks) and `d_<device>` (duplicates). */
const WIRE_TABLE = 'netdev wire';
const FAULTS_TABLE = `netdev ${LINK_NAMESPACE_RULES.table}`;

/**
 * What stands in the room as long as it exists: per device the forwarding (priority 100) and the hooks for faults
 * (priority 0), which are empty chains at first. The first part is for all, each other one for a wire; idempotent, so that
 * later wires are added with the same text. Order within a device: drops, marks, choice of the band, duplicates, copies for joined ports. A copy made before the drops would escape them.
 */
export function baseRuleset(wires: readonly { readonly name: string }[]): readonly string[] {
  return [
    joinCommands([
      `add table ${WIRE_TABLE}`,
      `add table ${FAULTS_TABLE}`,
      ...bandMapCommands(FAULTS_TABLE),
    ]),
    ...wires.map(({ name }) =>
      joinCommands([
        ...deviceChains(`${name}a`, `${name}b`),
        ...deviceChains(`${name}b`, `${name}a`),
      ]),
    ),
  ];
}

/** What rules of faults refer to. */
export function bandMapCommands(table: string): readonly string[] {
  const bands = Array.from({ length: BAND_MASK }, (_, i) => i + 1).map(
    (mark) => `${mark} : ${BANDS_MAJOR.toString(16)}:${markToBand(mark).toString(16)}`,
  );
  return [
    `add map ${table} bands { type mark : classid ; }`,
    // 1.0.6 wants a blank after a classid
    `add element ${table} bands { ${bands.join(' , ')} }`,
  ];
}

function deviceChains(enters: string, leaves: string): readonly string[] {
  const hook = `type filter hook ingress device "${enters}"`;
  return [
    `add chain ${WIRE_TABLE} ${enters} { ${hook} priority 100 ; }`,
    `flush chain ${WIRE_TABLE} ${enters}`,
    `add rule ${WIRE_TABLE} ${enters} fwd to "${leaves}"`,
    `add counter ${FAULTS_TABLE} seen_${enters}`,
    `add chain ${FAULTS_TABLE} f_${enters}`,
    `add chain ${FAULTS_TABLE} d_${enters}`,
    `add chain ${FAULTS_TABLE} ${enters} { ${hook} priority 0 ; }`,
    `flush chain ${FAULTS_TABLE} ${enters}`,
    `add rule ${FAULTS_TABLE} ${enters} counter name "seen_${enters}"`,
    `add rule ${FAULTS_TABLE} ${enters} jump f_${enters}`,
    `add rule ${FAULTS_TABLE} ${enters} ${PRIORITIZE_BPDUS}`,
    `add rule ${FAULTS_TABLE} ${enters} ${CHOOSE_BAND}`,
    `add rule ${FAULTS_TABLE} ${enters} jump d_${enters}`,
  ];
}

/** The rules that one of the hooks for faults leads to in one state of its direction. */
export interface HookRules {
  /** the chain that stands empty in a neutral room */
  readonly hook: string;
  readonly rules: readonly string[];
}

/** What both hooks of a direction do in this state. */
export function hookRules(
  state: SteeredState,
  lookUpDevices: WireDevicesLookup,
): readonly HookRules[] {
  const devices = lookUpDevices(state.link, state.direction);
  return [
    { hook: `f_${devices.enters}`, rules: dropAndMarkRules(state, devices) },
    {
      hook: `d_${devices.enters}`,
      rules: [...duplicateRules(state, devices), ...joinRules(state, devices, lookUpDevices)],
    },
  ];
}

/** Nothing leads to the chain yet. Counters are never deleted or reset: a dose is counted over all edges of a flap. */
export function addChainCommands(
  table: string,
  chain: string,
  rules: readonly string[],
  counters: readonly string[],
): string {
  const hasGarp = rules.some((rule) => rule.includes('@garp'));
  return joinCommands([
    // only where it is needed: the kernel looks through all of its places once a second
    ...(hasGarp ? [`add set netdev ${table} ${GARP_SET}`] : []),
    ...counters.map((name) => `add counter netdev ${table} ${name}`),
    `add chain netdev ${table} ${chain}`,
    ...rules.map((rule) => `add rule netdev ${table} ${chain} ${rule}`),
  ]);
}

export function deleteChainCommand(table: string, chain: string): string {
  return joinCommands([`delete chain netdev ${table} ${chain}`]);
}

/** Whether the rules are the same: a look that is quick and errs on the side of "no": `compose` gives the same parts for the same wants. */
export function hasSameRules(a: SteeredState, b: SteeredState): boolean {
  return (
    a.cut === b.cut &&
    a.drops === b.drops &&
    a.duplicates === b.duplicates &&
    a.joins === b.joins &&
    a.impairs === b.impairs &&
    a.steered.length === b.steered.length &&
    a.steered.every(({ key, bit }, i) => b.steered[i]?.key === key && b.steered[i].bit === bit)
  );
}

function dropAndMarkRules(
  state: SteeredState,
  { enters, location }: WireDevices,
): readonly string[] {
  const { hook } = location;
  const matches = [...state.drops, ...state.duplicates, ...state.steered].map(({ match }) => match);
  const hasGarp = matches.some(needsGarpPrelude);
  const drop = DROP[hook];
  const isMarked = hasGarp || state.duplicates.length > 0 || state.steered.length > 0;
  return [
    // marks that the node has given its frames have done their work; they must not be taken for ours
    ...(hook === 'egress' && isMarked ? ['meta mark set 0'] : []),
    ...(hasGarp ? GARP_PRELUDE : []),
    ...state.cut.map((fault) => counterStatement('cut', fault, enters)),
    ...(state.cut.length > 0 ? [drop] : []),
    ...sizeLimitedRules(state).flatMap(({ fault, match }) =>
      selectFrames(nearLimitClass(match) ?? match, hook).map((select) =>
        joinParts(select, counterStatement('near', fault, enters)),
      ),
    ),
    ...state.drops.flatMap((rule) => ratioRules(rule, 'drop', enters, drop, hook)),
    ...state.impairs.flatMap(({ fault, match }) =>
      selectFrames(match, hook).map((select) =>
        joinParts(select, counterStatement('impair', fault, enters)),
      ),
    ),
    ...state.steered.flatMap(({ match, bit }) =>
      selectFrames(match, hook).map((select) =>
        joinParts(select, `meta mark set meta mark | ${1 << bit}`),
      ),
    ),
    ...(hook === 'egress' && state.steered.length > 0 ? [CHOOSE_BAND] : []),
  ];
}

/** The wire has taken from them what the bridge had given them; the queue of the link knows it (queue/tree.ts). */
const PRIORITIZE_BPDUS = `ether daddr 01:80:c2:00:00:00 meta priority set 0:${TC_PRIO_CONTROL}`;
const CHOOSE_BAND = `meta priority set meta mark & ${BAND_MASK} map @bands`;

/**
 * How a frame is lost. A plain drop where a node sends is told to the sender, and TCP takes it for a full queue of its
 * own; what is handed on to an interface that there never is (the highest index) is sent, and gone.
 */
const DROP: Readonly<Record<RuleLocation['hook'], string>> = {
  ingress: 'drop',
  egress: 'fwd to 2147483647',
};

/** The mark bit of "at least one fault wants a copy". */
const DUPLICATE_BIT = '0x40000000';
/** The mark of a copy that leaves a node: it comes by the same hook again. */
export const DUPLICATED_MARK = '0xca05ca05';

function duplicateRules(state: DirectionState, devices: WireDevices): readonly string[] {
  if (state.duplicates.length === 0) return [];
  const { enters, leaves, location } = devices;
  const verdict = `meta mark set meta mark | ${DUPLICATE_BIT}`;
  const copied = location.hook === 'egress' ? ` meta mark set ${DUPLICATED_MARK}` : '';
  return [
    ...state.duplicates.flatMap((rule) =>
      ratioRules(rule, 'duplicate', enters, verdict, location.hook),
    ),
    `meta mark & ${DUPLICATE_BIT} == ${DUPLICATE_BIT}${copied} dup to ${leaves}`,
  ];
}

/** A copy of each frame for the far end of another wire, where that wire's own rate and queue hold for it. */
function joinRules(
  { joins }: DirectionState,
  { enters }: WireDevices,
  lookUpDevices: WireDevicesLookup,
): readonly string[] {
  return joins.map(({ fault, to }) => {
    const { leaves } = lookUpDevices(to.link, to.direction);
    return `${counterStatement('join', fault, enters)} dup to ${leaves}`;
  });
}

/** `<match> seen, [with probability] hit, verdict` for one fault; numgen is the dice. */
function ratioRules(
  rule: DropRule,
  kind: 'drop' | 'duplicate',
  device: string,
  verdict: string,
  hook: RuleLocation['hook'],
): readonly string[] {
  const seen = counterStatement(kind === 'drop' ? 'seen' : 'dup-seen', rule.fault, device);
  const hit = counterStatement(kind === 'drop' ? 'hit' : 'dup-hit', rule.fault, device);
  const logStatement = rule.answer === undefined ? '' : rejectLogStatement(rule.answer, rule.fault);
  const perMillion = Math.round(rule.ratio * 1e6);
  return selectFrames(rule.match, hook).map((select) => {
    if (perMillion <= 0) return joinParts(select, seen);
    const probability = perMillion >= 1e6 ? '' : `numgen random mod 1000000 < ${perMillion}`;
    return joinParts(select, seen, probability, hit, logStatement, verdict);
  });
}

function joinParts(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join(' ');
}

/** Commands of nft, one a line. */
export function joinCommands(text: readonly string[]): string {
  return text.map((line) => `${line}\n`).join('');
}
