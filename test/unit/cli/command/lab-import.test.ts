import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command } from '../../../../src/cli/command/lab-import.ts';
import type { Io } from '../../../../src/cli/io.ts';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';

describe('chaos lab import', () => {
  let directory = '';
  let output = { out: '', err: '' };
  const io = {
    out: (text: string) => (output.out += text),
    err: (text: string) => (output.err += text),
  } as unknown as Io;

  beforeEach(() => {
    output = { out: '', err: '' };
    directory = mkdtempSync(join(tmpdir(), 'chaos-import-'));
    writeFileSync(
      join(directory, 'clab.yml'),
      [
        '{{- $n := 2 -}}',
        'name: "from-netlab"',
        'prefix: ""',
        'mgmt: {network: netlab_mgmt, ipv4-subnet: 192.168.121.0/24}',
        'topology:',
        '  nodes:',
        '{{- range $i := seq 1 $n }}',
        '    r{{ $i }}: {kind: linux, image: "quay.io/frrouting/frr:10.5.1", restart-policy: \'no\', runtime: docker}',
        '{{- end }}',
        '  links:',
        '  - endpoints: ["r1:eth1", "r2:eth1"]',
        '',
      ].join('\n'),
    );
  });
  afterEach(() => {
    rmSync(directory, { recursive: true });
  });

  it('prints the expanded template and lists unsupported keys', async () => {
    const file = join(directory, 'clab.yml');
    assert.equal(await command.run({ file }, io), 0);
    assert.match(output.out, /^ {4}r2:\n {6}kind: linux\n/m);
    assert.match(output.out, /^ {6}restart-policy: "no"$/m);
    assert.doesNotMatch(output.out, /\{\{/);
    assert.match(output.err, /clab\.yml:4:1: mgmt: nodes get their management addresses/);
  });

  it('accepts images that are not installed', async () => {
    const file = join(directory, 'custom.clab.yml');
    const nodes = 'a: {kind: linux, image: "example/custom-tool:1"}';
    writeFileSync(file, `name: custom\ntopology:\n  nodes:\n    ${nodes}\n`);
    assert.equal(await command.run({ file }, io), 0);
    assert.match(output.out, /image: example\/custom-tool:1/);
    assert.equal(output.err, '');
  });

  it('writes only next to the original and does not overwrite a file', async () => {
    const file = join(directory, 'clab.yml');
    const to = join(directory, 'imported.clab.yml');
    assert.equal(await command.run({ file, to }, io), 0);
    assert.match(readFileSync(to, 'utf8'), /^name: from-netlab$/m);
    assert.throws(() => command.run({ file, to }, io), /already exists/);
    assert.throws(
      () => command.run({ file, to: join(tmpdir(), 'elsewhere.clab.yml') }, io),
      (error) => error instanceof ChaosError && error.code === 'usage',
    );
  });
});
