import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { normalizeBoundFiles, getBoundFileNotices } from '../../../../../src/orchestration/runner/bound/bound-files.ts';
import { useTempDirectory } from '../../../../scratch.ts';

const TEXT = 'vrrp_instance gateway {\n\tpriority 150 # für alle\n}\n';
const WINDOWS = TEXT.replaceAll('\n', '\r\n');

describe('bound configuration files', () => {
  const directory = useTempDirectory();
  const position = { file: 'a.clab.yml', line: 3, column: 5 };
  const createLab = (bytes, target) => {
    const source = join(directory.path(), 'r1.conf');
    writeFileSync(source, bytes);
    return { nodes: [{ name: 'r1', position, binds: [{ source, target, readOnly: false }] }] };
  };
  const normalize = (bytes, target) => {
    const lab = createLab(bytes, target);
    const notices = getBoundFileNotices(lab).map(({ message }) => message.replace(/^.* is saved /, ''));
    normalizeBoundFiles(lab, directory.path());
    return { notice: notices.join(), bytes: readFileSync(lab.nodes[0].binds[0].source) };
  };

  for (const [how, bytes] of [
    ['with a byte-order mark', Buffer.from(`\uFEFF${TEXT}`)],
    ['with Windows line endings', Buffer.from(WINDOWS)],
    ['with a byte-order mark and with Windows line endings', Buffer.from(`\uFEFF${WINDOWS}`)],
    ['as UTF-16 and with Windows line endings', Buffer.from(`\uFEFF${WINDOWS}`, 'utf16le')],
    ['as UTF-16', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ]) {
    it(`normalizes a file that is saved ${how}`, () => {
      const result = normalize(bytes, '/etc/keepalived/keepalived.conf');
      assert.equal(result.notice, `${how}; the node receives it as UTF-8 with Unix line endings`);
      assert.equal(result.bytes.toString(), TEXT);
    });
  }

  it('leaves a file in another encoding unchanged, with a warning', () => {
    const latin1 = Buffer.from(TEXT, 'latin1');
    const result = normalize(latin1, '/etc/frr/frr.conf');
    assert.match(result.notice, /^in an encoding other than UTF-8; the node receives it unchanged$/);
    assert.deepEqual(result.bytes, latin1);
  });

  it('normalizes scripts but not data files', () => {
    for (const [bytes, target] of [
      [Buffer.from(TEXT), '/etc/frr/frr.conf'],
      [Buffer.from(WINDOWS), '/srv/www/page.txt'],
      [Buffer.from(`\uFEFF${WINDOWS}`, 'utf16le'), '/etc/corosync/authkey'],
    ]) {
      const result = normalize(bytes, target);
      assert.deepEqual([result.notice, result.bytes], ['', bytes]);
    }
    for (const first of ['#!/bin/sh\r\n', '']) {
      const script = normalize(Buffer.from(`${first}echo up\r\n`), '/start.sh');
      assert.equal(script.bytes.toString(), `${first.replace('\r', '')}echo up\n`);
      assert.match(script.notice, /^with Windows line endings;/);
    }
  });

  it('normalizes files in bound directories, and keeps their modes', () => {
    const source = join(directory.path(), 'frr');
    mkdirSync(source);
    writeFileSync(join(source, 'daemons'), 'bgpd=yes\r\n');
    chmodSync(join(source, 'daemons'), 0o440);
    const binds = [{ source, target: '/etc/frr', readOnly: true }];
    normalizeBoundFiles({ nodes: [{ name: 'r1', position, binds }] }, '/');
    assert.equal(readFileSync(join(source, 'daemons'), 'utf8'), 'bgpd=yes\n');
    assert.equal(statSync(join(source, 'daemons')).mode & 0o777, 0o440);
  });
});
