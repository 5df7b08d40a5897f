import assert from 'node:assert/strict';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { compose } from '../../../../src/want/compose.ts';
import { TABLE_SCALE } from '../../../../src/want/delay-table.ts';
import { expectedPassage, type LinkRate } from '../../../../src/wire/gauge/expected-passage.ts';
import { GaugeAccounts } from '../../../../src/wire/gauge/gauge-accounts.ts';
import { GaugeWindow, type Epoch } from '../../../../src/wire/gauge/gauge-window.ts';
import { heldDelay } from '../../../../src/wire/gauge/netem-delay.ts';
import { jitterTable } from '../../../../src/wire/queue/netem-options.ts';
import type { DoseReport } from '../../../../src/wire/room.ts';
import { steer, type SteeredState } from '../../../../src/want/steering.ts';
import type { FrameClass, Impairment, WireWant } from '../../../../src/want/want.ts';

const at = { link: 'dci', direction: 'a>b' } as const;
const impair = (fault: string, impairment: Impairment, match: FrameClass = {}): WireWant => ({
  ...at,
  kind: 'impair',
  fault,
  match,
  impairment,
});

function stateOf(wants: readonly WireWant[]): SteeredState {
  const [state] = compose(wants).values();
  assert.ok(state);
  return { ...state, steered: steer([], state) };
}

interface Sent {
  readonly tNs: number;
  readonly bytes?: number;
  readonly mark?: number;
  readonly key?: string;
}

/** What the wire really does: netem that keeps the order, then the token bucket of the link. */
interface Wire {
  readonly delayNs?: number;
  readonly jitters?: Parameters<typeof jitterTable>[0];
  readonly classDelayNs?: number;
  readonly rateBitPerSec?: number;
}

const LINK: LinkRate = { rateBitPerSec: 100e6, burstBytes: 12_500 };

/** Frames through a wire, watched by a window; the doses that come of it. */
function gauge(wants: readonly WireWant[], wire: Wire, sent: readonly Sent[]): DoseReport[] {
  const { delayNs = 0, jitters = [], classDelayNs = 0, rateBitPerSec = LINK.rateBitPerSec } = wire;
  const random = xoroshiro128plus(7);
  const { jitterNs, table } = jitterTable(jitters);
  const window = new GaugeWindow(0);
  const left: { tNs: number; key: string; bytes: number; mark: number }[] = [];
  let lastNs = 0;
  for (const [k, { tNs, bytes = 100, mark = 0, key = String(k) }] of sent.entries()) {
    const t = table[(random.next() >>> 0) % Math.max(1, table.length)] ?? 0;
    const own = Math.max(0, delayNs + (jitterNs * t) / TABLE_SCALE);
    lastNs = Math.max(lastNs, tNs + own);
    window.entered(tNs, key);
    left.push({ tNs: lastNs + (mark === 0 ? 0 : classDelayNs), key, bytes, mark });
  }
  left.sort((a, b) => a.tNs - b.tNs);
  const bytesPerNs = rateBitPerSec / 8e9;
  let [tokens, tokensAt] = [LINK.burstBytes, 0];
  for (const frame of left) {
    const ready = Math.max(frame.tNs, tokensAt);
    const filled = Math.min(LINK.burstBytes, tokens + bytesPerNs * (ready - tokensAt));
    const waits = Math.max(0, (frame.bytes - filled) / bytesPerNs);
    tokensAt = ready + waits;
    tokens = filled + waits * bytesPerNs - frame.bytes;
    window.left({ ...frame, tNs: tokensAt });
  }
  return dosesOf(wants, window);
}

function dosesOf(wants: readonly WireWant[], window: GaugeWindow): DoseReport[] {
  const state = stateOf(wants);
  const link = { ...LINK, rateBitPerSec: state.rateBitPerSec || LINK.rateBitPerSec };
  const expected = expectedPassage(state, link);
  const accounts = new GaugeAccounts();
  for (const part of expected?.parts ?? []) accounts.expect(at, part);
  const epochs: readonly Epoch[] = [{ fromNs: 0, untilNs: Infinity, expected }];
  window.evaluate(epochs, accounts.sinkOf(at));
  return accounts.doses(() => true);
}

const every = (ns: number, n: number, more: Omit<Sent, 'tNs'> = {}): readonly Sent[] =>
  Array.from({ length: n }, (_, k) => ({ ...more, tNs: k * ns }));

/** at random times, so many a second */
function poisson(perSecond: number, n: number): readonly Sent[] {
  const random = xoroshiro128plus(3);
  let tNs = 0;
  return Array.from({ length: n }, () => {
    tNs += (-Math.log(((random.next() >>> 0) + 1) / 2 ** 32) / perSecond) * 1e9;
    return { tNs };
  });
}

function dose(doses: readonly DoseReport[], quantity: string, fault = 'f'): DoseReport {
  const found = doses.find((each) => each.quantity === quantity && each.fault === fault);
  assert.ok(found, `no ${quantity} of ${fault}`);
  return found;
}

function assertHolds({ interval, asked }: DoseReport, value = asked ?? NaN): void {
  const [low, high] = interval ?? [NaN, NaN];
  assert.ok(low <= value && value <= high, `${String(value)} in ${String(low)}..${String(high)}`);
}

describe('delay and jitter measurement', () => {
  const jittered = { delayNs: 20e6, jitterNs: 5e6 } as const;
  const uniform = [{ jitterNs: 5e6, distribution: 'uniform' }] as const;

  it("measures a constant delay exactly", () => {
    const [only, ...others] = gauge([impair('f', { delayNs: 20e6 })], { delayNs: 20e6 }, every(1e6, 500));
    assert.deepEqual(others, []);
    assert.deepEqual([only?.quantity, only?.asked, only?.seen], ['delay', 20e6, 500]);
    // the rate that keeps the order takes 8 ns for a frame of 100 bytes; the bucket may have been empty at first
    assert.ok(Math.abs((only?.measured ?? 0) - 20e6) < 100 && (only?.hit ?? 0) > 490);
  }); // prettier-ignore

  for (const [distribution, perSecond] of [
    ['uniform', 50],
    ['uniform', 1000],
    ['normal', 50],
    ['pareto', 50],
    ['paretonormal', 20],
  ] as const) {
    it(`finds the configured values within the intervals: ${distribution}, Poisson traffic at ${String(perSecond)}/s`, () => {
      const want = impair('f', { ...jittered, distribution });
      const wire = { delayNs: 20e6, jitters: [{ jitterNs: 5e6, distribution }] };
      const doses = gauge([want], wire, poisson(perSecond, 20_000));
      const [delay, jitter] = [dose(doses, 'delay'), dose(doses, 'jitter')];
      assert.ok(delay.hit > 100, String(delay.hit));
      assert.deepEqual([delay.asked, jitter.asked], [20e6, 5e6]);
      // what the cut of a long tail takes from the mean is the distribution's, and is expected
      assertHolds(delay);
      assertHolds(jitter);
    });
  }

  for (const distribution of ['uniform', 'normal', 'pareto'] as const) {
    it(`finds the configured delay in dense traffic, where the mean is biased: ${distribution}`, () => {
      const want = impair('f', { ...jittered, distribution });
      const jitters = [{ jitterNs: 5e6, distribution }];
      const crowd = every(1e6, 5000);
      const delay = dose(gauge([want], { delayNs: 20e6, jitters }, crowd), 'delay');
      assert.ok(delay.hit > 500, String(delay.hit));
      assertHolds(delay);
      const [low = 0, high = 0] = delay.interval ?? [];
      assert.ok(high - low < 4e6, String(high - low));
      const late = dose(gauge([want], { delayNs: 24e6, jitters }, crowd), 'delay');
      assert.ok((late.interval?.[0] ?? 0) > 20.5e6, String(late.interval));
    });
  }

  it("detects a wire that differs from the configuration", () => {
    const wants = [impair('f', jittered)];
    const late = gauge(wants, { delayNs: 22e6, jitters: uniform }, poisson(50, 2000));
    assertHolds(dose(late, 'delay'), 22e6);
    const [low] = dose(late, 'delay').interval ?? [0];
    assert.ok(low > 21e6);
    const calm = gauge(wants, { delayNs: 20e6, jitters: [{ jitterNs: 2e6, distribution: 'uniform' }] }, poisson(50, 2000));
    assertHolds(dose(calm, 'jitter'), 2e6);
    assertHolds(dose(calm, 'delay'), 20e6);
  }); // prettier-ignore

  it("attributes the error of the total delay to each of several faults", () => {
    const wants = [impair('a', { delayNs: 20e6 }), impair('b', jittered)];
    const doses = gauge(wants, { delayNs: 41e6, jitters: uniform }, poisson(50, 4000));
    assert.deepEqual([dose(doses, 'delay', 'a').asked, dose(doses, 'delay', 'b').asked], [20e6, 20e6]);
    for (const fault of ['a', 'b']) assertHolds(dose(doses, 'delay', fault), 21e6);
    assertHolds(dose(doses, 'jitter', 'b'));
  }); // prettier-ignore

  it("measures a traffic class only from its own frames", () => {
    const wants = [impair('f', { delayNs: 20e6 }), impair('c', { delayNs: 7e6 }, { protocol: 'vrrp' })];
    const sent = [...every(10e6, 200), ...every(10e6, 100, { mark: 1 })].map((frame, k) => ({ ...frame, key: String(k) }));
    sent.sort((a, b) => a.tNs - b.tNs);
    const doses = gauge(wants, { delayNs: 20e6, classDelayNs: 7e6 }, sent);
    assert.deepEqual([dose(doses, 'delay', 'f').seen, dose(doses, 'delay', 'c').seen], [300, 100]);
    assert.ok(Math.abs((dose(doses, 'delay', 'c').measured ?? 0) - 7e6) < 200);
    const without = gauge(wants, { delayNs: 20e6 }, every(10e6, 100));
    assert.deepEqual([dose(without, 'delay', 'c').seen, dose(without, 'delay', 'c').measured], [0, null]);
  }); // prettier-ignore

  it("ignores frames that cannot be told apart", () => {
    const sent = every(10e6, 50, { key: 'the same' });
    const { seen, hit, measured } = dose(gauge([impair('f', { delayNs: 20e6 })], { delayNs: 20e6 }, sent), 'delay');
    assert.deepEqual([seen, hit, measured], [0, 0, null]);
  }); // prettier-ignore

  it("ignores frames that waited for the rate limit", () => {
    const wants = [impair('f', { delayNs: 20e6 })];
    // 12 Mbit/s into a link of 10: after the bucket is empty every frame waits
    const link = { delayNs: 20e6, rateBitPerSec: 10e6 };
    const slow = [...wants, impair('r', { rateBitPerSec: 10e6 })];
    const doses = gauge(slow, link, every(1e6, 2000, { bytes: 1500 }));
    const { measured, hit } = dose(doses, 'delay');
    assert.ok(hit < 100 && Math.abs((measured ?? 20e6) - 20e6) < 1e3, `${String(measured)} ${String(hit)}`);
  }); // prettier-ignore

  it('takes no samples when frames are reordered', () => {
    const want = impair('f', { delayNs: 20e6, reorderRatio: 0.1, reorderGap: 1 });
    const { seen, hit } = dose(gauge([want], { delayNs: 20e6 }, every(1e6, 100)), 'delay');
    assert.deepEqual([seen, hit], [100, 0]);
  });
});

describe('rate measurement', () => {
  it('derives the rate from the gaps between queued frames', () => {
    const wants = [impair('f', { rateBitPerSec: 10e6 })];
    for (const rateBitPerSec of [10e6, 8e6, 20e6]) {
      const doses = gauge(wants, { rateBitPerSec }, every(0.5e6, 2000, { bytes: 1500 }));
      const { asked, measured, hit } = dose(doses, 'rate');
      assert.equal(asked, 10e6);
      assert.ok(hit > 1000, String(hit));
      assert.ok(Math.abs((measured ?? 0) - rateBitPerSec) < 1e-6 * rateBitPerSec, String(measured));
      assertHolds(dose(doses, 'rate'), rateBitPerSec);
    }
  });

  it("returns no value if the link is never saturated", () => {
    const doses = gauge([impair('f', { rateBitPerSec: 10e6 })], { rateBitPerSec: 10e6 }, every(10e6, 500));
    const { seen, hit, measured } = dose(doses, 'rate');
    assert.deepEqual([seen, hit, measured], [500, 0, null]);
  }); // prettier-ignore

  it("reports only the fault with the lowest rate", () => {
    const wants = [impair('f', { rateBitPerSec: 10e6 }), impair('g', { rateBitPerSec: 20e6 })];
    const doses = gauge(wants, { rateBitPerSec: 10e6 }, every(0.5e6, 2000, { bytes: 1500 }));
    assert.deepEqual(doses.map(({ fault, quantity }) => `${fault} ${quantity}`), ['f rate']);
  }); // prettier-ignore
});

describe('expectedTransit', () => {
  it('returns undefined without a delay or rate', () => {
    for (const impairment of [{ lossRatio: 0.1 }, { corruptRatio: 0.1 }]) {
      assert.equal(expectedPassage(stateOf([impair('f', impairment)]), LINK), undefined);
    }
    assert.equal(expectedPassage(stateOf([{ ...at, kind: 'cut', fault: 'f' }]), LINK), undefined);
  });

  it('is cached for equal impairments, and differs for another link rate', () => {
    const state = stateOf([impair('f', { delayNs: 1e6 })]);
    const expected = expectedPassage(state, LINK);
    assert.equal(expectedPassage({ ...state }, LINK), expected);
    assert.notEqual(expectedPassage(state, { ...LINK, rateBitPerSec: 1e6 })?.key, expected?.key);
  });
});

describe('expectedBlockedDelay', () => {
  it('matches a brute-force computation over the whole table', () => {
    const jitter = (jitterNs, distribution) => ({ jitterNs, distribution });
    const tables = [
      [jitter(5e6, 'uniform')],
      [jitter(5e6, 'normal')],
      [jitter(8e6, 'pareto'), jitter(3e6, 'paretonormal')],
    ];
    for (const jitters of tables) {
      const { jitterNs, table } = jitterTable(jitters);
      for (const heldNs of [1e3, 12e6, 20e6, 23e6, 80e6]) {
        const left = [...table].map((t) => Math.max(heldNs, 20e6 + (jitterNs * t) / TABLE_SCALE));
        const mean = left.reduce((sum, ns) => sum + ns) / left.length;
        const variance = left.reduce((sum, ns) => sum + (ns - mean) ** 2, 0) / left.length;
        const held = heldDelay({ delayNs: 20e6, jitters }, heldNs);
        assert.equal(held.free, left.filter((ns) => ns > heldNs).length / left.length);
        assert.ok(Math.abs(held.meanNs - mean) < 1, `${held.meanNs} ${mean}`);
        assert.ok(
          Math.abs(held.varianceNs2 - variance) <= 1e-6 * variance + 1,
          `${held.varianceNs2} ${variance}`,
        );
      }
    }
  });
});
