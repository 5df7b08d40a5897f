import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Creates ca.pem and other-ca.pem. Also creates server.pem and expired.pem, which ca.pem has signed for shop.example
 * and which include their key.
 */
export function createCertificates(directory: string): void {
  mkdirSync(directory, { recursive: true });
  const openssl = (args: string) => execFileSync('openssl', args.split(' '), { cwd: directory, stdio: 'pipe' });
  const newKey = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';
  for (const name of ['ca', 'other-ca']) {
    openssl(`req -x509 ${newKey} -subj /CN=${name} -days 30 -keyout ${name}.key -out ${name}.pem`);
  }
  openssl(`req ${newKey} -subj /CN=shop -addext subjectAltName=DNS:shop.example -keyout server.key -out server.csr`);
  for (const [name, days] of Object.entries({ server: 30, expired: 0 })) {
    openssl(`x509 -req -in server.csr -copy_extensions copy -CA ca.pem -CAkey ca.key -days ${days} -out ${name}.pem`);
    appendFileSync(join(directory, `${name}.pem`), readFileSync(join(directory, 'server.key')));
  }
}
