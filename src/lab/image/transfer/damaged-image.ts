import { ChaosError } from '../../../base/errors/chaos-error.ts';

/** @param source the name of an image, or its file */
export function damagedImageError(source: string, reason: string): ChaosError {
  return new ChaosError('invalid', `${source} is damaged: ${reason}`, { hint: 'copy or export the image again' });
}

const MISSING_BLOB =
  /open .*\/(blobs\/\w+\/\w+): no such file|loading tar component [\\"]*(\S+?)[\\"]*: file does not exist/u;

/** Rewords skopeo's error for a damaged archive or layout, which names temporary files. Returns undefined for other errors. */
export function describeDamage(stderr: string): string | undefined {
  const missing = MISSING_BLOB.exec(stderr);
  if (missing !== null) return `its file ${missing[1] ?? missing[2] ?? ''} is missing`;
  if (stderr.includes('layer tarfiles are missing')) return 'a layer that its manifest.json lists is missing';
  const digest = /Digest did not match, expected (\w+:\w+)/u.exec(stderr)?.[1];
  return digest && `the content of the blob ${digest} does not match its digest`;
}

/**
 * Like Docker, rejects an image whose configuration belongs to other layers. skopeo checks only the manifest's digests.
 * @param layers the uncompressed layers
 */
export function checkLayerDigests(
  image: string,
  layers: readonly { readonly digest: string }[],
  diffIds: readonly string[] | undefined,
): void {
  if (diffIds === undefined || diffIds.join() === layers.map(({ digest }) => digest).join()) return;
  throw damagedImageError(image, "its layers do not match 'rootfs.diff_ids' in its configuration");
}
