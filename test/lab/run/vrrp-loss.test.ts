import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { uniformFloat64 } from './uniform.ts';
import { useTempDirectory } from '../../scratch.ts';
import { chaosRun, getMeasure } from './chaos-run.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** `npm run test:soak` compares more loss rates with the model. */
const PERCENTS = (process.env['CHAOS_TEST_LOSS_PERCENTS'] ?? '50').split(',').map(Number);
const SEEDS = 4;
/** few long runs: of a short one half the time goes by until it is ready */
const LOSSY_S = 3000;
/** priority 100: (256 - 100) / 256 of an advert, RFC 5798 6.1 */
const SKEW_S = 156 / 256;
/** two-sided, 1 in 100,000: each build of the engine or the kernel draws another sample */
const Z = 4.42;
const MODEL_RUNS = 800;

/**
 * How often the backup becomes master in that time, when each frame towards it is lost with probability p. It does
 * so when three adverts in a row are lost: its master-down interval is 3 adverts and a skew of less than one (RFC 5798
 * 6.1). The real master answers the backup's own advert at once with one of its own (keepalived forces an election on
 * a lower priority) and its next one comes an interval later; that one may be lost as well. That is when the backup's
 * next advert comes too, within microseconds: either that one is answered and the interval begins anew, or the timer
 * is first and the answer follows 0.1 ms later. So in each second after the first there are one or two `chances`.
 */
function simulateEpisodes(p: number, chances: 1 | 2, random: () => number): number {
  const lost = (): boolean => random() < p;
  let count = 0;
  let receivedAtS = -random();
  for (;;) {
    let adverts = 1;
    while (adverts <= 3 && lost()) adverts++;
    if (adverts <= 3) receivedAtS += adverts;
    else {
      const takesOverAtS = receivedAtS + 3 + SKEW_S;
      if (takesOverAtS > LOSSY_S) return count;
      if (takesOverAtS >= 0) count++;
      receivedAtS = takesOverAtS;
      for (let allLost = lost(); allLost; receivedAtS++)
        allLost = lost() && (chances === 1 || lost());
    }
    if (receivedAtS > LOSSY_S) return count;
  }
}

function model(p: number, chances: 1 | 2): { readonly mean: number; readonly deviation: number } {
  const generator = xoroshiro128plus(1);
  const counts = Array.from({ length: MODEL_RUNS }, () =>
    simulateEpisodes(p, chances, () => uniformFloat64(generator)),
  );
  const mean = counts.reduce((a, b) => a + b, 0) / MODEL_RUNS;
  const variance = counts.reduce((a, b) => a + (b - mean) ** 2, 0) / (MODEL_RUNS - 1);
  return { mean, deviation: Math.sqrt(variance) };
}

describe('VRRP under random loss toward the backup', function () {
  this.timeout(1_800_000);
  const directory = useTempDirectory();

  for (const percent of PERCENTS) {
    it(`matches the model's dual-master episodes at ${percent} % loss, over ${SEEDS} distinct seeds`, async () => {
      const scenario = join(directory.path(), 'vrrp-loss.yml');
      const longer = readFileSync(join(root, 'scenarios/vrrp-loss.yml'), 'utf8')
        .replace('for: 10m', `for: ${LOSSY_S}s`)
        .replace('../labs', join(root, 'labs'));
      assert.match(longer, new RegExp(`for: ${LOSSY_S}s`));
      writeFileSync(scenario, longer);
      const run = await chaosRun(
        ...[scenario, '--kernel', 'embedded', '--clock', 'warp'],
        ...['--set', `loss=${percent}%`, '--seeds', `1..${SEEDS}`, '--jobs', '2'],
      );
      assert.equal(new Set(run.reports.map(({ digest }) => digest)).size, SEEDS, run.output);
      const counts = run.reports.map((report) => getMeasure(report, 'episodes'));
      const mean = counts.reduce((a, b) => a + b, 0) / SEEDS;
      // how often it is one and how often two is decided by microseconds: the truth lies between
      const [lower, upper] = [model(percent / 100, 1), model(percent / 100, 2)];
      const halfWidth = ({ deviation }: typeof lower): number => (Z * deviation) / Math.sqrt(SEEDS);
      const [from, to] = [lower.mean - halfWidth(lower), upper.mean + halfWidth(upper)];
      assert.ok(
        mean >= from && mean <= to,
        `mean ${mean} of ${counts.join(' ')}; expected ${from.toFixed(2)} to ${to.toFixed(2)}`,
      );
    });
  }
});
