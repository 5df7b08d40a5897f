import { X509Certificate } from 'node:crypto';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { readBoundContents } from './bound-files.ts';

/** An X.509 certificate in a host file that the lab mounts into a node (`binds`). */
export interface BoundCertificate {
  /** The path of the file inside the node. */
  readonly path: string;
  readonly subject: string;
  /** Whether it belongs to a certificate authority. */
  readonly isCa: boolean;
  readonly validFromMs: number;
  readonly validToMs: number;
}

const PEM_CERTIFICATE_PATTERN = /-----BEGIN (TRUSTED |X509 |)CERTIFICATE-----[^-]+-----END \1CERTIFICATE-----/g;
/** A DER certificate starts with an ASN.1 sequence. */
const ASN1_SEQUENCE_TAG = 0x30;

/**
 * Reads the X.509 certificates in a node's mounted files: DER files, and PEM blocks in any file, such as a certificate
 * chain or an OpenVPN profile.
 */
export function readBoundCertificates(node: TopologyNode): readonly BoundCertificate[] {
  return Array.from(readBoundContents(node), ({ target, bytes }) => {
    const blocks =
      bytes.toString('latin1').match(PEM_CERTIFICATE_PATTERN) ?? (bytes[0] === ASN1_SEQUENCE_TAG ? [bytes] : []);
    return blocks.flatMap((block) => parseCertificate(block, target) ?? []);
  }).flat();
}

function parseCertificate(data: string | Buffer, path: string): BoundCertificate | undefined {
  try {
    const { subject, ca, validFrom, validTo } = new X509Certificate(data);
    return {
      path,
      // Node.js returns undefined for a certificate that only has alternative names.
      subject: (subject as string | undefined)?.replaceAll('\n', ', ') ?? 'no subject',
      isCa: ca,
      validFromMs: Date.parse(validFrom),
      validToMs: Date.parse(validTo),
    };
  } catch {
    // The data is not a certificate.
    return undefined;
  }
}
