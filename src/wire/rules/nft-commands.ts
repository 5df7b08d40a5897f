import { rejectLogStatement } from './reject-log.ts';
import { counterStatement, getNearLimitFilter, sizeLimitedRules } from './fault-counters.ts';
import { TC_PRIO_CONTROL } from '../../linux/rtnetlink/qdisc.ts';
import type { DirectionState, DropRule } from '../../desired-state/direction-state.ts';
import { LINK_NAMESPACE_RULES, type RuleLocation } from './rule-location.ts';
import { GARP_PRELUDE, GARP_SET, needsGarpPrelude, buildFrameMatches } from './selector.ts';
import { BAND_MASK, BANDS_MAJOR, markToBand, type LinkDirectionState } from '../../desired-state/steering.ts';
import type { Direction, FrameClass } from '../../desired-state/desired-effect.ts';

/** The device names that the nftables rules of one link direction use. */
export interface WireDevices {
  /** The device on which the frames enter the link, such as 'w1a'. Its name is part of chain and counter names. */
  readonly ingressDevice: string;
  /**
   * The device that receives duplicates, as a quoted name ('"w1b"') or an index. An index is needed in nodes, because
   * nft resolves names in the namespace where it runs.
   */
  readonly egressDevice: string;
  readonly location: RuleLocation;
}

export type WireDevicesLookup = (link: string, direction: Direction) => WireDevices;

/**
 * A wire's forwarding chain is `<device>`. Its fault chains are `f_<device>` (drops and marks) and `d_<device>`
 * (duplicates).
 */
const WIRE_TABLE = 'netdev wire';
const FAULTS_TABLE = `netdev ${LINK_NAMESPACE_RULES.table}`;

/**
 * Returns the permanent rules of the link namespace. Each device has a forwarding chain (priority 100) and initially
 * empty fault chains (priority 0). The first part is shared, and each further part is for one wire. The commands are
 * idempotent, so wires can be added later.
 * The order per device is drops, marks, band selection, duplicates, copies for joined ports, and redirection. A copy
 * made before the drops would escape them.
 */
export function baseRuleset(wires: readonly { readonly name: string }[]): readonly string[] {
  return [
    joinCommands([`add table ${WIRE_TABLE}`, `add table ${FAULTS_TABLE}`, ...bandMapCommands(FAULTS_TABLE)]),
    ...wires.map(({ name }) =>
      joinCommands([...deviceChains(`${name}a`, `${name}b`), ...deviceChains(`${name}b`, `${name}a`)]),
    ),
  ];
}

/** Returns the commands that create the map from marks to bands. */
export function bandMapCommands(table: string): readonly string[] {
  const bands = Array.from({ length: BAND_MASK }, (_, i) => i + 1).map(
    (mark) => `${mark} : ${BANDS_MAJOR.toString(16)}:${markToBand(mark).toString(16)}`,
  );
  return [
    `add map ${table} bands { type mark : classid ; }`,
    // A class ID must be followed by a space in nft 1.0.6.
    `add element ${table} bands { ${bands.join(' , ')} }`,
  ];
}

function deviceChains(ingressDevice: string, egressDevice: string): readonly string[] {
  const hook = `type filter hook ingress device "${ingressDevice}"`;
  return [
    `add chain ${WIRE_TABLE} ${ingressDevice} { ${hook} priority 100 ; }`,
    `flush chain ${WIRE_TABLE} ${ingressDevice}`,
    `add rule ${WIRE_TABLE} ${ingressDevice} fwd to "${egressDevice}"`,
    `add counter ${FAULTS_TABLE} seen_${ingressDevice}`,
    `add chain ${FAULTS_TABLE} f_${ingressDevice}`,
    `add chain ${FAULTS_TABLE} d_${ingressDevice}`,
    `add chain ${FAULTS_TABLE} ${ingressDevice} { ${hook} priority 0 ; }`,
    `flush chain ${FAULTS_TABLE} ${ingressDevice}`,
    `add rule ${FAULTS_TABLE} ${ingressDevice} counter name "seen_${ingressDevice}"`,
    `add rule ${FAULTS_TABLE} ${ingressDevice} jump f_${ingressDevice}`,
    `add rule ${FAULTS_TABLE} ${ingressDevice} ${PRIORITIZE_BPDUS}`,
    `add rule ${FAULTS_TABLE} ${ingressDevice} ${SELECT_BAND_STATEMENT}`,
    `add rule ${FAULTS_TABLE} ${ingressDevice} jump d_${ingressDevice}`,
  ];
}

/** The rules that a fault hook jumps to in one state of its direction. */
export interface HookRules {
  /** The name of the hook chain, which is empty when no fault is active. */
  readonly hook: string;
  readonly rules: readonly string[];
}

/** Returns the rules for both hooks of a direction in this state. */
export function hookRules(state: LinkDirectionState, lookUpDevices: WireDevicesLookup): readonly HookRules[] {
  const devices = lookUpDevices(state.link, state.direction);
  return [
    { hook: `f_${devices.ingressDevice}`, rules: dropAndMarkRules(state, devices) },
    {
      hook: `d_${devices.ingressDevice}`,
      rules: [
        ...duplicateRules(state, devices),
        ...buildMirrorRules(state, devices, lookUpDevices),
        ...buildRedirectRules(state, devices, lookUpDevices),
      ],
    },
  ];
}

/**
 * Returns the commands that create a chain, without any jump to it. Counters are never deleted or reset, so they
 * accumulate over all cycles of a flap.
 */
export function addChainCommands(
  table: string,
  chain: string,
  rules: readonly string[],
  counters: readonly string[],
): string {
  const hasGarp = rules.some((rule) => rule.includes('@garp'));
  return joinCommands([
    // Create the set only when needed, because the kernel scans all its buckets every second.
    ...(hasGarp ? [`add set netdev ${table} ${GARP_SET}`] : []),
    ...counters.map((name) => `add counter netdev ${table} ${name}`),
    `add chain netdev ${table} ${chain}`,
    ...rules.map((rule) => `add rule netdev ${table} ${chain} ${rule}`),
  ]);
}

export function deleteChainCommand(table: string, chain: string): string {
  return joinCommands([`delete chain netdev ${table} ${chain}`]);
}

/**
 * Compares the rules of two states by object identity. This is fast, but may return false for equal rules. It relies on
 * `composeStates` returning the same objects for equal input.
 */
export function hasSameRules(a: LinkDirectionState, b: LinkDirectionState): boolean {
  return (
    a.cut === b.cut &&
    a.drops === b.drops &&
    a.duplicates === b.duplicates &&
    a.mirrorRules === b.mirrorRules &&
    a.redirects === b.redirects &&
    a.impairRules === b.impairRules &&
    a.markedClasses.length === b.markedClasses.length &&
    a.markedClasses.every(({ key, bit }, i) => b.markedClasses[i]?.key === key && b.markedClasses[i].bit === bit)
  );
}

function dropAndMarkRules(state: LinkDirectionState, { ingressDevice, location }: WireDevices): readonly string[] {
  const { hook } = location;
  const matches = [...state.drops, ...state.duplicates, ...state.markedClasses].map(({ match }) => match);
  const hasGarp = matches.some(needsGarpPrelude);
  const drop = DROP_STATEMENT[hook];
  const isMarked = hasGarp || state.duplicates.length > 0 || state.markedClasses.length > 0;
  const rulesFor = (match: FrameClass, statement: string): readonly string[] =>
    buildFrameMatches(match, hook).map((matchExpression) => joinParts(matchExpression, statement));
  return [
    // Clear any packet mark that the node has set, so that it is not mistaken for a mark of chaos. The node no longer
    // needs it here.
    ...(hook === 'egress' && isMarked ? ['meta mark set 0'] : []),
    ...(hasGarp ? GARP_PRELUDE : []),
    ...state.cut.map((fault) => counterStatement('cut', fault, ingressDevice)),
    ...(state.cut.length > 0 ? [drop] : []),
    ...state.drops.flatMap((rule) => ratioRules(rule, 'drop', ingressDevice, drop, hook)),
    // These counters show that large frames got through, so they must come after all drops.
    ...sizeLimitedRules(state).flatMap(({ fault, match }) =>
      rulesFor(getNearLimitFilter(match) ?? match, counterStatement('near-limit', fault, ingressDevice)),
    ),
    ...state.impairRules.flatMap(({ fault, match }) =>
      rulesFor(match, counterStatement('impair-matched', fault, ingressDevice)),
    ),
    ...state.markedClasses.flatMap(({ match, bit }) => rulesFor(match, `meta mark set meta mark | ${1 << bit}`)),
    ...(hook === 'egress' && state.markedClasses.length > 0 ? [SELECT_BAND_STATEMENT] : []),
  ];
}

/**
 * Restores the priority that the bridge gave its BPDUs, which is lost on the wire. The link's qdisc tree sends them
 * first.
 */
const PRIORITIZE_BPDUS = `ether daddr 01:80:c2:00:00:00 meta priority set 0:${TC_PRIO_CONTROL}`;
const SELECT_BAND_STATEMENT = `meta priority set meta mark & ${BAND_MASK} map @bands`;

/**
 * The statement that drops a frame. On egress, a plain drop is reported to the sender, and TCP treats it as a full
 * local queue. Forwarding to a nonexistent interface (the highest index) looks like a successful send.
 */
const DROP_STATEMENT: Readonly<Record<RuleLocation['hook'], string>> = {
  ingress: 'drop',
  egress: 'fwd to 2147483647',
};

/** The mark bit that is set when at least one fault duplicates the frame. */
const DUPLICATE_BIT = '0x40000000';
/** Marks a duplicate that leaves a node, because it passes the same hook again. */
export const DUPLICATED_MARK = '0xca05ca05';

function duplicateRules(state: DirectionState, devices: WireDevices): readonly string[] {
  if (state.duplicates.length === 0) return [];
  const { ingressDevice, egressDevice, location } = devices;
  const verdict = `meta mark set meta mark | ${DUPLICATE_BIT}`;
  const markCopyStatement = location.hook === 'egress' ? ` meta mark set ${DUPLICATED_MARK}` : '';
  return [
    ...state.duplicates.flatMap((rule) => ratioRules(rule, 'duplicate', ingressDevice, verdict, location.hook)),
    `meta mark & ${DUPLICATE_BIT} == ${DUPLICATE_BIT}${markCopyStatement} dup to ${egressDevice}`,
  ];
}

/**
 * Returns the rules that copy each frame to the egress device of another link, where that link's rate and queue apply.
 */
function buildMirrorRules(
  { mirrorRules }: DirectionState,
  { ingressDevice }: WireDevices,
  lookUpDevices: WireDevicesLookup,
): readonly string[] {
  return mirrorRules.map(({ fault, to }) => {
    const { egressDevice } = lookUpDevices(to.link, to.direction);
    return `${counterStatement('mirrored', fault, ingressDevice)} dup to ${egressDevice}`;
  });
}

/** Returns the rule that forwards each frame to the egress device of another link instead of its own. */
function buildRedirectRules(
  { redirects }: DirectionState,
  { ingressDevice }: WireDevices,
  lookUpDevices: WireDevicesLookup,
): readonly string[] {
  return redirects.map(({ fault, to }) => {
    const { egressDevice } = lookUpDevices(to.link, to.direction);
    return `${counterStatement('redirected', fault, ingressDevice)} fwd to ${egressDevice}`;
  });
}

/**
 * Returns one fault's rules for dropping or duplicating a fraction of the frames. Each rule counts the matching frames,
 * selects some at random with numgen, counts those, and applies `verdict`.
 */
function ratioRules(
  rule: DropRule,
  kind: 'drop' | 'duplicate',
  device: string,
  verdict: string,
  hook: RuleLocation['hook'],
): readonly string[] {
  const seen = counterStatement(kind === 'drop' ? 'drop-matched' : 'duplicate-matched', rule.fault, device);
  const hit = counterStatement(kind === 'drop' ? 'dropped' : 'duplicated', rule.fault, device);
  const logStatement = rule.answer === undefined ? '' : rejectLogStatement(rule.answer, rule.fault);
  const perMillion = Math.round(rule.ratio * 1e6);
  return buildFrameMatches(rule.match, hook).map((matchExpression) => {
    if (perMillion <= 0) return joinParts(matchExpression, seen);
    const probability = perMillion >= 1e6 ? '' : `numgen random mod 1000000 < ${perMillion}`;
    return joinParts(matchExpression, seen, probability, hit, logStatement, verdict);
  });
}

function joinParts(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join(' ');
}

/** Joins nft commands, one per line. */
export function joinCommands(text: readonly string[]): string {
  return text.map((line) => `${line}\n`).join('');
}
