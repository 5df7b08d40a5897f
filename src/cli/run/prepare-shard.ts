import { rmSync } from 'node:fs';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import type { RunSettings } from './run-settings.ts';
import { getShardFilePath } from '../../orchestration/batch/shards/shard-file.ts';

/** Rejects conflicting options, and removes the shard's old record, which could be mistaken for the new one. */
export function prepareShard(settings: RunSettings): void {
  const { shard, out } = settings;
  if (shard === undefined) return;
  if (settings.gate) {
    throw new ChaosError('usage', '--gate needs all runs of the batch, but a shard has only some of them', {
      hint: 'pass --gate to chaos merge instead',
    });
  }
  const conflict = (['last-failed', 'detach'] as const).find((name) => settings[name]);
  if (conflict !== undefined) throw new ChaosError('usage', `--shard and --${conflict} cannot be used together`);
  if (out !== undefined) readOrDefault(undefined, () => rmSync(getShardFilePath(out, shard), { force: true }));
}
