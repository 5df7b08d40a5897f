import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatInputChanges } from '../../../../src/results/history/compare/input-changes.ts';
import {
  diffLabFiles,
  findChangedInputs,
  readRunInputs,
} from '../../../../src/orchestration/runner/replay/changed-inputs.ts';
import { fillRunDirectory } from '../../../../src/orchestration/runner/directory/fill-run-directory.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { withTrackedFiles } from '../../../../src/orchestration/runner/read/tracked-files.ts';

describe('findChangedInputs', () => {
  const directory = useTempDirectory();

  /** Stores a run whose routers r1 and r2 each bind a directory with these files. */
  async function storeRun(name, files, params = {}, scenarioText = 'name: x\n') {
    const lab = join(directory.path(), `${name}-lab`);
    const nodes = ['r1', 'r2'].map((node) => {
      mkdirSync(join(lab, node), { recursive: true });
      const binds = [{ source: join(lab, node), target: '/etc/frr', readOnly: false }];
      return { name: node, env: {}, binds };
    });
    for (const [path, content] of Object.entries(files)) {
      if (content.linkTo === undefined) writeFileSync(join(lab, path), content);
      else symlinkSync(content.linkTo, join(lab, path));
    }
    execFileSync('git', ['init', '--quiet', lab]);
    execFileSync('git', ['-C', lab, 'add', '--', '.', ':!*.local']);
    const { topology } = await withTrackedFiles({
      text: '',
      topology: { file: join(lab, 'lab.clab.yml'), nodes, links: [], notHonoured: [] },
    });
    const plan = { file: 'run.yml', topology, params, checks: [], probes: [], observers: [] };
    const runFields = {
      id: name,
      plan,
      scenarioText,
      labText: 'name: y\n',
      pauseAt: null,
    };
    return fillRunDirectory(join(directory.path(), name), runFields).directory;
  }

  it('names the parameters and the files that differ, and no others', async () => {
    const advert = (ms) => ({ advert: { dimension: 'duration', value: ms * 1e6, text: `${ms}ms` }, same: true });
    const before = await storeRun('a', { 'r1/frr.conf': 'a\n', 'r2/frr.conf': 'a\n', 'r2/old': '' }, advert(300));
    const after = await storeRun('b', { 'r1/frr.conf': 'b\n', 'r2/frr.conf': 'a\n', 'r2/new': '' }, advert(700));
    const digests = { changes: [{ name: 'files of the lab', from: '', to: '' }], unknown: [] };
    assert.deepEqual(formatInputChanges(digests, findChangedInputs(before, after, false)), [
      'advert 300ms → 700ms',
      'r1/frr.conf',
      'r2/new (added)',
      'r2/old (removed)',
    ]);
  });

  it('shows a diff of text files, without passwords', async () => {
    const files = (cost, password) => ({
      'r1/frr.conf': `hostname r1\nip ospf cost ${cost}\nneighbor x password ${password}\n`,
      'r2/blob': Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 0, 0, cost, 0xff]),
    });
    const before = await storeRun('c', files(10, 'hunter22'), { password: 'hunter22' });
    const after = await storeRun('d', files(50, 'swordfish'), { password: 'swordfish' });
    const inputs = findChangedInputs(before, after, true);
    const [text, binary] = inputs.files.map(({ diff }) => diff);
    assert.match(text, /^--- before\/r1\/frr.conf\n[^]*\n-ip ospf cost 10\n[^]*\+ip ospf cost 50\n/);
    assert.match(binary, /binary/);
    assert.deepEqual(inputs.parameters, [{ name: 'password', from: '***', to: '***' }]);
    assert.doesNotMatch(JSON.stringify(inputs), /hunter22|swordfish/);
  });

  it('shows only the changed lines, and only names a file that Git does not track', async () => {
    const store = (name, rate) => {
      const scenario = `probes:\n  web:\n    http:\n      headers:\n        Cookie: chocolate${rate}\n      rate: ${rate}/s\n`;
      const files = { 'r1/proxy.cfg': `login opensesame\nrate ${rate}\n`, 'r1/users.local': `herring ${rate}\n` };
      return storeRun(name, files, {}, scenario);
    };
    const diffs = findChangedInputs(await store('e', 1), await store('f', 2), true).files.map(({ diff }) => diff);
    assert.match(
      diffs.join(''),
      /@@\n- +rate: 1\/s[^]*@@\n-rate 1\n\+rate 2\nr1\/users.local: the changes are not shown/,
    );
    assert.doesNotMatch(diffs.join(''), /opensesame|herring|chocolate/);
  });

  it('masks the rest of a line about credentials, and a file about them, but no ordinary change', async () => {
    const secretLines = [
      'createUser joe SHA Xs AES X',
      ' standby 1 authentication X',
      'user_alice="two X";',
      'mc alias set m http://minio:9000 admin X',
      'htpasswd -b /etc/htpasswd joe a(1,X',
      'cqlsh -u joe -p X',
      '<password>X</password>',
      'os.environ.get("DB_PASSWORD", "X")',
    ];
    const ordinaryLines = [
      'ip ospf cost N',
      'set community no-export 65000:N',
      'token: N000',
      'psql -U app -p 543N -c vacuum',
      'env: { DB_USER: $NAME, MODE: standbyN }',
      'login --timeout Ns 10.0.0.N/24 2001:db8::N r1; sleep N',
    ];
    const store = (name, secret, number) =>
      storeRun(name, {
        'r1/any.conf': [...secretLines, ...ordinaryLines, '']
          .join('\n')
          .replaceAll('X', secret)
          .replaceAll(/N(?!AME)/gu, number),
        'r1/userlist.txt': `"app" "${secret}x"\n`,
      });
    const { files } = findChangedInputs(await store('i', 'herring', 1), await store('j', 'sardine', 2), true);
    const diff = files.map((file) => file.diff).join('');
    assert.doesNotMatch(diff, /herring|sardine/u);
    for (const line of [' standby 1 authentication ***', '"***" "***"', ...ordinaryLines]) {
      assert.ok(diff.includes(`\n+${line.replaceAll(/N(?!AME)/gu, '2')}\n`), `${line}\n${diff}`);
    }
  });

  it('quotes the files of a commit, but not the files of the machine that its lab mounts', async () => {
    const before = await storeRun('commit', { 'r1/a.local': 'committed\n', 'r2/b.local': 'herring\n' });
    const after = await storeRun('working', {});
    const diffs = diffLabFiles(readRunInputs(before, ['lab/0/r1']), readRunInputs(after)).join();
    assert.match(diffs, /^-committed$/mu);
    assert.match(diffs, /b\.local/u);
    assert.doesNotMatch(diffs, /herring/u);
  });

  it('shows the changes behind a tracked symbolic link only if Git tracks its target too', async () => {
    const store = (name, rate) =>
      storeRun(name, {
        'shared.cfg': `rate ${rate}\n`,
        'users.local': `herring ${rate}\n`,
        'r1/proxy.cfg': { linkTo: '../shared.cfg' },
        'r1/users': { linkTo: '../users.local' },
      });
    const diffs = findChangedInputs(await store('g', 1), await store('h', 2), true).files.map(({ diff }) => diff);
    assert.match(diffs.join(''), /\+rate 2\nr1\/users: the changes are not shown/);
  });
});
