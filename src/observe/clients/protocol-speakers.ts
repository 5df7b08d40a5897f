import type { FrrDialect, ProtocolSpeaker } from './frr-dialect.ts';

/**
 * Finds a program that speaks the protocol of an FRR daemon.
 *
 * @param sockets the paths of a node's listening sockets
 * @returns its name and socket, for a notice
 */
export function findProtocolSpeaker(
  sockets: readonly string[],
  dialect: FrrDialect,
): string | undefined {
  const { daemon, otherSpeakers = [] } = dialect;
  // an OSPF instance has its number in the name of its socket
  const frrSpeaker: ProtocolSpeaker = {
    socket: new RegExp(`/${daemon}(?:-\\d+)?\\.vty$`),
    name: daemon,
  };
  for (const { socket, name } of [frrSpeaker, ...otherSpeakers]) {
    const path = sockets.find((each) => socket.test(each));
    if (path !== undefined) return `${name} (${path})`;
  }
  return undefined;
}

/** Explains why a node whose daemon has never answered may have neighbours all the same. */
export function describeUnobservedSpeaker(
  sockets: readonly string[],
  dialect: FrrDialect,
): string | undefined {
  const speaker = findProtocolSpeaker(sockets, dialect);
  return speaker && `runs ${speaker}, but only /run/frr/${dialect.daemon}.vty is observed`;
}
