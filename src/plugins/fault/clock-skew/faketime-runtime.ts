import { chmodSync, readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { toNodeRef } from '../../../lab/undo/refs.ts';
import { formatProcessName } from '../../../lab/undo/processes.ts';
import { skewFilePath } from '../../../model/service/skew-file.ts';
import { SKEW_CACHE_MS, faketimeLibraryPath, getOffsetNs, type ClockSkewParams } from './clock-skew.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { NodeFaultContext } from '../inject.ts';
import { resolveNodePath } from '../../../base/linux/fs/node-path.ts';
import { watchReads } from '../../../base/linux/fs/watch-reads.ts';
import { findMainProcesses } from '../node/process-runtime.ts';

/** Shifts a daemon's wall clock by writing an offset to the file that libfaketime reads. */
export async function skewWithFaketime(node: StartedNode, context: NodeFaultContext): Promise<string> {
  const { fault, undo, signal, verifyEffect } = context;
  const params = fault.params as ClockSkewParams;
  const { service } = params;
  if (service === undefined) throw new Error('only the embedded kernel can skew the clock of a whole node');
  const [process] = findMainProcesses(node, { service });
  if (process === undefined) throw new Error(`${node.name}: ${service} is not running`);
  const hasLibfaketime = readFileSync(`/proc/${process.pid}/maps`, 'utf8').includes(faketimeLibraryPath());
  if (!hasLibfaketime) throw new Error(`${node.name}: ${service} was started without libfaketime`);
  const path = resolveNodePath(node, skewFilePath(service));
  let wasOffsetFileRead: (() => boolean) | undefined;
  const offsetSeconds = getOffsetNs(params) / 1e9;
  const signedOffset = `${offsetSeconds < 0 ? '' : '+'}${offsetSeconds}`;
  await undo.step({
    about: `${node.name}: restore the clock of ${service}`,
    apply: async () => {
      path.write(signedOffset);
      // The daemon may run as any user.
      path.use((file) => chmodSync(file, 0o644));
      wasOffsetFileRead = watchReads(path);
      await wait(SKEW_CACHE_MS, undefined, { signal });
    },
    undo: {
      do: 'file',
      node: toNodeRef(node),
      path: skewFilePath(service),
      base64: null,
      made: [],
      // libfaketime keeps its last offset if the file is removed, so reset the offset first.
      meanwhile: { text: '+0', ms: SKEW_CACHE_MS },
      shown: `${node.name}: the clock of ${service} is restored`,
    },
  });
  verifyEffect(() =>
    wasOffsetFileRead?.() === false
      ? { idle: `${service} on ${node.name} did not read the clock during the fault` }
      : undefined,
  );
  return `${node.name}: libfaketime shifts the clock of ${formatProcessName(process)} by ${signedOffset} s`;
}
