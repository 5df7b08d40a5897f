/** Has the examples of docs/reference/assumptions.md. */
import assert from 'node:assert/strict';
import { getSustainedNs } from '../../../../src/results/check/convergence/convergence-events.ts';
import { isConvergenceCutShort } from '../../../../src/results/check/convergence/cut-short.ts';
import { isBriefLoss } from '../../../../src/results/check/bounds/stray-losses.ts';
import { isScatteredLoss } from '../../../../src/results/check/convergence/scattered-loss.ts';

const S = 1e9;
const PACKET_GAP_NS = 0.1 * S;
const span = (fromS, toS) => ({ fromNs: Math.round(fromS * S), toNs: Math.round(toS * S) });

describe('the assumptions of a convergence measurement', () => {
  it('require 5 s and five packets for a sustained convergence', () => {
    assert.deepEqual([PACKET_GAP_NS, 2 * S].map(getSustainedNs), [5 * S, 10 * S]);
  });

  it('take changes for over 15 s as an oscillation', () => {
    const isCutShort = (changesS) =>
      isConvergenceCutShort(
        changesS.map((s) => s * S),
        span(0, 19),
        19 * S,
      );
    assert.deepEqual([isCutShort([4, 8, 12, 16]), isCutShort([0, 4, 8, 12, 16])], [true, false]);
  });

  it('ignore a recovery less than 2 s before the next event', () => {
    const isCutShort = (recoveredS) => isConvergenceCutShort([recoveredS * S], span(0, 10), 60 * S);
    assert.deepEqual([7, 9].map(isCutShort), [true, false]);
  });

  it('take a flow that is mostly down as an outage', () => {
    const isScattered = (lengthS) => {
      const losses = Array.from({ length: 10 }, (_, i) => span(i, i + lengthS));
      return isScatteredLoss(losses, span(0, 10), PACKET_GAP_NS);
    };
    assert.deepEqual([0.9, 0.95].map(isScattered), [true, false]);
  });

  it('take two lost packets as a stray loss, unless they begin with the event', () => {
    const isScattered = (loss) => isScatteredLoss([loss], span(0, 10), PACKET_GAP_NS);
    assert.deepEqual([span(3, 3.2), span(3, 3.3), span(0.2, 0.4)].map(isScattered), [true, false, false]);
  });

  it('take a loss of under 1 s as brief', () => {
    assert.deepEqual(
      [span(3, 3.9), span(3, 4)].map((loss) => isBriefLoss(loss, PACKET_GAP_NS)),
      [true, false],
    );
  });
});
