import { createInterface } from 'node:readline';
import type { EngineMessage } from '../events/engine-message.ts';
import { parseRelayLine, type RelayChunk } from '../events/relay-line.ts';

/** The process that started the engine: it reads our standard output and holds our standard input open. */
export interface RunnerChannel {
  tell(message: EngineMessage): void;
  /** the line `interrupt` arrived */
  onInterrupt(listener: () => void): void;
  onResume(listener: () => void): void;
  /** a piece of a conversation with a lab that is held */
  onTalk(listener: (chunk: RelayChunk) => void): void;
}

/**
 * Standard output carries messages, standard input words (engine-message.ts). When it ends, the outer process is gone, and so must
 * we be at once: the sandbox's death is the undo.
 */
export function createRunnerChannel(): RunnerChannel {
  const interruptListeners: (() => void)[] = [];
  const resumeListeners: (() => void)[] = [];
  const relayListeners: ((chunk: RelayChunk) => void)[] = [];
  const lines = createInterface({ input: process.stdin, terminal: false });
  lines.on('line', (line) => {
    const command = line.trim();
    if (command === 'interrupt') for (const listener of interruptListeners) listener();
    else if (command === 'resume') for (const listener of resumeListeners) listener();
    else {
      const chunk = parseRelayLine(line);
      if (chunk !== undefined) for (const listener of relayListeners) listener(chunk);
    }
  });
  lines.on('close', () => process.exit(143));
  process.stdin.unref();
  return {
    tell(message) {
      process.stdout.write(`${JSON.stringify(message)}\n`);
    },
    onInterrupt(listener) {
      interruptListeners.push(listener);
    },
    onResume(listener) {
      resumeListeners.push(listener);
    },
    onTalk(listener) {
      relayListeners.push(listener);
    },
  };
}
