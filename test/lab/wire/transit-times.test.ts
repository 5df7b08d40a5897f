import assert from 'node:assert/strict';
import { runInEmbeddedKernel } from './run-in-embedded-kernel.ts';

const ACCURACY_MS = 0.1;
/** All slow links have 64 kbit/s. */
const transmissionMs = ({ bytes }) => bytes / 8;
const extraMs = (frame) => frame.arrivedMs - frame.sentMs - transmissionMs(frame);
const isNear = (actual, expected, tolerance = ACCURACY_MS) => Math.abs(actual - expected) <= tolerance;

/** Compares each frame with a serial line that has a tail-drop queue. */
function assertSerialLine(frames, limit, delayMs) {
  const endTimes = [];
  for (const [k, frame] of frames.entries()) {
    const isFullAt = (ms) => endTimes.filter((endMs) => endMs > ms).length > limit;
    if (frame.arrivedMs === undefined) {
      assert.ok(isFullAt(frame.sentMs - ACCURACY_MS), `frame ${k} was dropped although the queue had room`);
      continue;
    }
    // A frame leaves the queue 1 ms before the line is free.
    assert.ok(!isFullAt(frame.sentMs + 1 + ACCURACY_MS), `frame ${k} entered a full queue`);
    const endMs = Math.max(frame.sentMs, endTimes.at(-1) ?? 0) + transmissionMs(frame);
    assert.ok(isNear(frame.arrivedMs, endMs + delayMs), `frame ${k}: ${frame.arrivedMs}, not ${endMs + delayMs}`);
    endTimes.push(endMs);
  }
  assert.ok(endTimes.length > 50 && endTimes.length < frames.length - 50, String(endTimes.length));
}

function assertCompleteAndInOrder(frames) {
  assert.deepEqual(
    frames.map(({ rank }) => rank),
    [...frames.keys()],
  );
}

describe('rate, queue, jitter and reordering, compared with captures in the nodes', () => {
  let results;
  before(async () => {
    results = await runInEmbeddedKernel('capture-transit.ts');
  });

  for (const [name, delayMs] of Object.entries({
    link: 0,
    fault: 0,
    'direct wire': 0,
    delay: 500,
    class: 0,
    'class with a delay': 500,
  })) {
    it(`sends and drops each frame as a serial line does: ${name}`, () => {
      assertSerialLine(results.get(name).frames, 5, delayMs);
    });
  }

  it('adds uniform jitter to the transmission time', () => {
    const delays = results
      .get('jitter')
      .frames.map(extraMs)
      .sort((a, b) => a - b);
    assert.ok(delays[0] > 30 - ACCURACY_MS && delays.at(-1) < 70 + ACCURACY_MS);
    // The Kolmogorov-Smirnov distance of 600 samples exceeds 0.11 once in a million.
    assert.ok(delays.every((ms, k) => isNear((ms - 30) / 40, k / 600, 0.11)));
    assertCompleteAndInOrder(results.get('dense jitter').frames);
  });

  it('lets a reordered frame skip the delay, but not its transmission time', () => {
    const { frames } = results.get('reorder');
    const isEarly = (frame) => isNear(extraMs(frame), 0);
    assert.ok(frames.every((frame) => isEarly(frame) || isNear(extraMs(frame), 600)));
    assert.ok(isNear(frames.filter(isEarly).length / 600, 0.25, 0.09));
    for (const [k, frame] of frames.slice(1).entries()) {
      assert.equal(frame.rank < frames[k].rank, isEarly(frame) && !isEarly(frames[k]));
    }
  });

  it('never sends two frames at the same time', () => {
    for (const name of ['class delay', 'dense jitter']) {
      const frames = results.get(name).frames.toSorted((a, b) => a.rank - b.rank);
      for (const [k, frame] of frames.slice(1).entries()) {
        assert.ok(frame.arrivedMs - frames[k].arrivedMs > transmissionMs(frame) - ACCURACY_MS, `${name}: ${k}`);
      }
    }
  });

  it("sends a fault's backlog at the link's own rate when the fault ends", () => {
    const { frames } = results.get('start and end');
    assertCompleteAndInOrder(frames);
    // The backlog would take 19 s at the fault's rate. Only the frame on the line still needs up to 190 ms.
    assert.ok(frames[209].arrivedMs < frames[210].sentMs + 250);
    assert.ok(isNear(extraMs(frames[10]), 50));
    for (const frame of [frames[9], frames.at(-1)]) assert.ok(isNear(frame.arrivedMs - frame.sentMs, 50));
  });

  it('discards the queue on carrier loss', () => {
    const { frames } = results.get('carrier loss');
    assert.equal(frames[20].rank, 0);
    assert.ok(isNear(extraMs(frames[20]), 0));
  });

  for (const [name, quantity, configured] of [
    ['fault', 'rate', 64e3],
    ['delay', 'rate', 64e3],
    ['delay', 'delay', 200e6],
    ['class delay', 'delay', 330e6],
    ['jitter', 'delay', 50e6],
    ['jitter', 'jitter', 20e6],
    ['dense jitter', 'delay', 200e6],
  ]) {
    it(`verifies the ${quantity} on a slow link: ${name}`, () => {
      const report = results.get(name).reports.find((each) => each.quantity === quantity);
      const [low, high] = report.interval ?? [];
      assert.ok(isNear(report.measured, configured, 0.75 * (high - low) + configured / 1000), JSON.stringify(report));
    });
  }
});
