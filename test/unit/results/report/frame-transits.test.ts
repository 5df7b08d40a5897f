import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { formatFrameOutcome, matchFrameTransits } from '../../../../src/results/report/sections/frame-transits.ts';
import { buildFrameTracks } from '../../../../src/results/report/html/tracks.ts';
import type { RunEvent } from '../../../../src/model/events/events.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const S = 1e9;
const frame = (s: number, stage: 'in' | 'out', summary = 'hello', direction: 'a>b' | 'b>a' = 'a>b'): RunEvent => ({
  t: s * S,
  type: 'frame',
  protocol: 'vrrp',
  link: 'dci',
  direction,
  stage,
  summary,
});
const end: RunEvent = { t: 100 * S, type: 'phase', phase: 'tear-down' };
const outcomes = (...events: RunEvent[]): string[] => matchFrameTransits([...events, end]).map(formatFrameOutcome);

describe('matchFrameTransits', () => {
  it('matches a frame that entered and left, and reports its delay', () => {
    assert.deepEqual(outcomes(frame(1, 'in'), frame(1.02, 'out')), ['delivered after 20 ms']);
    assert.deepEqual(outcomes(frame(1, 'in'), frame(1.0000005, 'out')), ['delivered']);
  });

  it('finds the lost one among identical frames that are in flight on a link with a permanent delay', () => {
    const entering = [1, 1.01, 1.02, 1.03].map((s) => frame(s, 'in'));
    const leaving = [1.036, 1.054, 1.065].map((s) => frame(s, 'out'));
    const links = [{ id: 'dci', properties: { delayNs: 35e6, jitterNs: 2e6 } }];
    assert.deepEqual(matchFrameTransits([...entering, ...leaving, end], [], links).map(formatFrameOutcome), [
      'delivered after 36 ms',
      'lost',
      'delivered after 34 ms',
      'delivered after 35 ms',
    ]);
  });

  it('matches a leaving frame with the last identical frame that entered', () => {
    const results = outcomes(frame(1, 'in'), frame(2, 'in'), frame(2.02, 'out'), frame(3, 'in'));
    assert.deepEqual(results, ['lost', 'delivered after 20 ms', 'lost']);
  });

  it('does not mix directions, links or contents', () => {
    const results = outcomes(frame(1, 'in'), frame(1.02, 'out', 'hello', 'b>a'), frame(1.03, 'out', 'x'));
    assert.deepEqual(results, ['lost', 'delivered', 'delivered']);
  });

  it('does not match a frame that leaves much later', () => {
    assert.deepEqual(outcomes(frame(1, 'in'), frame(50, 'out')), ['lost', 'delivered']);
  });

  it('reports unknown delivery if a capture gap may have hidden the leaving frame', () => {
    const gap: RunEvent = { t: 6 * S, type: 'gap', source: 'capture', lost: 9, since: 5 * S };
    assert.deepEqual(outcomes(frame(4, 'in'), gap, frame(7, 'in')), ['delivery unknown', 'lost']);
  });

  it('reports unknown delivery if frames of that link were omitted from the log', () => {
    const { link, direction } = frame(1, 'in') as { link: string; direction: 'a>b' | 'b>a' };
    const capturePoint = { link, direction, stage: 'out' } as const;
    const leftOut: RunEvent = { t: 6 * S, type: 'frames-left-out', ...capturePoint, count: 9, since: 5 * S };
    assert.deepEqual(outcomes(frame(4, 'in'), leftOut, frame(7, 'in')), ['delivery unknown', 'lost']);
    const elsewhere: RunEvent = { ...leftOut, link: 'another' };
    assert.deepEqual(outcomes(frame(4, 'in'), elsewhere, frame(7, 'in')), ['lost', 'lost']);
  });

  it('reports unknown delivery for a frame that may still be in transit at the end', () => {
    assert.deepEqual(outcomes(frame(99, 'in')), ['delivery unknown']);
  });

  const edge = (s: number, edge: 'on' | 'off'): RunEvent => {
    const times = { scheduled: s * S, from: s * S, to: s * S };
    return { t: s * S, type: 'edge', step: 'cut', edge, ...times };
  };
  const verification = (quantity: string, hit: number): RunEvent => {
    const target = { step: 'cut', fault: 0, link: 'dci', direction: 'a>b' } as const;
    return { t: 99.5 * S, type: 'dose', ...target, quantity, asked: 1, measured: 1, seen: 9, hit };
  };
  const completed: RunEvent = { t: 100 * S, type: 'run-ended', reason: 'completed' };

  it('reports a frame as lost if the link was cut, even near the end', () => {
    const cut = [edge(95, 'on'), frame(99, 'in'), edge(99.5, 'off')];
    assert.deepEqual(outcomes(...cut, verification('cut', 9)), ['lost']);
    // One frame got through the cut.
    assert.deepEqual(outcomes(...cut, verification('cut', 8)), ['delivery unknown']);
  });

  const delay = (seconds: number): RunEvent => ({ ...verification('delay', 9), asked: seconds * S }) as RunEvent;

  it('pairs each frame with its own arrival if the delay is longer than the time between frames', () => {
    const frames = [...[1, 2, 3, 4].map((s) => frame(s, 'in')), ...[2.5, 4.5, 5.5].map((s) => frame(s, 'out'))];
    const late = 'delivered after 1.5 s';
    assert.deepEqual(outcomes(edge(0, 'on'), ...frames, delay(1.5)), [late, 'lost', late, late]);
  });

  it('does not give a lost frame the arrival of a later frame that the log lists afterwards', () => {
    assert.deepEqual(outcomes(frame(1, 'in'), frame(2, 'out'), frame(2, 'in')), ['lost', 'delivered']);
  });

  it('does not guess which frame has left a long queue', () => {
    const queued = [frame(1, 'in'), frame(2, 'in'), frame(2.4, 'out')];
    assert.deepEqual(outcomes(...queued), ['delivery unknown', 'delivery unknown']);
    assert.deepEqual(outcomes(...queued, frame(3.4, 'out')), ['delivered', 'delivered']);
  });

  it('never reports a wrong delay or a wrong loss on a link with a known delay', async () => {
    const delayMs = fc.integer({ min: 1, max: 4000 });
    const arePassing = fc.array(fc.boolean(), { minLength: 1, maxLength: 20 });
    const property = fc.property(delayMs, arePassing, (ms, passes) => {
      const frames = passes.flatMap((isPassing, i) => [
        frame(i + 1, 'in'),
        ...(isPassing ? [frame(i + 1 + ms / 1e3, 'out')] : []),
      ]);
      const transits = matchFrameTransits([edge(0, 'on'), ...frames, delay(ms / 1e3), end]);
      assert.equal(transits.length, passes.length);
      for (const [i, { t, deliveredNs }] of transits.entries()) {
        if (deliveredNs === 'not-known') assert.equal(ms % 1000, 0);
        else if (deliveredNs === 'never') assert.equal(passes[i], false);
        else assert.deepEqual([passes[i], Math.round((deliveredNs - t) / 1e6)], [true, ms]);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 200 });
  });

  it('allows a long transit near the end only on links with a delaying fault', () => {
    const framesNearEnd = [frame(99, 'in'), frame(99.95, 'in')];
    assert.deepEqual(outcomes(...framesNearEnd, verification('loss', 3), completed), ['lost', 'delivery unknown']);
    assert.deepEqual(outcomes(...framesNearEnd, verification('delay', 9), completed), [
      'delivery unknown',
      'delivery unknown',
    ]);
  });
});

describe('buildFrameTracks', () => {
  const { plan } = flakyWanRun(1).run;

  it('counts delivered and lost frames, only on links with faults', () => {
    const elsewhere = { ...frame(5, 'in'), link: 'core' } as RunEvent;
    const events = [frame(1, 'in'), frame(1.02, 'out'), frame(2, 'in'), elsewhere, end];
    assert.deepEqual(buildFrameTracks(matchFrameTransits(events), plan, 0), [
      {
        name: 'vrrp, sw-a to sw-b',
        label: 'VRRP: packets',
        description: 'sw-a:eth3 -> sw-b:eth3',
        summary: '2 packets, 1 dropped',
        passedMs: [1000],
        lostMs: [2000],
        unknownMs: [],
      },
    ]);
  });

  it('does not count unknown deliveries as delivered', () => {
    const [track] = buildFrameTracks(matchFrameTransits([frame(1, 'out'), frame(99, 'in'), end]), plan, 0);
    assert.deepEqual(track?.passedMs, [1000]);
    assert.deepEqual(track.unknownMs, [99_000]);
    assert.equal(track.summary, '2 packets, 0 dropped, 1 unknown');
  });

  it('keeps every lost frame when delivered frames are sampled', () => {
    const many = Array.from({ length: 9000 }, (_, i) => frame(i / 100, 'out'));
    const [track] = buildFrameTracks(matchFrameTransits([...many, frame(1, 'in', 'lost one'), end]), plan, 0);
    assert.deepEqual(track?.lostMs, [1000]);
    assert.equal(track.passedMs.length, 3000);
    assert.equal(track.summary, '9001 packets, 1 dropped');
  });
});
