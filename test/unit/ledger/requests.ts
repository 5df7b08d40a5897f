/** Creates a request of the ledger `orders`. It begins at the given second and is acknowledged 100 ms later. */
function request(client: string, second: number, operation: object, revision?: number) {
  const since = Math.round(second * 1e9);
  return {
    ...{ type: 'store-request', ledger: 'orders', client, member: 'db', told: 'acked' },
    ...{ since, t: since + 1e8, ...operation },
    ...(revision !== undefined && { revision }),
  };
}

export function append(record: number, second: number) {
  return request('writer', second, { does: 'append', record });
}

export function write(value: string, second: number, revision?: number) {
  return request('writer', second, { does: 'write', register: 'r0', value }, revision);
}

export function read(value: string | null, second: number, revision?: number) {
  return request('reader', second, { does: 'read', register: 'r0', value }, revision);
}

export function timedOut({ revision: _, ...rest }) {
  return { ...rest, told: 'unknown', problem: 'timeout' };
}

export function toLedgerLog(requests) {
  return { ledger: 'orders', requests, contents: [], closedNs: 100e9 };
}
