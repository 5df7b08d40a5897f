import { basename, join } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { listNodesWithSetup } from '../../../model/topology/topology.ts';
import { readOrDefault, readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import {
  findPasswords,
  findPrivateKeyLines,
  isCredentialName,
  listSecretPaths,
} from '../../../results/report/secrets/mask-secrets.ts';
import { walkBoundEntries, type BoundEntry } from '../bound/bound-entries.ts';

const MAX_SECRET_BYTES = 2 ** 16;

/** Returns the secrets in a run's copies of the mounted secret files. They are never stored in run.json. */
export function readFileSecrets(directory: string, { plan: { topology } }: RunFile): readonly string[] {
  const filesBySource = new Map<string, readonly BoundEntry[]>();
  const secrets = listNodesWithSetup(topology).flatMap(({ binds, env }) => {
    const declaredPaths = [...listSecretPaths(env), ...(topology.secrets?.paths ?? [])];
    return binds.flatMap(({ source, target }) =>
      getOrCreate(filesBySource, source, () => listSmallFiles(join(directory, source))).flatMap((file) => {
        const path = join(target, file.relativePath);
        const isDeclared = declaredPaths.includes(path) || path.startsWith('/run/secrets/');
        const hasSecretName = path !== '/etc/passwd' && [path, basename(file.path)].some(isCredentialName);
        return isDeclared || hasSecretName ? readSecrets(file.path, isDeclared) : [];
      }),
    );
  });
  // A private key can have any name, such as id_rsa or server.pem.
  const keys = [...filesBySource.values()].flat().flatMap(({ path }) => findPrivateKeyLines(readTextOrEmpty(path)));
  return unique([...secrets, ...keys]);
}

/** A shared run may lack its copies. */
function listSmallFiles(source: string): readonly BoundEntry[] {
  const entries = readOrDefault([], () => [...walkBoundEntries(source)]);
  return entries.filter(({ type, stats }) => type === 'file' && stats.size <= MAX_SECRET_BYTES);
}

function readSecrets(path: string, isDeclared: boolean): readonly string[] {
  const text = readTextOrEmpty(path);
  if (text.includes('\0')) return [];
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => /[\p{L}\p{N}]/u.test(line) && !/^(?:# |-----)/u.test(line));
  // A script such as reset-password.sh only has the name of a secret.
  if (!isDeclared && lines.length > 1 && lines.some((line) => /\s/u.test(line))) return [];
  // A line may have the form `user:password` or `NAME=value`.
  const lastFields = lines.flatMap((line) => /[:=]([^:=\s]+=*)$/u.exec(line)?.[1] ?? []);
  return [...lines, ...lastFields, ...lines.flatMap(findPasswords)];
}
