import { groupBy } from '../collections/group-by.ts';
import { maxOf, sumBy } from '../collections/lists.ts';
import type { Topology } from '../lab/topology.ts';
import { chooseEndpoints } from './lab/endpoints.ts';
import { existsOn, listFailures, type FailureSelection, type LabFailure } from './lab/failures.ts';
import { getIndicatorKey, type Indicator } from './lab/indicators.ts';
import { matchLabs, type LabMatch } from './lab/match-labs.ts';
import { listRouteDifferences, type RouteDifference } from './lab/route-changes.ts';
import { listServiceIndicators } from './lab/service-indicators.ts';
import { listSteadyIndicators } from './lab/steady-indicators.ts';
import { surveyLab, type LabSurvey, type UnreadyLab } from './lab/survey.ts';
import { deriveTiming, type ReviewTiming } from './lab/timing.ts';
import {
  chooseLargePacketBytes,
  chooseRate,
  listTrafficIndicators,
  type TrafficPlan,
} from './lab/traffic-indicators.ts';
import { listUnreachedEndpoints } from './lab/unreached-endpoints.ts';
import { requireFullKernel } from './require-full-kernel.ts';
import type { ReviewRunner } from './review-runner.ts';
import {
  getMaxPValue,
  judgeCase,
  planRounds,
  type CaseJudgement,
  type JudgeSettings,
  type OldValues,
} from './sampling/judge.ts';
import { LabExperiment, STEADY_MS } from './sampling/lab-experiment.ts';
import type { CaseSample, ReviewCase } from './sampling/sample.ts';
import { getRoundSeed, Sampler, type FailureCase } from './sampling/sampler.ts';
import { draftUserScenario, readUserRun, type UserScenario } from './sampling/user-scenario.ts';
import { listSides, mapSides, mapSidesAsync, type PerSide, type Side } from './sides.ts';

export interface ReviewSettings extends FailureSelection {
  readonly seeds: Readonly<Record<Side, number>>;
  /** The number of rounds that every case gets. */
  readonly moments: number;
  readonly tolerance: number;
  readonly holdMs: number | undefined;
  readonly recoveryMs: number | undefined;
  readonly rate: number | undefined;
  readonly endpoints: readonly string[];
  readonly scenarios: readonly UserScenario[];
}

/** The facts that a review derives from the surveys of its labs. */
export interface ReviewSetup extends TrafficPlan {
  readonly surveys: PerSide<LabSurvey>;
  readonly match: LabMatch;
  readonly timing: ReviewTiming;
  readonly routeDifferences: readonly RouteDifference[];
}

/** A case with the number of rounds that it has had, and the number that it should get. */
export interface ScheduledCase {
  readonly reviewCase: ReviewCase;
  readonly failure?: LabFailure;
  readonly scenario?: UserScenario;
  readonly takeSample?: (side: Side, round: number) => Promise<void>;
  rounds: number;
  plannedRounds: number;
}

/** If no flow always crosses a link, the flows that may cross it get this many chances in total. */
const CHANCES_PER_LINK = 6;
/** These samples decide which indicators are followed. An indicator that depends on the seed must be noticed here. */
const MIN_STEADY_ROUNDS = 2;

/** Surveys the labs, tries their failures, and spends more runs on the cases in which the sides differ. */
export class Review {
  readonly settings: ReviewSettings;
  readonly topologies: PerSide<Topology>;
  readonly cases: ScheduledCase[] = [];
  unready: PerSide<UnreadyLab> = {};
  /** The sides whose survey has not ended. */
  readonly surveying = new Set<Side>();
  setup: ReviewSetup | undefined;
  /** The indicators that are followed during failures, and those that are left out because they are violated anyway. */
  followed: readonly Indicator[] = [];
  unfollowed: readonly Indicator[] = [];
  /** The endpoints whose traffic does not work in any of the labs, even without failures. */
  unreached: readonly string[] = [];
  readonly #runner: ReviewRunner;
  #sampler: Sampler | undefined;
  #experiments: PerSide<LabExperiment> = {};

  constructor(topologies: PerSide<Topology>, settings: ReviewSettings, runner: ReviewRunner) {
    this.topologies = topologies;
    this.settings = settings;
    this.#runner = runner;
  }

  /** The samples so far, and the samples that are planned so far. */
  get progress(): { readonly done: number; readonly planned: number } {
    const countSides = ({ failure }: ScheduledCase): number =>
      listSides(this.topologies).filter(([side]) => failure === undefined || existsOn(failure, side)).length;
    const planned = sumBy(this.cases, (each) => each.plannedRounds * countSides(each));
    return { done: this.#sampler?.sampleCount ?? 0, planned };
  }

  async run(): Promise<void> {
    await requireFullKernel(this.#runner, this.topologies, this.settings);
    const setup = await this.#survey();
    if (setup === undefined) return;
    await this.#runner.resume?.();
    const sampler = new Sampler({ runner: this.#runner, timing: setup.timing, ...this.settings });
    this.setup = setup;
    this.#sampler = sampler;
    const indicators = mapSides(setup.surveys, (survey, side) => {
      const flows = listTrafficIndicators(side, setup);
      return [...flows, ...listServiceIndicators(survey, side, setup.traffic, flows)];
    });
    const steady = this.#addSteadyCase(setup, sampler, indicators);
    await this.#runPlannedRounds(sampler);
    this.#addFailureCases(setup, indicators, steady);
    for (const scenario of this.settings.scenarios) this.#addScenarioCase(scenario, sampler);
    do {
      await this.#runPlannedRounds(sampler);
      if (this.topologies.old === undefined) return;
      const settings = this.#getJudgeSettings();
      for (const [each, judgement] of this.judge()) each.plannedRounds = planRounds(judgement, each.rounds, settings);
    } while (this.cases.some(({ rounds, plannedRounds }) => plannedRounds > rounds));
  }

  /** Compares the sides in every case, with the samples so far. */
  judge(): ReadonlyMap<ScheduledCase, CaseJudgement> {
    const settings = this.#getJudgeSettings();
    const references = this.#findReferences();
    return new Map(
      this.cases.map((each) => {
        const { failure, reviewCase } = each;
        if (failure === undefined || existsOn(failure, 'old')) return [each, judgeCase(reviewCase.samples, settings)];
        // The failure of a new element is compared with the worst failure of the same kind that the old lab survived.
        const getOldValues: OldValues = (of) => {
          if (of.phase !== 'run' && (of.phase !== 'failure' || of.indicator?.type !== 'traffic')) return undefined;
          const worst = references.get(getKinds(failure))?.get(of.key) ?? 0;
          const reference = of.type === 'outage' && worst === 0 ? (this.setup?.timing.holdMs ?? 0) : worst;
          return reviewCase.samples.new.map(() => reference);
        };
        const { differences, gaps } = judgeCase(reviewCase.samples, settings, getOldValues);
        return [each, { differences: differences.filter(({ change }) => change === 'worse'), gaps }];
      }),
    );
  }

  async #survey(): Promise<ReviewSetup | undefined> {
    const { seeds, endpoints, rate } = this.settings;
    const results = await mapSidesAsync(this.topologies, async (topology, side) => {
      this.surveying.add(side);
      const result = await surveyLab(this.#runner, side, topology, getRoundSeed(seeds[side], 0));
      this.surveying.delete(side);
      return result;
    });
    this.unready = Object.fromEntries(listSides(results).filter(([, result]) => 'reason' in result));
    if (listSides(this.unready).length > 0) return undefined;
    const surveys = results as PerSide<LabSurvey>;
    const match = matchLabs(surveys);
    const traffic = chooseEndpoints(surveys, match, endpoints);
    const all = listSides(surveys).map(([, survey]) => survey);
    const routeDifferences =
      surveys.old && surveys.new ? listRouteDifferences({ old: surveys.old, new: surveys.new }, match) : [];
    return {
      surveys,
      match,
      traffic,
      routeDifferences,
      timing: deriveTiming(all, this.settings),
      rate: rate ?? chooseRate(traffic, all),
      largePacketBytes: chooseLargePacketBytes(all),
    };
  }

  #addSteadyCase(setup: ReviewSetup, sampler: Sampler, indicators: PerSide<readonly Indicator[]>): ReviewCase {
    const { old: oldSurvey, new: newSurvey } = setup.surveys;
    const labs = oldSurvey &&
      newSurvey && {
        ...setup,
        surveys: { old: oldSurvey, new: newSurvey },
        virtualAddresses: setup.traffic.virtualAddresses,
      };
    const experiments = mapSides(setup.surveys, (survey, side) => {
      const all = [...(indicators[side] ?? []), ...(labs ? listSteadyIndicators(labs, side) : [])];
      return new LabExperiment(side, survey, setup.timing, all);
    });
    const reviewCase: ReviewCase = {
      id: 'no failure',
      samples: { old: [], new: [] },
      draftScenario: (side, { seed }, limits) => experiments[side]!.draftWithChecks([], seed, limits),
    };
    const takeSample = async (side: Side, round: number): Promise<void> => {
      const experiment = experiments[side]!;
      const draft = experiment.draft([], sampler.getSeed(side, round));
      sampler.add(reviewCase, side, round, await this.#runner.run(side, draft, (run) => experiment.readSteady(run)));
    };
    this.cases.push({
      reviewCase,
      takeSample,
      rounds: 0,
      plannedRounds: Math.max(MIN_STEADY_ROUNDS, this.settings.moments),
    });
    return reviewCase;
  }

  #addFailureCases(setup: ReviewSetup, indicators: PerSide<readonly Indicator[]>, steady: ReviewCase): void {
    const { surveys, match, timing } = setup;
    const samples = [...steady.samples.old, ...steady.samples.new];
    const ratios = measureBackground(samples);
    const keys = listSides(indicators).map(([, list]) => new Set(list.map(getIndicatorKey)));
    const isFollowed = (indicator: Indicator): boolean =>
      ratios.get(getIndicatorKey(indicator)) !== Infinity && keys.every((set) => set.has(getIndicatorKey(indicator)));
    this.followed = (indicators.new ?? []).filter(isFollowed);
    this.unfollowed = [
      ...new Map(
        listSides(indicators).flatMap(([, list]) => list.map((each) => [getIndicatorKey(each), each])),
      ).values(),
    ].filter((each) => !isFollowed(each));
    const ratiosBySide = listSides(surveys).map(([side]) => measureBackground(steady.samples[side]));
    const isDead = (each: Indicator): boolean =>
      ratiosBySide.every((side) => side.get(getIndicatorKey(each)) === Infinity);
    this.unreached = listUnreachedEndpoints(setup.traffic.endpoints, indicators.new ?? [], isDead);
    if (this.followed.length === 0) return;
    const isLossy = listSides(surveys).some(([, { topology }]) =>
      topology.links.some(({ properties }) => properties?.lossRatio),
    );
    // A small permanent loss may have spared a flow so far.
    const getBackgroundRatio = (indicator: Indicator): number | undefined =>
      ratios.get(getIndicatorKey(indicator)) ?? (isLossy && indicator.type === 'traffic' ? 0 : undefined);
    this.#experiments = mapSides(
      surveys,
      (survey, side) =>
        new LabExperiment(
          side,
          survey,
          timing,
          (indicators[side] ?? [])
            .filter(isFollowed)
            .map((each) => ({ ...each, backgroundRatio: getBackgroundRatio(each) })),
        ),
    );
    for (const failure of listFailures([...match.links, ...match.nodes], this.settings)) {
      const reviewCase: ReviewCase = {
        id: failure.id,
        samples: { old: [], new: [] },
        draftScenario: (side, { seed, momentMs }, limits) =>
          this.#experiments[side]!.draftWithChecks([{ failure, momentMs }], seed, limits),
      };
      const plannedRounds = Math.max(this.settings.moments, this.#countRoundsToHit(failure));
      this.cases.push({ reviewCase, failure, rounds: 0, plannedRounds });
    }
  }

  /** With equal-cost paths, a failure can miss all flows. One kind of failure is enough to notice a new path. */
  #countRoundsToHit(failure: LabFailure): number {
    const experiment = this.#experiments.new;
    const kind = this.settings.kinds.includes('black-hole') ? 'black-hole' : this.settings.kinds[0];
    if (getKinds(failure) !== kind || experiment?.listExposedFlows(failure, 'always').length !== 0) return 1;
    const flowCount = experiment.listExposedFlows(failure, 'by-chance').length;
    return flowCount === 0 ? 1 : Math.ceil(CHANCES_PER_LINK / flowCount);
  }

  #addScenarioCase(scenario: UserScenario, sampler: Sampler): void {
    const reviewCase: ReviewCase = {
      id: `scenario ${scenario.label}`,
      samples: { old: [], new: [] },
      draftScenario: (_side, { seed, momentMs }) => draftUserScenario(scenario, seed, momentMs),
    };
    const takeSample = async (side: Side, round: number): Promise<void> => {
      const draft = draftUserScenario(
        scenario,
        sampler.getSeed(side, round),
        sampler.getMomentMs(reviewCase.id, round),
      );
      sampler.add(reviewCase, side, round, await this.#runner.run(side, draft, ({ report }) => readUserRun(report)));
    };
    this.cases.push({ reviewCase, scenario, takeSample, rounds: 0, plannedRounds: this.settings.moments });
  }

  async #runPlannedRounds(sampler: Sampler): Promise<void> {
    const due = this.cases.flatMap((each) =>
      Array.from({ length: each.plannedRounds - each.rounds }, (_, i) => ({ each, round: each.rounds + i })),
    );
    const work = [...groupBy(due, ({ round }) => round)].flatMap(([round, entries]) => {
      const failureCases = entries.flatMap(({ each: { reviewCase, failure } }): FailureCase[] =>
        failure === undefined ? [] : [{ ...reviewCase, failure }],
      );
      return [
        sampler.sampleFailures(failureCases, round, this.#experiments),
        ...entries.flatMap(({ each }) =>
          listSides(this.topologies).flatMap(([side]) => each.takeSample?.(side, round) ?? []),
        ),
      ];
    });
    await Promise.all(work);
    for (const each of this.cases) each.rounds = each.plannedRounds;
  }

  #getJudgeSettings(): JudgeSettings {
    const { moments: minSamples, tolerance } = this.settings;
    const cases = this.cases.map(({ reviewCase }) => reviewCase);
    return { minSamples, tolerance, maxPValue: getMaxPValue(cases, tolerance) };
  }

  /** Returns the highest finite value of the old side, by the kinds of failure and the key of the value. */
  #findReferences(): ReadonlyMap<string, ReadonlyMap<string, number>> {
    const byKinds = groupBy(this.cases, ({ failure }) => (failure ? getKinds(failure) : ''));
    return new Map(
      [...byKinds].map(([kinds, cases]) => {
        const readings = cases.flatMap(({ reviewCase }) =>
          reviewCase.samples.old.flatMap((sample) => [...sample.readings.values()]),
        );
        const finite = groupBy(
          readings.filter(({ value }) => Number.isFinite(value)),
          ({ of }) => of.key,
        );
        return [kinds, new Map([...finite].map(([key, list]) => [key, maxOf(list.map(({ value }) => value ?? 0))]))];
      }),
    );
  }
}

/** Returns the highest share of the time for which each indicator was violated. It is infinite if it did not work. */
function measureBackground(steadySamples: readonly CaseSample[]): ReadonlyMap<string, number> {
  const ratios = new Map<string, number>();
  for (const { of, value } of steadySamples.flatMap(({ readings }) => [...readings.values()])) {
    const key = of.indicator && getIndicatorKey(of.indicator);
    if (key !== undefined) ratios.set(key, Math.max(ratios.get(key) ?? 0, (value ?? Infinity) / STEADY_MS));
  }
  return ratios;
}

function getKinds({ parts }: LabFailure): string {
  return parts
    .map(({ kind }) => kind)
    .sort()
    .join();
}
