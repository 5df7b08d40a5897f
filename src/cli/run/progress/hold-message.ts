import type { EngineMessage } from '../../../model/events/engine-message.ts';

/**
 * Formats the message for a lab that is paused or kept after a failure. It gives the reason, and explains how to open a
 * shell and how to continue.
 */
export function formatHoldMessage({
  cause,
  lab,
  why,
  commandSuffix = '',
}: Extract<EngineMessage, { type: 'lab-open' }>): string {
  const shell = `   To enter a node from another terminal: chaos lab shell NODE --lab ${lab}${commandSuffix}`;
  const lines =
    cause === 'pause'
      ? [`${why}: press Enter to continue`, shell, '   A paused run cannot pass.']
      : [why, '   The lab is still up.', shell, `   To stop the lab: Enter, Ctrl-C, or chaos lab down ${lab}`];
  return lines.join('\n');
}
