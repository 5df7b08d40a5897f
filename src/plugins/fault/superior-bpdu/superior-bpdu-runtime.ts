import type { StartReactionCheck } from '../reaction.ts';
import type { ConfigBpdu } from '../wire/frames/bpdu.ts';
import { NO_STP_SWITCH, MAX_REPORT_DELAY_NS, SwitchTracker } from '../wire/switch-tracker-runtime.ts';

const REACTION_TIME_NS = 0.2e9;
/**
 * A bridge counts as silent after this many hello intervals without a BPDU. The hello interval is taken from the
 * bridge's last BPDU.
 */
const SILENT_INTERVALS = 1.5;

/**
 * Verifies the `superior-bpdu` fault: the switch must accept the rogue bridge as root. The receiving port then becomes
 * the root port, so the switch stops sending BPDUs on it.
 */
export const verifySuperiorBpdu: StartReactionCheck<ConfigBpdu> = ({ priority, mac }, direction, getListener) => {
  const switches = getListener(SwitchTracker);
  const rogueRootId = `${priority.toString(16).padStart(4, '0')}.${mac.replaceAll(':', '')}`;
  return ({ fromNs, toNs }) => {
    if (switches.hasNoSpanningTree(rogueRootId)) return NO_STP_SWITCH;
    const bridge = switches.findReceivingBridge(direction);
    if (bridge === undefined || bridge.lastBpdu.rootId === rogueRootId) return null;
    const silenceNs = SILENT_INTERVALS * bridge.lastBpdu.helloTimeMs * 1e6;
    const isLongEnough = toNs - fromNs > REACTION_TIME_NS + MAX_REPORT_DELAY_NS + silenceNs;
    if (bridge.lastSentNs <= fromNs - silenceNs || !isLongEnough) return null;
    return { seen: 1, hit: bridge.lastSentNs < toNs - MAX_REPORT_DELAY_NS - silenceNs ? 1 : 0 };
  };
};
