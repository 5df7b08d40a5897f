import { createServer, type Server } from 'node:net';

/** Creates the toy database that the adapter in docs/contributing/writing-a-database-client.md connects to. */
export function createToyDatabase(): {
  server: Server;
  setReadOnly: (isReadOnly: boolean) => void;
} {
  const records = new Map<string, string[]>();
  const registers = new Map<string, string>();
  let isReadOnly = false;
  const answer = ([verb, ledger = '', first = '', second = '']: readonly string[]): string => {
    const ledgerRecords = records.get(ledger) ?? [];
    if (verb === 'all') return ['ok', ...ledgerRecords].join(' ');
    if (verb === 'get') return `ok ${registers.get(`${ledger}/${first}`) ?? ''}`.trimEnd();
    if (isReadOnly) return 'no: read-only';
    if (verb === 'append') records.set(ledger, [...ledgerRecords, `${first}/${second}`]);
    else if (verb === 'set') registers.set(`${ledger}/${first}`, second);
    else if (verb === 'forget') {
      records.delete(ledger);
      for (const key of registers.keys()) if (key.startsWith(`${ledger}/`)) registers.delete(key);
    } else return 'no: unknown command';
    return 'ok';
  };
  const server = createServer((socket) => {
    let partialLine = '';
    socket.on('error', () => undefined);
    socket.on('data', (data) => {
      const lines = (partialLine + data.toString()).split('\n');
      partialLine = lines.pop() ?? '';
      for (const line of lines) socket.write(`${answer(line.split(' '))}\n`);
    });
  });
  return {
    server,
    setReadOnly: (value) => {
      isReadOnly = value;
    },
  };
}
