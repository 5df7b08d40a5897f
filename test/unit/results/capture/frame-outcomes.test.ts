import assert from 'node:assert/strict';
import { FrameOutcomes } from '../../../../src/results/capture/frame-outcomes.ts';
import { WireFaultTimeline } from '../../../../src/results/capture/fault-timeline.ts';

const MS = 1e6;
const linkDirection = { link: 'l', direction: 'a>b' };
const activePeriod = (step, fromMs, toMs) => [
  { type: 'edge', step, edge: 'on', from: fromMs * MS, to: fromMs * MS },
  { type: 'edge', step, edge: 'off', from: toMs * MS, to: toMs * MS },
];
const verification = (step, quantity) => ({ type: 'dose', step, quantity, ...linkDirection });

/**
 * Returns the comment for each frame. 'in 5 x' enters the link at 5 ms with the content x, 'out 7 x' leaves it at 7 ms,
 * and 'lost 9' is a capture gap at 9 ms.
 */
function comments(events, frames, mtu = 1500, properties = undefined) {
  const outcomes = new FrameOutcomes(new WireFaultTimeline(events, ['noise']), () => mtu, [{ id: 'l', properties }]);
  // V8 is very slow at a spread that further properties follow, and one test has a million frames.
  const { link, direction } = linkDirection;
  // Add a late frame, because frames that enter shortly before the end may still be in transit.
  for (const frame of [...frames, 'in 60000 end']) {
    const [stage, ms, text] = frame.split(' ');
    const tNs = Number(ms) * MS;
    if (stage === 'lost') outcomes.addGap(tNs);
    else outcomes.add({ link, direction, tNs, isLeaving: stage === 'out', bytes: Buffer.from(text) });
  }
  outcomes.end();
  return frames.filter((frame) => !frame.startsWith('lost')).map((_, index) => outcomes.getComment(index));
}

describe('FrameOutcomes', () => {
  it('adds no comment to frames that no fault affected', () => {
    const events = [...activePeriod('lossy', 100, 200), verification('lossy', 'loss')];
    assert.deepEqual(comments(events, ['in 10 x', 'out 10 x', 'in 150 y', 'out 150 y']), [...Array(4)]);
  });

  it("does not blame a fault for the link's permanent delay and loss", () => {
    const events = [...activePeriod('slow', 1000, 2000), verification('slow', 'delay')];
    const frames = ['in 10 x', 'in 20 y', 'out 310 x', 'in 1100 z', 'out 1420 z'];
    assert.deepEqual(comments(events, frames, 1500, { delayNs: 300 * MS, lossRatio: 0.1 }).filter(Boolean), [
      'dropped by the permanent loss of the link',
      'delayed by slow: 20 ms',
    ]);
  });

  it('names an unfinished step that started when another step ended', () => {
    const events = [
      ...activePeriod('first', 100, 200),
      verification('first', 'loss'),
      activePeriod('cut', 200, 300)[0],
      { type: 'in-force', step: 'first cut', readBack: 'drop', ...linkDirection },
    ];
    assert.deepEqual(comments(events, ['in 250 x']), ['dropped by cut']);
  });

  it('does not blame a step that dropped no frame', () => {
    const events = [
      ...activePeriod('slow', 100, 900),
      { ...verification('slow', 'impair'), hit: 0 },
      ...activePeriod('down', 400, 600),
      verification('down', 'carrier'),
    ];
    const frames = ['in 110 x', 'out 210 x', 'in 350 y', 'in 450 z'];
    assert.deepEqual(comments(events, frames).slice(2), ['dropped by down', 'dropped by down']);
  });

  it('finds a corruption that started together with another step', () => {
    const events = [
      ...activePeriod('noise', 100, 200),
      ...activePeriod('slow', 100, 200),
      ...['noise', 'slow'].map((step) => verification(step, 'impair')),
    ];
    assert.deepEqual(comments(events, ['in 150 b', 'out 160 c']), [undefined, 'corrupted by noise']);
  });

  it('annotates a lost frame where it entered, with the active step', () => {
    const events = [
      ...activePeriod('lossy', 100, 200),
      verification('lossy', 'loss'),
      ...activePeriod('cut', 300, 400),
      verification('cut', 'cut'),
    ];
    assert.deepEqual(comments(events, ['in 150 x', 'in 250 x', 'out 250 x', 'in 350 x', 'in 450 y']), [
      'dropped by lossy',
      undefined,
      undefined,
      'dropped by cut',
      'not delivered, although no fault was active on this link',
    ]);
  });

  it('matches identical frames by the typical delay of other frames', () => {
    const events = [...activePeriod('lossy', 0, 9e4), verification('lossy', 'impair'), verification('lossy', 'delay')];
    const others = Array.from({ length: 40 }, (_, i) => [`in ${i} n${i}`, `out ${i + 20} n${i}`]).flat();
    others.sort((a, b) => a.split(' ')[1] - b.split(' ')[1]);
    const frames = [...others, 'in 1000 x', 'in 2000 x', 'out 2020 x', 'in 2030 x', 'in 2040 x', 'out 2050 x'];
    assert.deepEqual(comments(events, frames).slice(-6), [
      'dropped by lossy',
      undefined,
      'delayed by lossy: 20 ms',
      undefined,
      'dropped by lossy',
      'delayed by lossy: 20 ms',
    ]);
  });

  it('annotates the announcements that follow the end of a move', () => {
    const events = [...activePeriod('move', 0, 100), verification('move', 'moved'), verification('move', 'downtime')];
    assert.deepEqual(comments(events, ['in 150 x', 'out 900 arp', 'out 2000 other']), [
      'not delivered, although no fault was active on this link',
      'injected by move',
      undefined,
    ]);
  });

  it('annotates injected and duplicated frames', () => {
    const events = [
      ...activePeriod('storm', 0, 100),
      verification('storm', 'sent'),
      ...activePeriod('duplicates', 200, 300),
      verification('duplicates', 'duplicate'),
    ];
    assert.deepEqual(comments(events, ['out 5 s', 'in 210 x', 'out 210 x', 'out 210 x']), [
      'injected by storm',
      undefined,
      undefined,
      'duplicated by duplicates',
    ]);
  });

  it('detects corruption as one flipped bit plus a changed checksum', () => {
    const events = [...activePeriod('noise', 0, 100), verification('noise', 'impair')];
    const frames = ['in 1 ..bb00', 'in 2 ..bb11', 'out 2 XYbc11', 'in 3 ..dd', 'out 3 XYgg'];
    assert.deepEqual(comments(events, frames), [
      'dropped by noise',
      undefined,
      'corrupted by noise',
      'dropped by noise',
      undefined,
    ]);
  });

  it('detects a duplicate even if an identical frame was dropped earlier', () => {
    const events = [
      ...activePeriod('lossy', 0, 9e3),
      verification('lossy', 'loss'),
      verification('lossy', 'duplicate'),
    ];
    assert.deepEqual(comments(events, ['in 1 x', 'in 1000 x', 'out 1000 x', 'out 1000 x']), [
      'dropped by lossy',
      undefined,
      undefined,
      'duplicated by lossy',
    ]);
  });

  it('does not treat a long delay as loss, and omits the delay if all frames are identical', () => {
    const events = [
      ...activePeriod('long-delay', 0, 9e4),
      verification('long-delay', 'delay'),
      verification('long-delay', 'impair'),
    ];
    const frames = ['in 0 x', 'in 12000 x', 'out 15000 x'];
    assert.equal(comments(events, frames)[2], 'delayed by long-delay');
    assert.deepEqual(comments(events, [...frames, 'out 27000 x']).slice(0, 2), [undefined, undefined]);
  });

  it('detects loss until shortly before the end if delays are short', () => {
    const events = [...activePeriod('lossy', 0, 9e4), verification('lossy', 'delay'), verification('lossy', 'loss')];
    assert.deepEqual(comments(events, ['in 58000 x', 'out 58020 x', 'in 59000 y', 'in 59990 z']).slice(2), [
      'dropped by lossy',
      undefined,
    ]);
  });

  it('adds no comment to frames that may have left during a capture gap', () => {
    const events = [...activePeriod('cut', 0, 9e3), verification('cut', 'cut')];
    assert.deepEqual(comments(events, ['in 1 x', 'in 1000 y', 'lost 2000', 'in 3000 z']), [
      'dropped by cut',
      undefined,
      'dropped by cut',
    ]);
  });

  it('annotates every lost frame in a storm of identical frames @slow', () => {
    const events = [...activePeriod('lossy', 0, 9e4), verification('lossy', 'loss')];
    const frames = Array.from({ length: 700_000 }, (_, i) =>
      i % 2 === 0 ? [`in ${i / 50} x`] : [`in ${i / 50} x`, `out ${i / 50} x`],
    ).flat();
    const found = comments(events, frames);
    assert.ok(found.every((comment, i) => comment === (i % 3 === 0 ? 'dropped by lossy' : undefined)));
  });

  it('adds no comment to oversized packets that are segmented', () => {
    assert.deepEqual(comments([], [`in 5 ${'x'.repeat(3000)}`]), [undefined]);
  });
});
