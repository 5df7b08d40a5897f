import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { shortChecksum } from '../../../base/linux/hash/short-checksum.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { findLabSecrets } from '../../../experiment/secrets/find-in-data.ts';
import { maskParts } from '../../../experiment/secrets/masker.ts';
import { selectUnusualValues } from '../../../experiment/secrets/private-values.ts';
import { MAX_CONFIGURATION_BYTES, readFileSecrets } from './read-run-secrets.ts';

/**
 * Returns a checksum of a lab and its mounted files that a new password does not change, or undefined for a lab without
 * secrets.
 * @param nodesAndLinks these as JSON
 * @param checksums of the files, by their paths in `labDirectory`
 */
export function hashWithoutSecrets(
  { plan: { topology }, labText }: RunFile,
  nodesAndLinks: string,
  labDirectory: string,
  checksums: ReadonlyMap<string, string>,
): string | undefined {
  const files = readFileSecrets(topology, dirname(labDirectory));
  const secrets = [
    ...findLabSecrets(topology),
    ...files.secrets,
    ...selectUnusualValues([...(topology.secrets?.privateValues ?? []), ...files.privateValues]),
  ];
  if (secrets.length === 0) return undefined;
  const inJson = secrets.map((secret) => JSON.stringify(secret).slice(1, -1));
  const contents = [...checksums].map(([name, checksum]) => {
    const path = join(labDirectory, name);
    const text = statSync(path).size > MAX_CONFIGURATION_BYTES ? '' : readTextOrEmpty(path);
    const masked = maskParts(text, secrets);
    return [name, masked === text ? checksum : masked];
  });
  return shortChecksum(JSON.stringify([maskParts(nodesAndLinks, inJson), maskParts(labText, secrets), contents]));
}
