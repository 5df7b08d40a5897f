import { ChaosError } from '../../base/errors/chaos-error.ts';
import { createProcessIo } from '../io.ts';
import { printError } from '../print-error.ts';
import { runLabInForeground } from './hold-in-foreground.ts';

/** The background process of `chaos lab up -d`. Its only argument is the directory of the lab to keep running. */
async function main(): Promise<number> {
  const directory = process.argv[2];
  if (directory === undefined) throw new ChaosError('usage', 'background-main: no directory');
  return runLabInForeground(directory, createProcessIo(), () => process.send?.('ready'));
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => process.exit(printError(error, createProcessIo())),
);
