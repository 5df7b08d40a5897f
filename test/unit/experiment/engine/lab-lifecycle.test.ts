import assert from 'node:assert/strict';
import type { StartedLab } from '../../../../src/lab/drivers/lab.ts';
import { tearDownLab, createLabJournal } from '../../../../src/experiment/engine/lab-lifecycle.ts';
import type { EngineMessage } from '../../../../src/model/events/engine-message.ts';
import type { RunnerChannel } from '../../../../src/experiment/engine/runner-channel.ts';
import { UndoJournal } from '../../../../src/lab/undo/journal.ts';
import type { LinkNamespace } from '../../../../src/lab/wire/link-namespace.ts';

describe('tearDownLab', () => {
  it("undoes the lab's journal even if the lab and the link namespace fail to stop", async () => {
    const undone: string[] = [];
    const journal = new UndoJournal({ write: () => undefined, close: () => undefined }, (action) => {
      undone.push(action.do);
      return Promise.resolve('');
    });
    await createLabJournal(journal, new AbortController().signal)('its containers', {
      do: 'nothing',
    });
    const messages: EngineMessage[] = [];
    const runner = {
      send: (message: EngineMessage) => messages.push(message),
    } as unknown as RunnerChannel;
    const lab = { stop: () => Promise.reject(new Error('no daemon')) } as unknown as StartedLab;
    const linkNamespace = {
      close: () => Promise.reject(new Error('no thread')),
    } as unknown as LinkNamespace;
    await tearDownLab({ linkNamespace, journal }, lab, runner);
    assert.deepEqual(undone, ['nothing']);
    assert.deepEqual(
      messages.map((message) => message.type === 'progress' && message.text),
      ['the lab did not shut down cleanly: no daemon', 'the link namespace did not shut down cleanly: no thread'],
    );
  });
});
