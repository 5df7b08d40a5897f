/**
 * Carries a client's data to a lab that is held in the embedded kernel. No socket reaches that lab, so the data is sent
 * as lines on the engine's standard input, in the form `relay <connection ID> <base64 data>`. A line without data
 * closes the connection.
 */
export type RelayLine = `relay ${number} ${string}`;

/**
 * The maximum payload per line. In the embedded kernel, standard input is a terminal whose driver blocks after 4096
 * bytes. An encoded line is therefore at most half that long, and the next line is sent only after an acknowledgment.
 */
const CHUNK_BYTES = 1500;

export function encodeRelayLines(connectionId: number, data: Buffer): readonly RelayLine[] {
  const count = Math.ceil(data.length / CHUNK_BYTES);
  return Array.from({ length: count }, (_, k): RelayLine => {
    const chunk = data.subarray(k * CHUNK_BYTES, (k + 1) * CHUNK_BYTES);
    return `relay ${connectionId} ${chunk.toString('base64')}`;
  });
}

export function encodeRelayEnd(connectionId: number): RelayLine {
  return `relay ${connectionId} `;
}

export interface RelayChunk {
  readonly connectionId: number;
  /** Null if the connection is closed. */
  readonly data: Buffer | null;
}

/** Returns undefined if the line is not a relay line. */
export function parseRelayLine(line: string): RelayChunk | undefined {
  const [word, connectionId, base64 = ''] = line.trimEnd().split(' ');
  if (word !== 'relay') return undefined;
  const data = base64 === '' ? null : Buffer.from(base64, 'base64');
  return { connectionId: Number(connectionId), data };
}
