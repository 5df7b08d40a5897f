import { execFileSync } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { EngineMessage } from '../../model/events/engine-message.ts';
import { parseRelayLine, type RelayChunk } from '../../model/events/relay-line.ts';

/**
 * The engine's connection to the runner, the process that started it. The runner reads the engine's standard output and
 * keeps its standard input open.
 */
export interface RunnerChannel {
  send(message: EngineMessage): void;
  /** Called when the line `interrupt` arrives. */
  onInterrupt(listener: () => void): void;
  onResume(listener: () => void): void;
  /** Called with each chunk of data that the runner relays from a client, such as `chaos lab exec`. */
  onRelayChunk(listener: (chunk: RelayChunk) => void): void;
}

/** Stops the console of the embedded kernel from copying the runner's input lines into the engine's output. */
export function disableConsoleEcho(): void {
  execFileSync('stty', ['-echo'], { stdio: ['inherit', 'ignore', 'inherit'] });
}

/**
 * Sends messages on standard output and reads commands from standard input (see `EngineMessage`). End of input means
 * that the runner is gone. The engine then exits immediately, and destroying the sandbox undoes everything.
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
    send(message) {
      process.stdout.write(`${JSON.stringify(message)}\n`);
    },
    onInterrupt(listener) {
      interruptListeners.push(listener);
    },
    onResume(listener) {
      resumeListeners.push(listener);
    },
    onRelayChunk(listener) {
      relayListeners.push(listener);
    },
  };
}
