// Injects one fault into an existing router, prints a line, and waits to be killed.
//
// Arguments: the directory of the compiled modules, the journal path, the PID of the router's init process, and JSON
// with the fault and the router's daemons.
import { wrapExistingRouter } from './existing-router.mjs';
import { IGNORED_CALLBACKS } from './ignored-callbacks.mjs';

const [, , dist, path, pid, json] = process.argv;
const { fault, services } = JSON.parse(json);
const { startNodeFault } = await import(`${dist}/plugins/fault/start-node-fault-runtime.js`);
const { lab, openJournal } = await wrapExistingRouter(dist, Number(pid), services);
const { signal } = new AbortController();
const undo = openJournal(path).scope('x', signal);
await startNodeFault({ ...IGNORED_CALLBACKS, fault, lab, undo, signal, now: () => performance.now() * 1e6 });
console.log('injected');
setInterval(() => undefined, 1000);
