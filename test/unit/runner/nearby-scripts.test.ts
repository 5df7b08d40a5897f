import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { suggestSetupScript } from '../../../src/runner/read/nearby-scripts.ts';
import { useTempDirectory } from '../../scratch.ts';

describe('suggestSetupScript', () => {
  const { path } = useTempDirectory();
  const CONFIGURE = 'exec clab-t-b ip link set eth1 down';

  for (const [index, [name, text, isSuggested = true]] of [
    ['lab.sh', 'containerlab tools netem set -n clab-t-b -i eth1 --loss 100'],
    ['setup', `podman ${CONFIGURE}`],
    ['scripts/post/setup.sh', `$DOCKER ${CONFIGURE}`],
    ['setup.sh', 'sudo ip -n clab-t-b link set eth1 down'],
    ['setup.sh', 'docker exec clab-t-b ping 10.0.0.1', false],
  ].entries()) {
    it(`${isSuggested ? 'names' : 'ignores'} ${name} with: ${text}`, () => {
      const directory = join(path(), String(index), 'lab');
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
      const notices = suggestSetupScript({ name: 't', file: join(directory, 't.clab.yml'), nodes: [] });
      assert.deepEqual(
        notices.map(({ message }) => message.split(' ')[0]),
        isSuggested ? [name] : [],
      );
    });
  }
});
