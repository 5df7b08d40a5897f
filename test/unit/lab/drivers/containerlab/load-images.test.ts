import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { loadImages } from '../../../../../src/lab/drivers/containerlab/load-images.ts';

/** Loads an archive into a local server that answers with status 200 and these lines, as Docker does. */
async function loadWithResponse(...messages: object[]): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-load-'));
  const [socketPath, archive] = [join(directory, 'socket'), join(directory, 'images.tar')];
  writeFileSync(archive, 'archive');
  const body = messages.map((message) => `${JSON.stringify(message)}\r\n`).join('');
  const server = createServer((request, response) => request.resume().on('end', () => response.end(body)));
  await once(server.listen(socketPath), 'listening');
  try {
    await loadImages(new Docker({ socketPath }), archive);
  } finally {
    server.closeAllConnections();
    server.close();
    rmSync(directory, { recursive: true });
  }
}

describe('loadImages', () => {
  const loaded = { stream: 'Loaded image: chaos/linux:latest\n' };

  it('resolves when Docker reports only loaded images', async () => {
    await assert.doesNotReject(loadWithResponse(loaded));
  });

  it('rejects when Docker reports an error after status 200', async () => {
    const error = 'write /layer.tar: no space left on device';
    await assert.rejects(loadWithResponse(loaded, { errorDetail: { message: error }, error }), {
      code: 'cannot-run-here',
      message: /^Docker could not load .*images\.tar: write \/layer\.tar: no space left on device$/,
    });
  });
});
