import { openSync } from 'node:fs';

/**
 * Wraps an existing router as a one-node lab, given the PID of its init process. `services` lists the name and PID of
 * its daemons, which this process cannot start. Returns the lab and a function that opens a journal for it.
 */
export async function wrapExistingRouter(dist, pid, services = []) {
  const load = (path) => import(`${dist}/${path}.js`);
  const { readProcess } = await load('base/linux/process/processes');
  const { EngineUndoContext } = await load('experiment/engine/engine-undo-context');
  const { ExternalUndoContext } = await load('lab/undo/external-undo-context');
  const { createJournalFile } = await load('lab/undo/journal-file');
  const { UndoJournal } = await load('lab/undo/journal');
  const externalNode = await new ExternalUndoContext().node({ name: 'r1', init: readProcess(pid) });
  if (externalNode.absent) throw new Error('the router is gone');
  const node = {
    name: 'r1',
    topology: { name: 'r1' },
    initPid: externalNode.initPid,
    level: 'pid',
    services,
    power: null,
    netnsFd: openSync(`/proc/${pid}/ns/net`, 'r'),
    inNet: (body) => externalNode.inNet(body),
    exec: (argv, options) => externalNode.exec(argv, { timeoutMs: 30_000, ...options }),
  };
  const undoContext = new EngineUndoContext();
  undoContext.lab = {
    topology: { nodes: [], links: [] },
    node: () => node,
    stop: () => Promise.resolve(),
  };
  const openJournal = (path) => new UndoJournal(createJournalFile(path), (action) => undoContext.execute(action));
  return { lab: undoContext.lab, openJournal };
}
