// The program that does an errand on a lab host: it is its input, and what it says is a line of JSON each.
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import type { ErrandNews } from '../remote/calls.ts';
import { sentError } from '../remote/sent-error.ts';
import { commands } from './commands.ts';
import type { Errand } from './errand.ts';
import type { Io } from './io.ts';

function tell(news: ErrandNews): void {
  process.stdout.write(`${JSON.stringify(news)}\n`);
}

const io: Io = {
  out: (text) => tell({ type: 'out', text }),
  err: (text) => tell({ type: 'err', text }),
  outIsTty: false,
  errIsTty: false,
  env: process.env,
  cwd: process.cwd(),
};

async function run(errand: Errand): Promise<number> {
  if (errand.type === 'doctor') return (await import('./examine.ts')).examine(errand, io);
  if (errand.type === 'lab-up') return (await import('./lab/bring-up.ts')).bringUp(errand, io);
  const [outer, inner] = errand.path.split(' ');
  const entry = commands.find(({ name }) => name === outer);
  const leaf =
    entry && 'commands' in entry ? entry.commands.find(({ name }) => name === inner) : entry;
  assert(leaf !== undefined);
  return (await leaf.load()).run(errand.args, io);
}

// a lab is taken down in good order, whether or not anybody listens
process.stdout.on('error', () => undefined);
try {
  tell({ type: 'exit', code: await run((await json(process.stdin)) as Errand) });
} catch (error) {
  tell({ type: 'error', error: sentError(error) });
}
process.stdout.write('', () => process.exit());
