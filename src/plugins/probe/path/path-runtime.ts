import { TRAILER } from '../../../lab/wire/link-namespace.ts';
import { toSignalTimeNs } from '../packets/flow-runtime.ts';
import { startPacketProbe } from '../packets/packets-runtime.ts';
import type { StartProbe } from '../probe.ts';
import { openUdpStream } from '../udp/udp-runtime.ts';
import { PathTracker } from './path-tracker.ts';
import { toUdpParams, getReceivers, type PathParams } from './path.ts';

/** The offset of the TTL or hop limit in the IP header. */
const TTL_OFFSET = { ipv4: 8, ipv6: 7 } as const;

/** Starts a `path` probe: a UDP flow whose packets are traced across the links. */
export const startPath: StartProbe<PathParams> = (params, ok, context) => {
  const { id, lab, set } = context;
  const receivers = getReceivers(params);
  const flow = toUdpParams(receivers[0]!, params);
  const stream = openUdpStream({ ...flow, to: [...receivers] }, context);
  const sequenceOffset = stream.packet.length - TRAILER.sequence;
  const tracker = new PathTracker(id, params, lab.topology, (path, value, knownNs, sentNs = knownNs) =>
    set(path, value, knownNs, toSignalTimeNs(sentNs)),
  );
  const packetWatch = startPacketProbe(flow, ok, context, {
    ...stream,
    sendOffset: sequenceOffset,
    receiveOffset: sequenceOffset,
    onPackets: (report) => tracker.add(report),
    trace: { ttlFromEnd: flow.size - TTL_OFFSET[stream.family] },
  });
  return {
    ...packetWatch,
    onReport(report) {
      if (report.type === 'link') tracker.addLinkEvent(report);
      else if (report.type === 'boundary') tracker.addObstacles(report.obstacles, report.fromNs);
      packetWatch.onReport?.(report);
    },
  };
};
