import { openPacketSender } from '../../../base/linux/packet/packet-sender.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import type { Direction } from '../../../model/desired-state/desired-effect.ts';
import { getDeviceKey, getQdiscEnd, isDirectWire, type Wire } from '../links/wire.ts';
import { DUPLICATED_MARK } from '../rules/nft-commands.ts';

/** Sending on this descriptor fails. */
const NO_SOCKET = -1;

/** The sockets that add frames to link directions. The frames pass the direction's qdiscs, but not its rules. */
export class WireSockets {
  readonly #byDevice = new Map<string, number>();

  get(wire: Wire, direction: Direction): number {
    const end = getQdiscEnd(wire, direction);
    if (isDirectWire(wire) && !end.isBuilt) return NO_SOCKET;
    // On a direct wire, the frames leave from the sending node. Their mark lets them bypass the rules there.
    return this.#byDevice.getOrInsertComputed(getDeviceKey(end), () =>
      isDirectWire(wire)
        ? inNetns(end.spec.netnsFd, () => openPacketSender(end.deviceIfindex, Number(DUPLICATED_MARK)))
        : openPacketSender(end.deviceIfindex),
    );
  }

  close(): void {
    for (const fd of this.#byDevice.values()) libc.close(fd);
  }
}
