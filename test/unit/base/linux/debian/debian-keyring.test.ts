import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTrustedKeysDirectory } from '../../../../../src/base/linux/debian/debian-keyring.ts';
import { useTempDirectory } from '../../../../scratch.ts';

/** From https://ftp-master.debian.org/keys.html. */
const PUBLISHED_FINGERPRINTS = {
  'Debian 12, archive': 'B8B80B5B623EAB6AD8775C45B7C5D7D6350947F8',
  'Debian 12, security': '05AB90340C0C5E797F44A8C8254CF3B5AEC0A8F0',
  'Debian 12, release': '4D64FEC119C2029067D6E791F8D2585B8783D481',
  'Debian 13, archive': '04B54C3CDCA79751B16BC6B5225629DF75B188BD',
  'Debian 13, security': '5E04A1E3223A19A20706E20F9904613D4CCE68C6',
  'Debian 13, release': '41587F7DB8C774BCCF131416762F67A0B2C39DE4',
};

const PUBLIC_KEY_PACKET_TAG = 6;

/** Returns the fingerprints of the public keys in a file of OpenPGP packets (RFC 4880, 4.2 and 12.2). */
function fingerprints(file: Buffer): readonly string[] {
  const found: string[] = [];
  for (let offset = 0; offset < file.length;) {
    const header = file[offset] ?? 0;
    assert((header & 0xc0) === 0x80, 'expected the old packet format');
    const lengthBytes = 1 << (header & 3);
    const length = file.readUIntBE(offset + 1, lengthBytes);
    const body = file.subarray(offset + 1 + lengthBytes, offset + 1 + lengthBytes + length);
    if ((header >> 2) % 16 === PUBLIC_KEY_PACKET_TAG) {
      const start = Buffer.from([0x99, length >> 8, length & 0xff]);
      found.push(createHash('sha1').update(start).update(body).digest('hex').toUpperCase());
    }
    offset += 1 + lengthBytes + length;
  }
  return found;
}

describe('the bundled Debian keyring', () => {
  const directory = useTempDirectory();

  it('contains exactly the keys that Debian has published', () => {
    const keys = join(directory.path(), 'keys');
    createTrustedKeysDirectory(keys);
    const found = fingerprints(readFileSync(join(keys, 'chaos.gpg')));
    assert.deepEqual([...found].sort(), Object.values(PUBLISHED_FINGERPRINTS).sort());
  });
});
