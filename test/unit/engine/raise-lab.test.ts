import assert from 'node:assert/strict';
import type { StartedLab } from '../../../src/lab/lab.ts';
import { endLab, journalOfLab } from '../../../src/engine/raise-lab.ts';
import type { EngineMessage } from '../../../src/record/engine-message.ts';
import type { Outer } from '../../../src/engine/outer.ts';
import { UndoJournal } from '../../../src/undo/journal.ts';
import type { Room } from '../../../src/wire/room.ts';

describe('tearDownLab', () => {
  it("undoes the lab's journal even if the lab and the link namespace fail to stop", async () => {
    const undone: string[] = [];
    const journal = new UndoJournal({ write: () => undefined, close: () => undefined }, (act) => {
      undone.push(act.do);
      return Promise.resolve('');
    });
    await journalOfLab(journal, new AbortController().signal)('its containers', { do: 'nothing' });
    const said: EngineMessage[] = [];
    const outer = { tell: (message: EngineMessage) => said.push(message) } as unknown as Outer;
    const lab = { stop: () => Promise.reject(new Error('no daemon')) } as unknown as StartedLab;
    const room = { close: () => Promise.reject(new Error('no thread')) } as unknown as Room;
    await endLab({ room, journal }, lab, outer);
    assert.deepEqual(undone, ['nothing']);
    assert.deepEqual(
      said.map((message) => message.type === 'progress' && message.text),
      [
        'the lab did not shut down cleanly: no daemon',
        'the link namespace did not shut down cleanly: no thread',
      ],
    );
  });
});
