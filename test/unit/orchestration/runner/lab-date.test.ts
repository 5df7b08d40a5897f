import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { makePlan } from '../../../../src/experiment/plan/make-plan.ts';
import { resolveLabDate } from '../../../../src/orchestration/runner/lab-date.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { useTempDirectory } from '../../../scratch.ts';

/** A certificate authority that is valid throughout 2031. */
const PEM = readFileSync(new URL('../../../lab/service/built-in/2031.pem', import.meta.url), 'utf8');
/** Also valid throughout 2031, but not an authority. */
const NEW_SERVER = readFileSync(new URL('server-2031.pem', import.meta.url), 'utf8');
const VALID_ROOTS = rootCertificates.filter((pem) => new Date(new X509Certificate(pem).validFrom).getFullYear() < 2023);
const NOW_MS = Date.parse('2031-03-04T05:06:07.890Z');
const WARP = { clock: 'warp', why: '' } as const;
const REAL = { clock: 'real', why: 'requested' } as const;

describe('the date of a lab', () => {
  const tempDirectory = useTempDirectory();

  function createPlan(date?: string, boundFile: string | Buffer | string[] = PEM) {
    const directory = tempDirectory.path();
    if (Array.isArray(boundFile)) {
      mkdirSync(join(directory, 'file'));
      for (const [i, text] of boundFile.entries()) writeFileSync(join(directory, 'file', `${i}.pem`), text);
    } else writeFileSync(join(directory, 'file'), boundFile);
    const lab = 'name: l\ntopology: {nodes: {a: {kind: linux, image: linux, binds: ["file:/tls"]}}}';
    const topology = readTopology(lab, 'lab.yml', { environment: {}, directory });
    const text = `name: s\nlab: lab.yml\n${date === undefined ? '' : `date: ${date}`}\n`;
    return makePlan(readScenario(text, 's.yml'), topology, { seed: 1 });
  }
  const findNotices = (plan, placement = WARP) => resolveLabDate(plan, placement, NOW_MS).plan.topology.notHonoured;

  for (const [date, expected] of [
    [undefined, undefined],
    ['now', '2031-03-04T05:06:07Z'],
    ['2030-01-31', '2030-01-31T00:00:00Z'],
    ['2030-01-31T12:30+02:00', '2030-01-31T10:30:00Z'],
  ]) {
    it(`stores ${expected ?? 'nothing'} for ${date ?? 'the default date'}`, () => {
      assert.equal(resolveLabDate(createPlan(date), WARP, NOW_MS).labDate, expected);
    });
  }

  for (const date of ['tomorrow', '2030-02-30', '2030-01-31T12:00:00', '1969-01-01', '2030']) {
    it(`rejects ${date} at its position`, () => {
      assert.throws(
        () => createPlan(date),
        ({ problems: [{ position }] }) => position.line === 3 && position.column === 7,
      );
    });
  }

  it('gives a replay the same date and the same plan', () => {
    const first = resolveLabDate(createPlan('now'), WARP, Date.parse('2030-01-01'));
    assert.equal(first.plan.topology.notHonoured.length, 1);
    assert.deepEqual(resolveLabDate(first.plan, WARP, NOW_MS, first), first);
  });

  it('rejects a fixed date on the real clock', () => {
    assert.throws(() => findNotices(createPlan('2030-01-31'), REAL), /cannot start the lab at 2030-01-31/);
    assert.deepEqual(findNotices(createPlan('now'), REAL), []);
    assert.deepEqual(findNotices(createPlan(), REAL), []);
  });

  it('makes a run inconclusive if a certificate is too new for the default date', () => {
    for (const boundFile of [PEM, `<ca>\n${PEM}</ca>\n`, new X509Certificate(PEM).raw]) {
      const [{ message, otherLab }] = findNotices(createPlan(undefined, boundFile));
      assert.match(message, /\/tls \(CN=web\) is not yet valid at the lab's date, 2023-11-14/);
      assert.equal(otherLab, true);
    }
  });

  it('only warns about a certificate that is invalid at a date that the scenario chose', () => {
    const [{ message, otherLab }] = findNotices(createPlan('2033-01-01'));
    assert.match(message, /has expired at the lab's date, 2033-01-01.*valid until 2032-01-01/);
    assert.equal(otherLab, undefined);
    assert.deepEqual(findNotices(createPlan('2031-06-01')), []);
  });

  it('skips files that are not certificates', () => {
    assert.deepEqual(findNotices(createPlan(undefined, '0 is the first byte of DER')), []);
  });

  for (const [name, boundFile, isInconclusive] of [
    ['a new authority in a public bundle', [...VALID_ROOTS, PEM].join('\n'), false],
    ['a new authority in a directory of public roots', [...VALID_ROOTS.slice(-20), PEM], false],
    ['a new authority next to its predecessor', [VALID_ROOTS[0], PEM].join('\n'), true],
    ['a new authority in its own file, next to a public bundle', [VALID_ROOTS.join('\n'), PEM], true],
    ['a new server certificate in a public bundle', [...VALID_ROOTS, PEM, NEW_SERVER].join('\n'), true],
  ]) {
    it(`${isInconclusive ? 'makes a run inconclusive for' : 'only warns about'} ${name}`, () => {
      const notices = findNotices(createPlan(undefined, boundFile));
      assert.ok(notices.some(({ message }) => message.includes('is not yet valid')));
      assert.equal(
        notices.some(({ otherLab }) => otherLab === true),
        isInconclusive,
      );
    });
  }
});
