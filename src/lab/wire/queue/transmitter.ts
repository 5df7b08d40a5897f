import { NEUTRAL_NETEM } from '../../../model/desired-state/direction-state.ts';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { redirectEgress } from '../../../base/linux/rtnetlink/ingress-filter.ts';
import { createIfb, setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import { changeQdisc, packetFifo } from '../../../base/linux/rtnetlink/qdisc.ts';
import type { QdiscSupport } from '../link-namespace.ts';
import { withoutIpv6 } from '../links/wire-builder.ts';
import { hasPermanentDelay, type WireEndpoint } from '../links/wire.ts';
import { NETEM_LIMIT_PACKETS } from './netem-options.ts';
import { NetemQdisc } from './netem-qdisc.ts';
import { allFramesNetemLocation, installQdiscTree, queueLocation } from './qdisc-tree.ts';

/** Above the interface indexes of all wires. */
const FIRST_IFB_INDEX = 1 << 24;

/**
 * Gives each frame of a link direction its transmission time. No single qdisc tree can do that. A token bucket sends at
 * once on an idle link. netem fixes a frame's time when it arrives, so a full queue would stay slow after the fault.
 *
 * The direction's tree therefore moves to an ifb device, which releases a frame when the line is free. The frame then
 * returns to the wire's device, where a netem holds it for its size divided by the rate.
 */
export class Transmitter {
  readonly netem: NetemQdisc;
  readonly #endpoint: WireEndpoint;
  readonly #qdiscSupport: QdiscSupport;
  readonly #ifbIndex: number;

  /** Creates the ifb device with a default tree. No frame reaches it yet. */
  constructor(endpoint: WireEndpoint, qdiscSupport: QdiscSupport) {
    const { wire, end } = endpoint;
    this.#endpoint = endpoint;
    this.#qdiscSupport = qdiscSupport;
    this.#ifbIndex = FIRST_IFB_INDEX + 2 * wire.number + Number(end.side === 'b');
    this.netem = new NetemQdisc(() => allFramesNetemLocation(end.deviceIfindex, hasPermanentDelay(wire)), true);
    withoutIpv6(() => {
      end.netns.socket.request([
        createIfb(this.#ifbIndex, `q${end.device}`),
        ...installQdiscTree(endpoint, qdiscSupport, this.#ifbIndex),
      ]);
    });
  }

  /** Sends the frames through the ifb device. `configure` runs when `ifbIndex` is set, before the first frame. */
  connect(configure: () => readonly NetlinkRequest[]): void {
    const { end } = this.#endpoint;
    end.ifbIndex = this.#ifbIndex;
    end.netns.socket.request([
      ...configure(),
      setLinkUp(this.#ifbIndex, end.isAdminUp, `q${end.device}`),
      changeQdisc(queueLocation(end.deviceIfindex, this.#qdiscSupport), packetFifo(NETEM_LIMIT_PACKETS)),
      // nftables cannot do this. ifb flags a frame to skip the next tc action, and without one here, the frame would skip
      // the captures and ingress filters of the receiving node.
      ...redirectEgress(end.deviceIfindex, this.#ifbIndex),
    ]);
  }

  /** A rate of 0 removes the transmission time. */
  setRate(rateBitPerSec: number): NetlinkRequest | undefined {
    return this.netem.change({ ...NEUTRAL_NETEM, rateBitPerSec });
  }
}
