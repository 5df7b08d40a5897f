import { openSync } from 'node:fs';

/**
 * A router that others hold, as a lab of one node: found by its first process, `pid`. `services`: daemons of it, name and
 * pid, that nobody here can start. Gives the lab, and a journal on the disk whose steps undo in it.
 */
export async function outsideLab(dist, pid, services = []) {
  const load = (path) => import(`${dist}/${path}.js`);
  const { readProcess } = await load('linux/process/processes');
  const { EngineUndoContext: UndoInEngine } = await load('engine/engine-undo-context');
  const { ExternalUndoContext: FoundNodes } = await load('undo/external-undo-context');
  const { createJournalFile: journalFile } = await load('undo/journal-file');
  const { UndoJournal } = await load('undo/journal');
  const found = await new FoundNodes().node({ name: 'r1', init: readProcess(pid) });
  if (found.absent) throw new Error('the router is gone');
  const node = {
    ...{ name: 'r1', initPid: found.initPid, level: 'pid', services, power: null },
    netnsFd: openSync(`/proc/${pid}/ns/net`, 'r'),
    inNet: (body) => found.inNet(body),
    exec: (argv, options) => found.exec(argv, { timeoutMs: 30_000, ...options }),
  };
  const undoContext = new UndoInEngine();
  undoContext.lab = {
    topology: { nodes: [], links: [] },
    node: () => node,
    stop: () => Promise.resolve(),
  };
  const journal = (path) =>
    new UndoJournal(journalFile(path), (action) => undoContext.execute(action));
  return { lab: undoContext.lab, journal };
}
