import { closeSync, constants, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';
import { tryLock } from '../../base/linux/fs/file-lock.ts';
import { openOwnedFile } from '../../base/linux/fs/ownership.ts';
import { ownDescriptor } from '../../base/linux/fs/with-file.ts';
import type { JournalEntry, JournalFile } from './journal.ts';

/**
 * Creates an undo journal file. Each entry is synced to disk before `write` returns.
 * The file is locked with flock(2) while it is open, so no other process can write or replay it. The kernel releases
 * the lock if the process dies. Only the owner can read the file, because an undo action may contain the content of a
 * node's file.
 * @throws if another process holds the lock
 */
export function createJournalFile(path: string): JournalFile {
  // Truncate only after taking the lock.
  const fd = openSync(path, 'a', 0o600);
  lockJournal(fd, path);
  ftruncateSync(fd);
  return createWriter(fd);
}

/**
 * Opens an existing journal for appending, and returns its content.
 * @throws if another process has it open, or another user has written it
 */
export function openJournal(path: string): { readonly file: JournalFile; readonly text: string } {
  const fd = openOwnedFile(path, constants.O_RDWR | constants.O_APPEND);
  lockJournal(fd, path);
  const text = readFileSync(fd, 'utf8');
  // Terminate a truncated last line, so that it does not corrupt the next entry.
  if (/[^\n]$/u.test(text)) writeSync(fd, '\n');
  return { file: createWriter(fd), text };
}

/**
 * Reads a journal without taking the lock.
 * @throws if another user has written it
 */
export function readJournal(path: string): string {
  using file = ownDescriptor(openOwnedFile(path, constants.O_RDONLY));
  return readFileSync(file.fd, 'utf8');
}

function lockJournal(fd: number, path: string): void {
  const lock = tryLock(fd);
  if (lock === 'acquired') return;
  closeSync(fd);
  if (lock !== 'busy') throw new Error(`flock ${path}: ${lock}`);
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

/** Another process is writing or replaying the journal. */
export class JournalBusyError extends Error {}
