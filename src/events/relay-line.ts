/**
 * What a user says to a lab that is held in the embedded kernel: no socket leads there, but lines on the engine's standard
 * input do. `talk 3 eyJ0e...`; without data: conversation 3 is over.
 */
export type RelayLine = `talk ${number} ${string}`;

/**
 * That input is a terminal in there, which holds 4096 bytes and then has its driver stand still. So a line is half as long at
 * most, and the next one is sent when it has been heard.
 */
const CHUNK_BYTES = 1500;

export function encodeRelayLines(conversation: number, data: Buffer): readonly RelayLine[] {
  const count = Math.ceil(data.length / CHUNK_BYTES);
  return Array.from({ length: count }, (_, k): RelayLine => {
    const chunk = data.subarray(k * CHUNK_BYTES, (k + 1) * CHUNK_BYTES);
    return `talk ${conversation} ${chunk.toString('base64')}`;
  });
}

export function encodeRelayEnd(conversation: number): RelayLine {
  return `talk ${conversation} `;
}

export interface RelayChunk {
  readonly conversation: number;
  /** null: it is over */
  readonly data: Buffer | null;
}

/** undefined: it is another line */
export function parseRelayLine(line: string): RelayChunk | undefined {
  const [word, conversation, base64 = ''] = line.trimEnd().split(' ');
  if (word !== 'talk') return undefined;
  const data = base64 === '' ? null : Buffer.from(base64, 'base64');
  return { conversation: Number(conversation), data };
}
