import assert from 'node:assert/strict';
import { skipInstalledPackages } from '../../../../src/lab/drivers/shell/package-installs.ts';
import { splitCommand } from '../../../../src/base/text/shlex.ts';

const STATUS = ['curl', 'iproute2', 'iputils-ping', 'frr-doc']
  .map((name) => `Package: ${name}\nDepends: frr\n`)
  .join('\n');

describe('package installations in a node', () => {
  const skip = (argv, status = STATUS) => skipInstalledPackages(argv, { runInNamespaces: () => status });

  it('skips an installation if the node has every package', () => {
    for (const line of [
      'apk add --no-cache iproute2 iputils',
      'apk --update add curl',
      'apt-get -qq update',
      'apt install -y curl',
    ]) {
      assert.deepEqual(skip(splitCommand(line)), ['true'], line);
    }
  });

  it('keeps the other commands and the redirections of a shell line', () => {
    const script = 'apt-get update && DEBIAN_FRONTEND=teletype apt-get install -y iproute2 \\\n curl 2>&1\n  ip link';
    assert.deepEqual(skip(['bash', '-ec', script]), ['bash', '-ec', 'true && true 2>&1\n  ip link']);
  });

  it('keeps every command that it cannot satisfy', () => {
    for (const line of [
      'apk add iproute2 frr',
      'apk del iproute2',
      'apt-get install iproute2=5.10',
      'sh -c "apk add $PACKAGES"',
      'sh -c "echo apk add curl"',
    ]) {
      assert.deepEqual(skip(splitCommand(line)), splitCommand(line));
    }
    assert.deepEqual(skip(['apt-get', 'update'], ''), ['apt-get', 'update']);
  });
});
