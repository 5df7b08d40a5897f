import { rejectOtherToolFile } from './other-tool-file.ts';
import { ProblemCollector } from './problem-collector.ts';
import { checkScenarioRules } from './rules.ts';
import { scenarioSchema, type ScenarioData } from './schema.ts';
import { parseWithSchema } from './schema-problems.ts';
import { checkVariantRules } from './variant-rules.ts';
import { readYaml, type YamlDocument } from './yaml.ts';

/** A scenario file that matches the schema. Its names and expressions are resolved later, by the plan. */
export interface Scenario {
  /** The path as given by the user. */
  readonly file: string;
  readonly text: string;
  readonly document: YamlDocument;
  readonly data: ScenarioData;
  readonly lab: ScenarioLab;
}

export type ScenarioLab =
  /** A lab file, relative to the scenario file. */
  | { readonly type: 'file'; readonly file: string }
  /** An existing lab, identified by its name. */
  | { readonly type: 'attach'; readonly name: string };

/**
 * Parses and validates the text of a scenario file.
 * @throws ChaosError 'invalid' with every problem and its position
 */
export function readScenario(text: string, file: string): Scenario {
  rejectOtherToolFile(text, file);
  const document = readYaml(text, file);
  const problems = new ProblemCollector(document);
  rejectLabFile(problems);
  parseWithSchema(problems, [], scenarioSchema, document.value);
  problems.throwIfAny();
  const data = scenarioSchema.parse(document.value);
  checkScenarioRules(data, problems);
  checkVariantRules(data, problems);
  problems.throwIfAny();
  return { file, text, document, data, lab: toScenarioLab(data) };
}

/** Rejects a lab file that was passed as a scenario with one message, instead of an error for each key. */
function rejectLabFile(problems: ProblemCollector): void {
  const { document } = problems;
  if (!document.has(['topology']) || document.has(['lab'])) return;
  const { file } = document.positionOf([]);
  problems.addAtKey(['topology'], 'this is a lab file, not a scenario', {
    expected: "a scenario that names its lab with 'lab: FILE'",
    hint: `to start this lab, run: chaos lab up ${file}`,
  });
  problems.throwIfAny();
}

function toScenarioLab({ lab }: ScenarioData): ScenarioLab {
  if (typeof lab === 'string') return { type: 'file', file: lab };
  if ('attach' in lab) return { type: 'attach', name: lab.attach };
  return { type: 'file', file: lab.file };
}
