import {
  closeSync,
  constants,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  writeSync,
} from 'node:fs';
import { tryLock } from '../linux/fs/file-lock.ts';
import { openOwnedFile } from '../linux/fs/ownership.ts';
import type { JournalEntry, JournalFile } from './journal.ts';

/**
 * A journal on the disk, durable before `write` returns. It is locked as long as it is open, and the kernel lets go of
 * that with the last file descriptor: whoever gets the lock knows that nobody else writes or undoes. For nobody else's
 * eyes: what undoes an act may be the content of a file.
 * @throws when somebody else has it open
 */
export function createJournalFile(path: string): JournalFile {
  // not emptied before it is ours
  const fd = openSync(path, 'a', 0o600);
  lockJournal(fd, path);
  ftruncateSync(fd);
  return createWriter(fd);
}

/** One that is there, with what it says, to go on with it. @throws when somebody else has it open, or has written it */
export function openJournal(path: string): { readonly file: JournalFile; readonly text: string } {
  const fd = openOwnedFile(path, constants.O_RDWR | constants.O_APPEND);
  lockJournal(fd, path);
  const text = readFileSync(fd, 'utf8');
  // a truncated line stays a line of its own
  if (/[^\n]$/u.test(text)) writeSync(fd, '\n');
  return { file: createWriter(fd), text };
}

/** What it says now, whoever has it open. @throws when somebody else has written it */
export function readJournal(path: string): string {
  const fd = openOwnedFile(path, constants.O_RDONLY);
  try {
    return readFileSync(fd, 'utf8');
  } finally {
    closeSync(fd);
  }
}

function lockJournal(fd: number, path: string): void {
  const lock = tryLock(fd);
  if (lock === 'ours') return;
  closeSync(fd);
  if (lock !== 'taken') throw new Error(`flock ${path}: ${lock}`);
  throw new JournalBusyError(`${path} is locked by another process`);
}

function createWriter(fd: number): JournalFile {
  return {
    write(entry: JournalEntry) {
      writeSync(fd, `${JSON.stringify(entry)}\n`);
      fsyncSync(fd);
    },
    close() {
      closeSync(fd);
    },
  };
}

/** Somebody else writes it, or undoes from it. */
export class JournalBusyError extends Error {}
