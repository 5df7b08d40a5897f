import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { warmChaos } from '../../run/warm-chaos.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { SEED } from '../../run/chaos-run.ts';
import { createTestImages, type TestImage } from '../test-images.ts';

interface Project {
  readonly images: Readonly<Record<string, TestImage>>;
  readonly compose: object;
  /** The files beside the Compose file. */
  readonly files?: Readonly<Record<string, string>>;
  readonly scenario: object;
  readonly flags?: readonly string[];
}

/** All passwords of these tests start with this word. */
export const SECRET = 'sardine';

export const shell = (script) => ['sh', '-c', script.replaceAll('$', '$$$$')];
export const toLedger = (store, to, others = {}) => ({
  ledger: { store, from: 'default-client', to, rate: '2/s', ...others },
});
export const at = (moment, ...conditions) =>
  conditions.map((that) => ({ name: `${that} at ${moment}`, that, at: moment }));

/** Returns a function that runs a scenario against a Compose project, and asserts that no report shows a password. */
export function useProjectRunner() {
  const directory = useTempDirectory();
  // The tests share their store, because copying a built-in image into it costs as much as a short run.
  let cache: string;
  before(() => (cache = mkdtempSync(join(tmpdir(), 'chaos-test-images-'))));
  after(() => rmSync(cache, { recursive: true, force: true }));
  return async ({ images, compose, files = {}, scenario, flags = [] }: Project) => {
    const toPath = (name: string): string => join(directory.path(), name);
    const { env } = await createTestImages(cache, images);
    for (const [name, text] of Object.entries({
      ...files,
      'compose.yaml': JSON.stringify({ name: 'shop', ...compose }),
      'scenario.yml': JSON.stringify({ name: 'logins', lab: 'compose.yaml', ...scenario }),
    })) {
      mkdirSync(dirname(toPath(name)), { recursive: true });
      writeFileSync(toPath(name), text);
    }
    const argv = ['run', 'scenario.yml', '--seed', SEED, '--out', 'run', ...flags];
    const { code, stdout, stderr } = warmChaos(argv, directory.path(), { env, timeoutMs: 500_000 });
    const output = stdout + stderr;
    assert.ok(code < 3, output);
    const read = (name: string): string => readFileSync(toPath(`run/${name}`), 'utf8');
    for (const text of [output, ...['report.html', 'report.json', 'summary.md', 'junit.xml'].map(read)]) {
      assert.equal(new RegExp(`.{0,80}${SECRET}.{0,80}`, 'u').exec(text)?.[0], undefined);
    }
    const events = read('events.ndjson')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    return {
      code,
      output,
      screen: stdout.replaceAll(/\s+/gu, ' '),
      events,
      read,
      replay: () => warmChaos(['replay', 'run'], directory.path(), { env, timeoutMs: 500_000 }),
    };
  };
}
