/** Creates a request of the ledger `orders`. It begins at the given second and is acknowledged 100 ms later. */
function request(client: string, startS: number, operation: object, revision?: number) {
  const since = Math.round(startS * 1e9);
  return {
    type: 'store-request',
    ledger: 'orders',
    client,
    member: 'db',
    told: 'acked',
    since,
    t: since + 1e8,
    ...operation,
    ...(revision !== undefined && { revision }),
  };
}

export function append(record: number, startS: number) {
  return request('writer', startS, { does: 'append', record });
}

/** Returns a write of the register r0. `revision` is the revision that the database reported. */
export function write(value: string, startS: number, revision?: number) {
  return request('writer', startS, { does: 'write', register: 'r0', value }, revision);
}

/** Returns a read of the register r0 that returned this value. Null means that the register was empty. */
export function read(value: string | null, startS: number, revision?: number) {
  return request('reader', startS, { does: 'read', register: 'r0', value }, revision);
}

/** Returns a copy of a request that got no response. `told` is the outcome that the client saw. */
export function timedOut({ revision: _, ...rest }) {
  return { ...rest, told: 'unknown', problem: 'timeout' };
}

export function toLedgerLog(requests) {
  return { ledger: 'orders', requests, contents: [], closedNs: 100e9 };
}
