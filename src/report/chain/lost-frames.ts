import type { Span } from '../../check/truth.ts';
import { textOfNs } from '../../check/words.ts';
import { groupBy } from '../../group-by.ts';
import type { ChainEvent } from '../../observe/chain.ts';
import { wireEnds } from '../../observe/lab-view.ts';
import type { RunEvent } from '../../record/events.ts';
import type { WireDirection } from '../../want/want.ts';
import { UNDELAYED, type FrameStory } from '../frames.ts';
import type { ChainSource } from './chain-source.ts';

/** Protocols are made to bear the loss of one frame. */
const FEWEST_IN_A_ROW = 2;

interface Streak extends WireDirection {
  readonly fromNs: number;
  toNs: number;
  count: number;
}

/** `losses` of ChainLog. */
export function lostFrames(
  protocol: string,
  name: (summary: string) => string | undefined,
  span: Span,
  source: ChainSource,
): readonly ChainEvent[] {
  const named = source.frames.flatMap((frame) => {
    if (frame.protocol !== protocol || frame.t < span.fromNs || frame.t > span.toNs) return [];
    const plural = name(frame.summary);
    if (plural === undefined) return [];
    const [vlan] = /^VLAN [\d.]+/u.exec(frame.summary) ?? [];
    return [{ ...frame, plural: vlan === undefined ? plural : `${plural} in ${vlan}` }];
  });
  const series = groupBy(named, ({ link, direction, plural }) => `${link} ${direction} ${plural}`);
  const endsOf = wireEnds(source.run.plan.topology);
  const holes = source.events.filter(isHole);
  return [...series.values()].flatMap((frames) =>
    streaksOf(frames, holes).map((streak) => {
      const { count, link, fromNs, toNs } = streak;
      const fate = mayHaveWaited(streak, source) ? 'lost or delayed' : 'lost';
      const where = `${link} toward ${endsOf(streak)?.to.node ?? 'its other end'}`;
      const text = `${count} consecutive ${frames[0]!.plural} ${fate} on ${where}, until ${textOfNs(toNs)}`;
      return { atNs: fromNs, untilNs: toNs, text };
    }),
  );
}

/** Frames are missing from the log, of all wires or of one. */
type Hole = Extract<RunEvent, { type: 'gap' | 'frames-left-out' }>;

function isHole(event: RunEvent): event is Hole {
  return event.type === 'frames-left-out' || (event.type === 'gap' && event.source === 'capture');
}

/** A frame whose fate is not known ends a streak, and so does a hole in which one may have passed. */
function streaksOf(frames: readonly FrameStory[], holes: readonly Hole[]): readonly Streak[] {
  const { link, direction } = frames[0]!;
  const own = holes.filter(
    (hole) => hole.type === 'gap' || (hole.link === link && hole.direction === direction),
  );
  const isWhole = (fromNs: number, toNs: number): boolean =>
    own.every(({ since, t }) => t < fromNs || since > toNs);
  const streaks: Streak[] = [];
  let open: Streak | undefined;
  for (const { t, leftNs } of frames) {
    if (leftNs !== 'never') open = undefined;
    else if (open !== undefined && isWhole(open.toNs, t)) {
      open.toNs = t;
      open.count += 1;
    } else {
      open = { link, direction, fromNs: t, toNs: t, count: 1 };
      streaks.push(open);
    }
  }
  return streaks.filter(({ count }) => count >= FEWEST_IN_A_ROW);
}

/** Frames that say the same cannot be told apart: where they wait in a wire, one that left late passes for a later one. */
function mayHaveWaited(streak: Streak, { result }: ChainSource): boolean {
  // a run that ended early lacks the doses of its last faults
  if (result.endReason !== 'completed') return true;
  return result.dose.faults.some(
    ({ window, doses }) =>
      window !== null &&
      window.fromNs <= streak.toNs &&
      window.toNs >= streak.fromNs &&
      doses.some(
        ({ link, direction, quantity }) =>
          link === streak.link && direction === streak.direction && !UNDELAYED.includes(quantity),
      ),
  );
}
