import { ChaosError } from '../../base/errors/chaos-error.ts';
import { makePlan } from '../../experiment/plan/make-plan.ts';
import { readScenario } from '../../input/scenario/read-scenario.ts';
import { formatScenarioYaml } from '../../input/scenario/write-scenario.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { FAILURE_KINDS, toStepFaults, type FailureKind, type FailurePart } from '../../search/review/lab/failures.ts';
import type { LabElement } from '../../search/review/lab/match-labs.ts';
import { allowLoss } from '../../search/review/running/real-time-drafts.ts';
import { findLoss } from '../runner/attached/check-node-stops.ts';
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
    const reason =
      findRejection(part, topology) ??
      (args['lose-unsaved'] ? undefined : await findUnsavedLoss(part, topology, target));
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

/** Plans the failure alone, and returns the reason why a run would reject it even if it may lose configuration. */
function findRejection(part: FailurePart, topology: Topology): string | undefined {
  const faults = toStepFaults({ id: '', parts: [part] }, 'new', topology);
  const text = formatScenarioYaml({
    name: 'audit',
    lab: { attach: topology.attached!.lab },
    timeline: allowLoss([{ id: 'failure', at: '0s', for: '30s', ...faults }]),
  });
  try {
    makePlan(readScenario(text, 'audit.yml'), topology, { seed: 1 });
    return undefined;
  } catch (error) {
    const [problem] = error instanceof ChaosError ? error.problems : [];
    if (problem === undefined) throw error;
    return problem.reason ?? problem.message;
  }
}

async function findUnsavedLoss(
  { kind, element: { name } }: FailurePart,
  topology: Topology,
  { host }: ReviewTarget,
): Promise<string | undefined> {
  if (kind !== 'node-stop') return undefined;
  if (topology.nodes.some((node) => node.name === name && node.vendor !== undefined))
    return `it would lose any unsaved configuration of the vendor node '${name}'. Run containerlab save, and use --lose-unsaved`;
  // A lab host reads its nodes itself, before the run that stops them.
  const found = host === undefined ? await findLoss(name, topology, topology.attached!) : undefined;
  return found && `${found.loss}. Save it, or use --lose-unsaved`;
}
