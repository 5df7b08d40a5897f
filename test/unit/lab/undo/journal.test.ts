import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createJournalFile, openJournal } from '../../../../src/lab/undo/journal-file.ts';
import type { UndoAction } from '../../../../src/lab/undo/undo-action.ts';
import { UndoJournal, type JournalEntry, type UndoStep } from '../../../../src/lab/undo/journal.ts';

/** A journal that records its entries and the effects of its steps in one list. */
class RecordingJournal {
  readonly lines: string[] = [];
  readonly journal: UndoJournal;

  /** Replaces the undo of a step, by name. */
  readonly undoOverrides: Map<string, () => Promise<string>> = new Map();

  /** @param stepBudgetMs short if a test waits for the timeout, long if the timeout must not occur */
  constructor(stepBudgetMs: number) {
    const write = ({ id, state }: JournalEntry): void => {
      this.lines.push(`${String(id)} ${state}`);
    };
    this.journal = new UndoJournal(
      { write, close: () => undefined },
      (action) => {
        if (action.do === 'start-service') return this.#execute(action.service);
        return action.do === 'remove-control-group' ? this.#execute(action.name) : Promise.resolve('');
      },
      stepBudgetMs,
    );
  }

  #execute(name: string): Promise<string> {
    const override = this.undoOverrides.get(name);
    if (override !== undefined) return override();
    this.lines.push(`undo ${name}`);
    return Promise.resolve(`${name} is restored`);
  }

  step(name: string, overrides: Partial<UndoStep> = {}): UndoStep {
    return {
      about: `undo ${name}`,
      apply: () => {
        this.lines.push(`do ${name}`);
      },
      undo: { do: 'remove-control-group', name },
      ...overrides,
    };
  }
}

const neverAborted = new AbortController().signal;
const fail = (message: string) => (): never => {
  throw new Error(message);
};

describe('undo journal', () => {
  let recorder: RecordingJournal;
  beforeEach(() => {
    recorder = new RecordingJournal(50);
  });

  it('journals a step before applying it, and undoes in reverse order', async () => {
    const scope = recorder.journal.scope('cut', neverAborted);
    await scope.step(recorder.step('a'));
    await scope.step(recorder.step('b'));
    const { messages, failures } = await recorder.journal.undo('cut');
    assert.deepEqual(recorder.lines, [
      ...['1 planned', 'do a', '1 done', '2 planned', 'do b', '2 done'],
      ...['2 undoing', 'undo b', '2 undone', '1 undoing', 'undo a', '1 undone'],
    ]);
    assert.deepEqual(messages, ['b is restored', 'a is restored']);
    assert.deepEqual(failures, []);
  });

  it('undoes a step only once', async () => {
    await recorder.journal.scope('cut', neverAborted).step(recorder.step('a'));
    await Promise.all([recorder.journal.undo('cut'), recorder.journal.undoAll()]);
    await recorder.journal.undo('cut');
    assert.equal(recorder.lines.filter((line) => line === 'undo a').length, 1);
  });

  it('waits for a change in progress before undoing it', async () => {
    recorder = new RecordingJournal(600_000);
    const scope = recorder.journal.scope('cut', neverAborted);
    let finish = (): void => undefined;
    const applying = scope.step(
      recorder.step('a', {
        apply: () =>
          new Promise<void>((resolve) => {
            finish = () => {
              recorder.lines.push('applied a');
              resolve();
            };
          }),
      }),
    );
    const undoing = recorder.journal.undoAll();
    setImmediate(finish);
    await Promise.all([applying, undoing]);
    assert.deepEqual(recorder.lines.indexOf('undo a') > recorder.lines.indexOf('applied a'), true);
  });

  it('undoes a change that never finishes', async () => {
    const scope = recorder.journal.scope('cut', neverAborted);
    void scope.step(recorder.step('b', { apply: () => new Promise<void>(() => undefined) }));
    assert.deepEqual((await recorder.journal.undoAll()).messages, ['b is restored']);
  });

  it('continues after a failure, and retries it at the end', async () => {
    const scope = recorder.journal.scope('cut', neverAborted);
    await scope.step(recorder.step('a'));
    recorder.undoOverrides.set('b', () => Promise.reject(new Error('cannot undo')));
    await scope.step(recorder.step('b'));
    const first = await recorder.journal.undo('cut');
    assert.deepEqual(first.failures, ['undo b: cannot undo']);
    assert.deepEqual(first.messages, ['a is restored']);
    assert.deepEqual((await recorder.journal.undoAll()).failures, ['undo b: cannot undo']);
  });

  it('names a step once if its error already starts with the name', async () => {
    recorder.undoOverrides.set('b', () => Promise.reject(new Error('r1: false: exit code 1')));
    await recorder.journal.scope('cut', neverAborted).step(recorder.step('b', { about: 'r1: false' }));
    assert.deepEqual((await recorder.journal.undo('cut')).failures, ['r1: false: exit code 1']);
  });

  it('abandons a step that times out, and undoes the others', async () => {
    const scope = recorder.journal.scope('cut', neverAborted);
    await scope.step(recorder.step('a'));
    recorder.undoOverrides.set('b', () => new Promise(() => undefined));
    await scope.step(recorder.step('b'));
    const { messages, failures } = await recorder.journal.undoAll();
    assert.deepEqual(failures, ['undo b: the undo timed out after 0.05 s']);
    assert.deepEqual(messages, ['a is restored']);
  });

  it('distinguishes restart failures from undo failures', async () => {
    const scope = recorder.journal.scope('cut', neverAborted);
    const startService = (service: string): UndoAction => ({ do: 'start-service', node: 'r1', service });
    await scope.step(recorder.step('a', { undo: startService('a') }));
    await scope.step(recorder.step('b', { undo: startService('b') }));
    recorder.undoOverrides.set('a', () => Promise.reject(new Error('exit code 1')));
    recorder.undoOverrides.set('b', () => new Promise(() => undefined));
    const { failures, notRecovered, notReady } = await recorder.journal.undo('cut');
    assert.deepEqual(failures, []);
    assert.deepEqual(notRecovered, ['undo a: exit code 1']);
    assert.deepEqual(notReady, ['undo b: the undo timed out after 0.05 s']);
  });

  it('undoes a change that failed halfway', async () => {
    const scope = recorder.journal.scope('cut', neverAborted);
    await assert.rejects(scope.step(recorder.step('a', { apply: fail('refused') })), /refused/);
    await recorder.journal.undo('cut');
    assert.deepEqual(recorder.lines, ['1 planned', '1 act-failed', '1 undoing', 'undo a', '1 undone']);
  });

  it('applies and journals nothing after an abort', async () => {
    const abort = new AbortController();
    const scope = recorder.journal.scope('cut', abort.signal);
    await scope.step(recorder.step('a'));
    abort.abort(new Error('aborted'));
    await assert.rejects(scope.step(recorder.step('b')), /aborted/);
    assert.deepEqual(recorder.lines, ['1 planned', 'do a', '1 done']);
    assert.deepEqual((await recorder.journal.undo('cut')).messages, ['a is restored']);
  });

  it('releases resources before the undo, and builds the message after it', async () => {
    await recorder.journal.scope('cut', neverAborted).step(
      recorder.step('a', {
        release: () => {
          recorder.lines.push('release');
        },
        describeUndo: () => `described after ${recorder.lines.at(-1) ?? ''}`,
      }),
    );
    const { messages } = await recorder.journal.undo('cut');
    assert.deepEqual(messages, ['described after undo a']);
    assert.deepEqual(recorder.lines.slice(-4), ['1 undoing', 'release', 'undo a', '1 undone']);
  });

  it('undoes each owner separately', async () => {
    await recorder.journal.scope('cut', neverAborted).step(recorder.step('a'));
    await recorder.journal.scope('kill', neverAborted).step(recorder.step('b'));
    assert.deepEqual((await recorder.journal.undo('cut')).messages, ['a is restored']);
    assert.deepEqual((await recorder.journal.undoAll()).messages, ['b is restored']);
  });

  it('undoes owners concurrently, and waits for all of them at the end', async () => {
    await recorder.journal.scope('slow', neverAborted).step(recorder.step('a'));
    await recorder.journal.scope('quick', neverAborted).step(recorder.step('b'));
    let finish: ((message: string) => void) | undefined;
    recorder.undoOverrides.set('a', () => new Promise((resolve) => (finish = resolve)));
    const slow = recorder.journal.undo('slow');
    await recorder.journal.undo('quick');
    const all = recorder.journal.undoAll();
    assert.deepEqual(recorder.lines.slice(-3), ['2 undoing', 'undo b', '2 undone']);
    finish?.('a is restored');
    assert.deepEqual((await slow).messages, ['a is restored']);
    assert.deepEqual((await all).messages, []);
  });

  it('writes one JSON object per line', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'undo-'));
    try {
      const path = join(directory, 'undo.ndjson');
      const journal = new UndoJournal(createJournalFile(path), () => Promise.resolve(''));
      await journal.scope('cut', neverAborted).step({
        about: 'bring eth1 up',
        undo: { do: 'nothing' },
        apply: () => {
          const planned = JSON.parse(readFileSync(path, 'utf8')) as JournalEntry;
          assert.deepEqual(planned, {
            id: 1,
            owner: 'cut',
            state: 'planned',
            about: 'bring eth1 up',
            undo: { do: 'nothing' },
          });
        },
      });
      assert.throws(() => openJournal(path), /is locked by another process/);
      journal.close();
      assert.equal(readFileSync(path, 'utf8').trimEnd().split('\n').length, 2);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
