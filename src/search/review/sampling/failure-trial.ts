import type { LabFailure } from '../lab/failures.ts';
import type { ReviewTiming } from '../lab/timing.ts';

/** How one failure is tried. */
export interface FailureTrial {
  readonly failure: LabFailure;
  readonly timing: ReviewTiming;
  readonly isAudit: boolean;
  /** The search looks for the worst moment for the traffic of all other nodes. */
  readonly excusedNodes: readonly string[];
  /** The permanent outages that the search leaves out, as `getSideKey` names them. */
  readonly unsearchedKeys: readonly string[];
}
