import { mapValues } from '../../../base/collections/map-values.ts';
import { suggestsCredentials } from '../../../base/text/secret-names.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import {
  addSecrets,
  findInSettings,
  findLabSecrets,
  guessLabSecrets,
  listLabNames,
  maskByKey,
  withoutNames,
} from '../../../experiment/secrets/find-in-data.ts';
import { findGeneratedWords, findSecretRanges, findSecrets } from '../../../experiment/secrets/find-in-text.ts';
import { joinCommand, listCommands } from '../../../experiment/secrets/lab-commands.ts';
import { createMasker, maskData, type Masker, type QuotedTexts } from '../../../experiment/secrets/masker.ts';
import {
  findPrivateRanges,
  listUrlCredentials,
  selectUnusualValues,
} from '../../../experiment/secrets/private-values.ts';
import { ScenarioSecrets } from '../../../experiment/secrets/scenario-secrets.ts';
import { createSettingsMasker } from '../../../experiment/secrets/settings-masker.ts';
import { formatParamValue } from '../../../input/scenario/params.ts';
import { parseScenario } from '../parse-scenario.ts';

/** A run, or a request for one. */
export type SecretSource = Pick<RunFile, 'plan' | 'scenarioText' | 'labText'> & Partial<Pick<RunFile, 'command'>>;

/** The secrets in the files that a lab mounts. */
export interface FileSecrets {
  readonly secrets: readonly string[];
  /** The words that look like secrets, but have no keyword before them. */
  readonly generatedWords: readonly string[];
  /** The values and the lines of the files that Git does not track. */
  readonly privateValues: readonly string[];
  readonly privateLines: readonly string[];
  /** The texts of the other files. */
  readonly publicTexts: readonly string[];
}

const NO_FILES: FileSecrets = { secrets: [], generatedWords: [], privateValues: [], privateLines: [], publicTexts: [] };

/** The secrets of one run. Everything that is meant for sharing passes through `mask` or `maskData`. */
export class RunSecrets {
  readonly mask: Masker;
  readonly #run: SecretSource;
  readonly #scenario: ScenarioSecrets;
  readonly #isName: (word: string) => boolean;
  readonly #quoted: QuotedTexts;

  constructor(run: SecretSource, files = NO_FILES) {
    const { plan, labText, scenarioText, command = [] } = run;
    const { topology } = plan;
    const params = mapValues(plan.params, formatParamValue);
    const scenario = new ScenarioSecrets(parseScenario(run), params, topology.secrets?.values);
    const labNames = new Set(listLabNames(topology));
    this.#run = run;
    this.#scenario = scenario;
    this.#isName = (word) => labNames.has(word);
    const secrets = [
      ...scenario.listSecrets(),
      ...findInSettings([...plan.probes, ...plan.observers].map((watch) => watch.params)),
      ...findLabSecrets(topology),
      ...findSecrets(labText, 'config'),
      ...files.secrets,
    ];
    const guesses = [
      ...guessLabSecrets(topology),
      ...findGeneratedWords(labText),
      ...scenario.listGeneratedWords(),
      ...files.generatedWords,
    ];
    const names = [plan.file, ...scenario.listNames(), ...labNames];
    // The history identifies runs and results by these texts, so a guess must not change them.
    const identity = [...names, ...this.#maskAssignments(command)];
    const isInIdentity = createWordTest(identity);
    const publicLabText = topology.trackedFiles?.hasLabFile === false ? '' : labText;
    const isPublic = createWordTest([...identity, scenarioText, publicLabText, ...files.publicTexts]);
    const privateValues = [...(topology.secrets?.privateValues ?? []), ...files.privateValues];
    const quoted = [
      ...listUrlCredentials(privateValues),
      ...files.privateLines.map((line) => [line, findPrivateRanges(line, { isPublic })] as const),
      ...listCommands([plan.steps, plan.probes, plan.observers, topology.nodes]).map(
        (words) =>
          [words.join(' '), findSecretRanges(joinCommand(words), 'quote', { isPublic: this.#isName })] as const,
      ),
    ];
    this.#quoted = new Map(quoted.filter(([, ranges]) => ranges.length > 0));
    this.mask = createMasker(
      [...withoutNames(secrets, names), ...selectUnusualValues(privateValues).filter((value) => !isPublic(value))],
      guesses.filter((word) => !isInIdentity(word)),
      this.#quoted,
    );
  }

  maskData<T>(data: T): T {
    return maskData(data, this.mask, this.#quoted);
  }

  /** Masks a line of a lab's file for a diff. */
  maskChangedLine(line: string, file: string): string {
    const isCredentialFile = file
      .split('/')
      .at(-1)!
      .split('.')
      .some((part) => !this.#isName(part) && suggestsCredentials(part));
    return this.mask(line, 'quote', { isPublic: this.#isName, isCredentialFile });
  }

  /** Returns the scenario file without its secrets. Each line keeps its number. */
  maskScenarioText(): string {
    return this.mask(this.#scenario.maskText({ isPublic: this.#isName }), 'config');
  }

  /** Returns a parameter's value as outputs show it. */
  formatParam(name: string, text: string): string {
    return this.#scenario.formatParam(name, text);
  }

  /** Returns the run as the history identifies it. The result does not change if a secret changes. */
  toPublicRun<Run extends Pick<RunFile, 'plan' | 'command'>>(run: Run): Run {
    const { plan } = run;
    const maskSettings = createSettingsMasker(this.#scenario, this.#run.plan.topology);
    const maskWatch = <Watch extends Plan['observers'][number]>(watch: Watch): Watch => ({
      ...watch,
      params: maskSettings(watch.params),
    });
    const params = mapValues(plan.params, (value, name) => {
      const shown = this.formatParam(name, formatParamValue(value));
      return shown === formatParamValue(value) ? value : shown;
    });
    const compare = plan.compare && {
      ...plan.compare,
      baseline: this.formatParam(plan.compare.parameter, plan.compare.baseline),
      expect: plan.compare.expect.map((each) => ({ ...each, of: this.formatParam(plan.compare!.parameter, each.of) })),
    };
    return {
      ...run,
      command: this.#maskAssignments(run.command),
      plan: {
        ...plan,
        ...(compare && { compare }),
        params,
        observers: plan.observers.map(maskWatch),
        probes: plan.probes.map(maskWatch),
      },
    };
  }

  /** Adds the secret parameters to the plan of a generated scenario, which may lack the steps that reveal them. */
  passOn(plan: Plan): Plan {
    const added = this.#scenario.listParamSecrets();
    return added.length === 0 ? plan : { ...plan, topology: addSecrets(plan.topology, { values: added }) };
  }

  /** Returns the plan for display. */
  maskPlan(): Plan {
    const { plan } = this.toPublicRun({ plan: this.#run.plan, command: [] });
    const { secrets: _secrets, ...topology } = plan.topology;
    const nodes = topology.nodes.map((node) => ({ ...node, env: maskByKey(node.env) }));
    return this.maskData({ ...plan, topology: { ...topology, nodes } });
  }

  maskCommand(command: readonly string[]): readonly string[] {
    return this.maskData(this.#maskAssignments(command));
  }

  #maskAssignments(command: readonly string[]): readonly string[] {
    return command.map((word, i) => (command[i - 1] === '--set' ? this.#scenario.formatAssignment(word) : word));
  }
}

/** Returns a test for whether these texts have all words of a value. Most runs never use it, so it is built lazily. */
function createWordTest(texts: readonly string[]): (value: string) => boolean {
  const toWords = (text: string): readonly string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];
  let words: ReadonlySet<string> | undefined;
  return (value) => toWords(value).every((word) => (words ??= new Set(toWords(texts.join('\n')))).has(word));
}
