import type { FrrDialect, ProtocolSpeaker } from './frr-dialect.ts';

/**
 * Finds a program that runs the protocol of an FRR daemon.
 * @param sockets the paths of a node's listening sockets
 * @returns the program's name and socket, for use in a notice
 */
export function findProtocolSpeaker(
  sockets: readonly string[],
  dialect: FrrDialect,
): string | undefined {
  const { daemon, otherSpeakers = [] } = dialect;
  // The socket name of an OSPF instance contains the instance number.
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

/** Explains why a node may have neighbors although its daemon has never responded. */
export function describeUnobservedSpeaker(
  sockets: readonly string[],
  dialect: FrrDialect,
): string | undefined {
  const speaker = findProtocolSpeaker(sockets, dialect);
  return speaker && `runs ${speaker}, but only /run/frr/${dialect.daemon}.vty is observed`;
}
