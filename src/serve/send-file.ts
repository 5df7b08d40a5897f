import type { FileHandle } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { HEAD_BYTES, storedPagePolicy, PLAIN_POLICY } from './content-security-policy.ts';
import { startReply } from './reply.ts';

/** Streams a file from a run directory, at the speed at which the client reads it. */
export async function sendRunFile(
  request: IncomingMessage,
  response: ServerResponse,
  { file, type }: { readonly file: FileHandle; readonly type: string },
): Promise<void> {
  const { size, mtimeMs } = await file.stat();
  const tag = `"${size.toString(36)}-${mtimeMs.toString(36)}"`;
  const headers = { ETag: tag };
  if (request.headers['if-none-match'] === tag) {
    startReply(response, { status: 304, type, headers });
    response.end();
    return;
  }
  const policy = type.startsWith('text/html')
    ? storedPagePolicy(await readHead(file))
    : PLAIN_POLICY;
  startReply(response, { type, policy, headers }, size);
  if (request.method === 'HEAD' || size === 0) {
    response.end();
    return;
  }
  const bytes = file.createReadStream({ start: 0, end: size - 1, autoClose: false });
  await pipeline(bytes, response);
}

async function readHead(file: FileHandle): Promise<string> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
  return buffer.subarray(0, bytesRead).toString('utf8');
}
