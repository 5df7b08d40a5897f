import { ChaosError } from '../../base/errors/chaos-error.ts';
import { makePlan } from '../../experiment/plan/make-plan.ts';
import { readScenario } from '../../input/scenario/read-scenario.ts';
import { formatScenarioYaml } from '../../input/scenario/write-scenario.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { FAILURE_KINDS, toStepFaults, type FailureKind, type FailurePart } from '../../search/review/lab/failures.ts';
import type { LabElement } from '../../search/review/lab/match-labs.ts';
import { allowLoss } from '../../search/review/running/real-time-drafts.ts';
import { checkNodeStops } from '../runner/attached/check-node-stops.ts';
import { readRunningLab } from '../runner/read/read-running-lab.ts';
import type { LabVersion } from './lab-versions.ts';
import { prepareReview, type PreparedReview, type ReviewTarget } from './prepare-review.ts';

type RunningReviewOptions = Parameters<typeof prepareReview>[0] & { readonly 'lose-unsaved': boolean };

/** Reads a lab that is already running, and finds the failures that it allows. It changes nothing in the lab. */
export async function prepareRunningReview(
  name: string,
  args: RunningReviewOptions,
  target: ReviewTarget,
): Promise<PreparedReview & { readonly version: LabVersion }> {
  const { topology } = await (target.host === undefined
    ? readRunningLab(name, {})
    : target.host.readRunningLab(name, {}));
  const version: LabVersion = {
    label: name,
    file: topology.file,
    images: {},
    labKeys: {},
    isCommittedFile: () => false,
    isWorkingFile: () => false,
    findSubmodule: () => undefined,
    toUserText: (text) => text,
    running: topology,
  };
  // A vendor node can take 20 minutes to boot.
  const kind = args.kind.length > 0 ? args.kind : FAILURE_KINDS.filter((each) => each !== 'node-stop');
  const prepared = await prepareReview({ ...args, kind }, { new: version }, target);
  const reasons = new Map<string, string>();
  for (const part of listParts(topology, prepared.settings.kinds)) {
    const reason = await findObstacle(part, topology, args['lose-unsaved'], target);
    if (reason !== undefined) reasons.set(`${part.kind} ${part.element.name}`, reason);
  }
  const sentences = [...reasons].map(([id, reason]) => `The failure ${id} was not tried: ${reason}.`);
  const settings = { ...prepared.settings, excluded: [...reasons.keys()] };
  return { ...prepared, settings, version, listUntestedChanges: () => sentences };
}

function listParts({ nodes, links }: Topology, kinds: readonly FailureKind[]): readonly FailurePart[] {
  const toElement = (type: LabElement['type'], name: string): LabElement => ({
    type,
    name,
    names: { new: name },
    nodes: [],
    isMoved: false,
  });
  return kinds.flatMap((kind): readonly FailurePart[] =>
    kind === 'node-stop'
      ? nodes.map(({ name }) => ({ kind, element: toElement('node', name) }))
      : links.map(({ id, a }) => ({
          kind,
          element: toElement('link', id),
          ...(kind === 'one-way-loss' && { toward: a.node }),
        })),
  );
}

/** Plans the failure alone, and returns the reason why a run would reject it. */
async function findObstacle(
  part: FailurePart,
  topology: Topology,
  losesUnsaved: boolean,
  { host }: ReviewTarget,
): Promise<string | undefined> {
  const attached = topology.attached!;
  const timeline = [
    { id: 'failure', at: '0s', for: '30s', ...toStepFaults({ id: '', parts: [part] }, 'new', topology) },
  ];
  const text = formatScenarioYaml({
    name: 'audit',
    lab: { attach: attached.lab },
    timeline: losesUnsaved ? allowLoss(timeline) : timeline,
  });
  try {
    const plan = makePlan(readScenario(text, 'audit.yml'), topology, { seed: 1 });
    // A lab host reads its nodes itself, before the run that stops them.
    if (host === undefined && !losesUnsaved) await checkNodeStops(plan, attached, () => undefined);
    return undefined;
  } catch (error) {
    const [problem] = error instanceof ChaosError ? error.problems : [];
    if (problem === undefined) throw error;
    const reason = problem.message.replace("step 'failure': ", '');
    const isUnsaved = /unsaved/u.test(`${reason} ${problem.hint}`);
    return isUnsaved ? `${reason.replace(/ \(run .*/u, '')}. Save it, or use --lose-unsaved` : reason;
  }
}
