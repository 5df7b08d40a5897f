import { maxOf, sumBy } from '../../base/collections/lists.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { chooseEndpoints, separateRouters } from './lab/endpoints.ts';
import { existsOn, listFailures, type FailureSelection, type LabFailure } from './lab/failures.ts';
import { getIndicatorKey, type Indicator } from './lab/indicators.ts';
import { matchLabs, type LabMatch } from './lab/match-labs.ts';
import { listRouteDifferences, type RouteDifference } from './lab/route-changes.ts';
import { listServiceIndicators } from './lab/service-indicators.ts';
import { listSteadyIndicators } from './lab/steady-indicators.ts';
import { surveyLab, type LabSurvey, type UnreadyLab } from './lab/survey.ts';
import { deriveTiming, extendTiming, type ReviewTiming } from './lab/timing.ts';
import {
  checkRate,
  chooseFlowsPerPair,
  chooseLargePacketBytes,
  chooseRate,
  hasLossyLink,
  listTrafficIndicators,
  type TrafficPlan,
} from './lab/traffic-indicators.ts';
import { listExcusedNodes } from './lab/excused-nodes.ts';
import { listUnreachedEndpoints } from './lab/unreached-endpoints.ts';
import { requireFullKernel } from './require-full-kernel.ts';
import type { ReviewRunner } from './review-runner.ts';
import { assessFailures, FAILING_SEVERITIES, isClosePass, type Assessment } from './sampling/assess-failures.ts';
import { explainUnconfirmed, findDisagreement, type BootCheck } from './sampling/boot-check.ts';
import { Crossings } from './sampling/crossings.ts';
import type { FailureTrial } from './sampling/failure-trial.ts';
import {
  findMainDifference,
  findWorstSample,
  judgeCase,
  type CaseJudgement,
  type OldValues,
  type ValueDifference,
} from './sampling/judge.ts';
import { LabExperiment, STEADY_MS } from './sampling/lab-experiment.ts';
import { testPredictions } from './sampling/prediction-test.ts';
import { RouteEvidence } from './sampling/route-evidence.ts';
import { STEADY_CASE, type CaseSample, type ReviewCase } from './sampling/sample.ts';
import { getRoundSeed, Sampler, type RoundOptions } from './sampling/sampler.ts';
import type { ScheduledCase } from './sampling/scheduled-case.ts';
import { tryLongFailure } from './sampling/slow-failover.ts';
import { draftUserScenario, readUserRun, type UserScenario } from './sampling/user-scenario.ts';
import { exceedsMoments, listHidingKeys } from './sampling/worst-moment.ts';
import { listSides, mapSides, mapSidesAsync, type PerSide, type Side } from './sides.ts';

export interface ReviewSettings extends FailureSelection {
  readonly seeds: Readonly<Record<Side, number>>;
  /** The number of rounds that every case gets. */
  readonly moments: number;
  readonly tolerance: number;
  readonly holdMs: number | undefined;
  readonly recoveryMs: number | undefined;
  readonly rate: number | undefined;
  /** The longest outage with which an audit passes. */
  readonly maxOutageMs: number | undefined;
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

/** Is told about a case as soon as a run from boot has confirmed its difference. */
export type DifferenceListener = (scheduled: ScheduledCase, judgement: CaseJudgement, timing: ReviewTiming) => void;

/** The highest finite value of the old side, by the kinds of failure and the key of the value. */
type References = ReadonlyMap<string, ReadonlyMap<string, number>>;

/** These samples decide which indicators are followed. An indicator that depends on the seed must be noticed here. */
const MIN_STEADY_ROUNDS = 2;
/** The seed sets the distance between the timers of two nodes, which the search cannot change. */
const CLOSE_PASS_ROUNDS = 5;
/** Most differences that are due to chance are gone after this many rounds. */
const SUSPECT_ROUNDS = 3;

/**
 * Surveys the labs, and searches the worst moment of each of their failures. A comparison spends more seeds on the cases
 * in which the sides differ.
 */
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
  /** The settings of the lab that keep the flows of a pair on one path. */
  unspread: readonly string[] = [];
  crossings = new Crossings({});
  readonly #runner: ReviewRunner;
  readonly #onDifference: DifferenceListener | undefined;
  #sampler: Sampler | undefined;
  #experiments: PerSide<LabExperiment> = {};
  /** The number of wrong predictions in the cases that have been examined so far. */
  #missCount = Promise.resolve(0);

  constructor(
    topologies: PerSide<Topology>,
    settings: ReviewSettings,
    runner: ReviewRunner,
    onDifference?: DifferenceListener,
  ) {
    this.topologies = topologies;
    this.settings = settings;
    this.#runner = runner;
    this.#onDifference = onDifference;
  }

  /** The samples so far, and the samples that are planned so far. */
  get progress(): { readonly done: number; readonly planned: number } {
    const planned = sumBy(this.cases, ({ plannedRounds, reviewCase }) => plannedRounds * reviewCase.sides.length);
    return { done: this.#sampler?.sampleCount ?? 0, planned };
  }

  async run(): Promise<void> {
    await requireFullKernel(this.#runner, this.topologies, this.settings);
    const setup = await this.#survey();
    if (setup === undefined) return;
    await this.#runner.resume?.();
    this.setup = setup;
    this.#sampler = new Sampler(this.#runner, this.settings.seeds);
    const indicators = mapSides(setup.surveys, (survey, side) => {
      const flows = listTrafficIndicators(side, setup);
      return [...flows, ...listServiceIndicators(survey, side, setup.traffic, flows)];
    });
    const steady = this.#addSteadyCase(setup, indicators);
    await this.#takePlannedRounds();
    this.#addFailureCases(setup, indicators, steady);
    for (const scenario of this.settings.scenarios) this.#addScenarioCase(scenario);
    if (this.topologies.old === undefined) {
      await Promise.all(this.cases.flatMap((each) => (each.rounds === 0 ? this.#takeCrossedRound(each) : [])));
      this.crossings.planRounds(this.cases);
      await this.#takePlannedRounds();
      await this.#repeatClosePasses();
      await this.#confirmFindings();
    } else {
      await this.#examine(false);
      this.crossings.planRounds(this.cases);
      for (const [each, { gaps }] of this.judge())
        if (gaps.length > 0) each.plannedRounds = Math.max(each.plannedRounds, 2 * this.settings.moments);
      await this.#takePlannedRounds();
      // Rare differences are the most expensive part of a review, and they cannot change a failure.
      if (!this.#hasFailed()) await this.#examine(true);
    }
  }

  #assess(): readonly Assessment[] {
    return assessFailures(this.cases, this.setup!, this.settings.maxOutageMs);
  }

  /** The runs of one seed start from the same checkpoint, so one of its findings is repeated from boot for all. */
  async #confirmFindings(): Promise<void> {
    const findings = this.#assess().filter(({ severity }) => FAILING_SEVERITIES.includes(severity));
    const checks = [...Map.groupBy(findings, ({ evidence }) => evidence[0]!.sample.seed).values()].map(
      async (group) => {
        const [{ scheduled, evidence }] = group as [Assessment];
        await this.#checkFromBoot(scheduled, evidence[0]!.sample, 'worse');
        for (const each of group) each.scheduled.bootCheck = scheduled.bootCheck!;
      },
    );
    await Promise.all(checks);
  }

  /** Gives more seeds to each failure that is only just within the limit, until the audit fails. */
  async #repeatClosePasses(): Promise<void> {
    for (;;) {
      const all = this.#assess();
      const close = all.filter(
        (each) => isClosePass(each, this.settings.maxOutageMs) && each.scheduled.rounds < CLOSE_PASS_ROUNDS,
      );
      if (close.length === 0 || all.some(({ severity }) => FAILING_SEVERITIES.includes(severity))) return;
      for (const { scheduled } of close) scheduled.plannedRounds = scheduled.rounds + 1;
      await this.#takePlannedRounds();
    }
  }

  /** Compares the sides in every case, with the samples so far. */
  judge(): ReadonlyMap<ScheduledCase, CaseJudgement> {
    const references = this.#findReferences();
    return new Map(this.cases.map((each) => [each, this.#judgeCase(each, references)]));
  }

  #judgeCase(
    { failure, reviewCase, predicted }: ScheduledCase,
    references: References | undefined,
    samples = reviewCase.samples,
  ): CaseJudgement {
    const settings = { minSamples: this.settings.moments, tolerance: this.settings.tolerance, predicted };
    if (failure === undefined || existsOn(failure, 'old')) return judgeCase(samples, settings);
    // The failure of a new element is compared with the worst failure of the same kind that the old lab survived.
    const getOldValues: OldValues = (of) => {
      if (of.phase !== 'run' && (of.phase !== 'failure' || of.indicator?.type !== 'traffic')) return undefined;
      const worst = references?.get(getKinds(failure))?.get(of.key) ?? 0;
      const reference = of.type === 'outage' && worst === 0 ? (this.setup?.timing.holdMs ?? 0) : worst;
      return samples.new.map(() => reference);
    };
    const { differences, gaps } = judgeCase(samples, settings, getOldValues);
    return { differences: differences.filter(({ change }) => change === 'worse'), gaps };
  }

  /**
   * Gives each case at least one round, and follows a difference up at once. A case waits only for the results of earlier
   * cases, so the set of runs does not depend on the order in which they end.
   * @param isPatient whether to follow the differences that only some rounds show
   */
  async #examine(isPatient: boolean): Promise<void> {
    const byRank = [...Map.groupBy(this.cases, (each) => this.#rank(each))].sort(([a], [b]) => a - b);
    const work: Promise<unknown>[] = [];
    const routes = new RouteEvidence(this.#runner, this.#sampler!, this.#experiments);
    let references: Promise<References> | undefined;
    for (const each of byRank.flatMap(([, cases]) => cases)) {
      if (!each.reviewCase.sides.includes('old')) references ??= this.#missCount.then(() => this.#findReferences());
      const [earlierMissCount, ownReferences] = [this.#missCount, references];
      const examined = Promise.all([ownReferences, each.rounds === 0 && this.#takeCrossedRound(each)]).then(
        async ([known]) => {
          const listDifferences = (): readonly ValueDifference[] =>
            this.#judgeCase(each, known, this.crossings.listSamples(each)).differences;
          const isExplained = !isPatient && routes.explains(each.failure, listDifferences());
          const missCount = await testPredictions({
            listDifferences,
            takeRound: (lead) =>
              this.#takeCrossedRound(each, {
                isUrgent: true,
                keepsMoments: lead !== undefined && exceedsMoments(lead, each.reviewCase),
              }),
            onConfirmed: (confirmed) => (each.predicted = new Map([...(each.predicted ?? []), ...confirmed])),
            checkRoutes: isExplained ? (round) => routes.holdsIn(round) : undefined,
            isPatient,
            tolerance: this.settings.tolerance,
            earlierMissCount,
          });
          if (missCount > 0 && !isPatient) each.plannedRounds = Math.max(each.plannedRounds, SUSPECT_ROUNDS);
          return { missCount, judgement: this.#judgeCase(each, known) };
        },
      );
      this.#missCount = Promise.all([earlierMissCount, examined]).then(([earlier, own]) => earlier + own.missCount);
      work.push(examined.then(({ judgement }) => this.#confirmDifference(each, judgement)));
    }
    await Promise.all([this.#missCount, ...work]);
  }

  /** Returns a lower number for a case that is more likely to differ. Failures of new elements need all others first. */
  #rank({ failure }: ScheduledCase): number {
    if (failure === undefined) return 0;
    if (!existsOn(failure, 'old')) return 6;
    if (failure.parts.length > 1) return 5;
    const [before, after] = listSides(this.#experiments).map(([, experiment]) =>
      JSON.stringify(
        (['always', 'by-chance'] as const).map((how) => experiment.listExposedFlows(failure, how).map(getIndicatorKey)),
      ),
    );
    // Only a timer detects a silent failure, so it causes the longest outages.
    return (before === after ? 3 : 1) + Number(getKinds(failure) !== 'black-hole');
  }

  #hasFailed(): boolean {
    return [...this.judge()].some(([{ bootCheck }, judgement]) => {
      const change = findMainDifference(judgement)?.change ?? 'better';
      return change !== 'better' && explainUnconfirmed(bootCheck, change) === undefined;
    });
  }

  /** Repeats the worst sample of a confirmed difference from boot, unless that has been done. */
  async #confirmDifference(scheduled: ScheduledCase, judgement: CaseJudgement): Promise<void> {
    const main = findMainDifference(judgement);
    if (main === undefined || scheduled.bootCheck?.change === main.change) return;
    const twin = findWorstSample(scheduled.reviewCase.samples[main.change === 'better' ? 'old' : 'new'], main.of)!;
    if (await this.#checkFromBoot(scheduled, twin, main.change))
      this.#onDifference?.(scheduled, judgement, scheduled.timing ?? this.setup!.timing);
  }

  /** Returns true if the run from boot agrees with its twin. A disagreement is never replaced by a later check. */
  async #checkFromBoot(scheduled: ScheduledCase, twin: CaseSample, change: BootCheck['change']): Promise<boolean> {
    const fromBoot = await this.#sampler!.repeatFromBoot(
      scheduled.reviewCase,
      change === 'better' ? 'old' : 'new',
      twin,
    );
    const disagreement = scheduled.bootCheck?.disagreement ?? findDisagreement(twin, fromBoot, this.settings.tolerance);
    scheduled.bootCheck = { change, disagreement };
    return disagreement === undefined;
  }

  async #survey(): Promise<ReviewSetup | undefined> {
    const { seeds, endpoints, rate, maxOutageMs } = this.settings;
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
    const chosen = chooseEndpoints(surveys, match, endpoints);
    const audited = surveys.old === undefined ? surveys.new : undefined;
    const leadsWithHosts =
      audited !== undefined && endpoints.length === 0 && chosen.endpoints.some(({ isRouter }) => !isRouter);
    // A database server can be a router, and its clients need their flows to it.
    const traffic = leadsWithHosts && !audited.signals.has('database.primaries') ? separateRouters(chosen) : chosen;
    const all = listSides(surveys).map(([, survey]) => survey);
    const flowsPerPair = chooseFlowsPerPair(traffic, all);
    if (rate !== undefined) checkRate(rate, traffic, flowsPerPair);
    const routeDifferences =
      surveys.old && surveys.new ? listRouteDifferences({ old: surveys.old, new: surveys.new }, match) : [];
    return {
      surveys,
      match,
      traffic,
      routeDifferences,
      timing: deriveTiming(all, this.settings),
      rate: rate ?? chooseRate(traffic, all, flowsPerPair, maxOutageMs),
      flowsPerPair,
      leadsWithHosts,
      largePacketBytes: chooseLargePacketBytes(all),
    };
  }

  #addSteadyCase(setup: ReviewSetup, indicators: PerSide<readonly Indicator[]>): ReviewCase {
    const { old: oldSurvey, new: newSurvey } = setup.surveys;
    const labs = oldSurvey &&
      newSurvey && {
        ...setup,
        surveys: { old: oldSurvey, new: newSurvey },
        virtualAddresses: setup.traffic.virtualAddresses,
      };
    const experiments = mapSides(setup.surveys, (survey, side) => {
      const all = [...(indicators[side] ?? []), ...(labs ? listSteadyIndicators(labs, side) : [])];
      return new LabExperiment(side, survey, setup.timing.warmupMs, all);
    });
    const reviewCase: ReviewCase = {
      id: STEADY_CASE,
      sides: listSides(experiments).map(([side]) => side),
      samples: { old: [], new: [] },
      draftScenario: (side, origin, limits) => experiments[side]!.draft(undefined, origin, limits),
      readRun: (side, run) => experiments[side]!.readSteady(run),
    };
    this.cases.push({ reviewCase, rounds: 0, plannedRounds: Math.max(MIN_STEADY_ROUNDS, this.settings.moments) });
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
    const isLossy = listSides(surveys).some(([, survey]) => hasLossyLink(survey));
    // A small permanent loss may have spared a flow so far.
    const getBackgroundRatio = (indicator: Indicator): number | undefined =>
      ratios.get(getIndicatorKey(indicator)) ?? (isLossy && indicator.type === 'traffic' ? 0 : undefined);
    this.#experiments = mapSides(
      surveys,
      (survey, side) =>
        new LabExperiment(
          side,
          survey,
          timing.warmupMs,
          (indicators[side] ?? [])
            .filter(isFollowed)
            .map((each) => ({ ...each, backgroundRatio: getBackgroundRatio(each) })),
        ),
    );
    this.unspread = samples[0]?.unspread ?? [];
    this.crossings = new Crossings(this.#experiments, this.unspread.length > 0 ? 1 : setup.flowsPerPair);
    for (const failure of listFailures([...match.links, ...match.nodes], this.settings)) {
      const reviewCase: ReviewCase = {
        id: failure.id,
        sides: steady.sides.filter((side) => existsOn(failure, side)),
        samples: { old: [], new: [] },
        draftScenario: (side, origin, limits) =>
          this.#experiments[side]!.draft(this.#toTrial(scheduled), origin, limits),
        readRun: (side, run) => this.#experiments[side]!.readFailure(run, this.#toTrial(scheduled)),
      };
      const scheduled: ScheduledCase = { reviewCase, failure, rounds: 0, plannedRounds: this.settings.moments };
      this.cases.push(scheduled);
    }
  }

  #toTrial({ failure, timing, unsearchedKeys = [] }: ScheduledCase): FailureTrial {
    const setup = this.setup!;
    return {
      failure: failure!,
      timing: timing ?? setup.timing,
      isAudit: this.topologies.old === undefined,
      excusedNodes: listExcusedNodes(failure!, setup),
      unsearchedKeys,
    };
  }

  #addScenarioCase(scenario: UserScenario): void {
    const reviewCase: ReviewCase = {
      id: `scenario ${scenario.label}`,
      sides: listSides(this.topologies).map(([side]) => side),
      samples: { old: [], new: [] },
      draftScenario: (_side, { seed }) => draftUserScenario(scenario, seed),
      readRun: (_side, { report }) => readUserRun(report),
    };
    this.cases.push({ reviewCase, scenario, rounds: 0, plannedRounds: this.settings.moments });
  }

  async #takeRound(scheduled: ScheduledCase, round: number, options: RoundOptions): Promise<void> {
    await this.#sampler!.takeRound(scheduled.reviewCase, round, options);
    scheduled.rounds += 1;
  }

  /** Gives the cases this many rounds. A case starts again if its samples show that it needs another kind of run. */
  async #takeRounds(counts: ReadonlyMap<ScheduledCase, number>, options: RoundOptions): Promise<void> {
    const due = [...counts].flatMap(([each, count]) =>
      Array.from({ length: count - each.rounds }, (_, i) => ({ each, round: each.rounds + i })),
    );
    // The runs of one round share their checkpoints.
    due.sort((a, b) => a.round - b.round);
    const taken = due.map(({ each, round }) => ({ each, done: this.#takeRound(each, round, options) }));
    const revisions = [...Map.groupBy(taken, ({ each }) => each)].map(async ([each, rounds]) => {
      await Promise.all(rounds.map(({ done }) => done));
      if (!(await this.#extendFailure(each)) && !this.#narrowSearch(each)) return;
      each.rounds = 0;
      this.#sampler!.discard(each.reviewCase);
      await this.#takeRounds(new Map([[each, counts.get(each)!]]), { ...options, keepsMoments: false });
    });
    await Promise.all(revisions);
  }

  /** Returns true if a failover has turned out to need a longer failure, which the case then gets. */
  async #extendFailure(scheduled: ScheduledCase): Promise<boolean> {
    const { failure, reviewCase, longFailure } = scheduled;
    const { topologies, settings } = this;
    // The failure of a new element has no counterpart that could look equal.
    if (failure === undefined || reviewCase.sides.length < listSides(topologies).length) return false;
    const { surveys, match } = this.setup!;
    const setup = {
      runner: this.#runner,
      experiments: this.#experiments,
      topologies,
      match,
      tolerance: settings.tolerance,
    };
    const trial = this.#toTrial(scheduled);
    const long = await tryLongFailure(setup, trial, reviewCase, longFailure);
    if (long === undefined) return false;
    scheduled.longFailure = long;
    if (long.failoverMs === undefined) return await this.#extendFailure(scheduled);
    const all = listSides(surveys).map(([, survey]) => survey);
    scheduled.timing = extendTiming(all, trial.timing, long.failoverMs);
    return true;
  }

  /** Returns true if the search must leave out further permanent outages, which it then does. */
  #narrowSearch(scheduled: ScheduledCase): boolean {
    if (scheduled.failure === undefined) return false;
    const trial = this.#toTrial(scheduled);
    const hiding = listHidingKeys(trial, scheduled.reviewCase);
    scheduled.unsearchedKeys = [...trial.unsearchedKeys, ...hiding];
    return hiding.length > 0;
  }

  #takeCrossedRound(scheduled: ScheduledCase, options: RoundOptions = {}): Promise<boolean> {
    return this.crossings.takeRounds(scheduled, () => {
      scheduled.plannedRounds = Math.max(scheduled.plannedRounds, scheduled.rounds + 1);
      return this.#takeRounds(new Map([[scheduled, scheduled.rounds + 1]]), options);
    });
  }

  #takePlannedRounds(): Promise<void> {
    return this.#takeRounds(new Map(this.cases.map((each) => [each, each.plannedRounds])), {});
  }

  #findReferences(): References {
    const byKinds = Map.groupBy(this.cases, ({ failure }) => (failure ? getKinds(failure) : ''));
    return new Map(
      [...byKinds].map(([kinds, cases]) => {
        const readings = cases.flatMap(({ reviewCase }) =>
          reviewCase.samples.old.flatMap((sample) => [...sample.readings.values()]),
        );
        const finite = Map.groupBy(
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
