import { writeFileSync } from 'node:fs';

/** A server's administrator or its distribution raises these limits. A container cannot. */
const LIMITS = {
  // Elasticsearch and OpenSearch refuse to join a cluster with the kernel's default.
  'vm/max_map_count': 2 ** 20,
  'fs/file-max': 2 ** 30,
  'fs/aio-max-nr': 2 ** 20,
  'fs/inotify/max_user_watches': 2 ** 20,
} as const;

/** Call it only in the embedded kernel, before the first node starts. */
export function raiseMachineLimits(): void {
  for (const [name, value] of Object.entries(LIMITS)) writeFileSync(`/proc/sys/${name}`, String(value));
}
