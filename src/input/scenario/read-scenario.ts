import { isMap } from '../../base/collections/is-map.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { isComposeFile, rejectOtherToolFile } from './other-tool-file.ts';
import { resolveParams, type ParamOverrides, type Params } from './params.ts';
import { ProblemCollector } from './problem-collector.ts';
import { checkScenarioRules } from './rules.ts';
import { paramsSchema, scenarioSchema, type LabData, type ScenarioData } from './schema/schema.ts';
import { parseWithSchema } from './schema/schema-problems.ts';
import { expandEach } from './template/expand-each.ts';
import { replaceParams } from './template/replace-params.ts';
import { checkVariantRules } from './variant-rules.ts';
import { VARIANT_PARAM } from './variants.ts';
import { readYaml, type YamlDocument } from './yaml/yaml.ts';

/** A scenario file that matches the schema. Its names and expressions are resolved later, by the plan. */
export interface Scenario {
  /** The path as given by the user. */
  readonly file: string;
  readonly text: string;
  /** The file as the user wrote it. */
  readonly written: YamlDocument;
  /** The file with `each` expanded and `${name}` replaced. Until `applyParams`, the parameters have their defaults. */
  readonly document: YamlDocument;
  /** Set until `applyParams` if the file may have a `${name}`: the document before its parameters were replaced. */
  readonly template?: YamlDocument;
  readonly data: ScenarioData;
  readonly lab: ScenarioLab;
}

export type ScenarioLab =
  /** A lab file, relative to the scenario file. */
  | ({ readonly type: 'file' } & Pick<LabData, 'file' | 'setup' | 'without'>)
  /** An existing lab, identified by its name. */
  | { readonly type: 'attach'; readonly name: string };

/**
 * Parses and validates the text of a scenario file.
 * @throws ChaosError 'invalid' with every problem and its position
 */
export function readScenario(text: string, file: string): Scenario {
  rejectComposeFile(text, file);
  rejectOtherToolFile(text, file);
  const written = readYaml(text, file);
  rejectLabFile(new ProblemCollector(written));
  const defaults = text.includes('${') ? readDefaults(written) : undefined;
  const template = expandEach(written, [...(defaults?.keys() ?? [])]);
  if (defaults === undefined) return { file, text, written, ...parseScenario(template) };
  return { file, text, written, template, ...parseScenario(replaceParams(template, defaults)) };
}

/**
 * Returns the scenario of one run, in which each `${name}` has the value of that run.
 * @throws ChaosError 'invalid', or 'usage' for an invalid `set`
 */
export function applyParams({ template, ...scenario }: Scenario, set: ParamOverrides): Scenario {
  if (template === undefined) return scenario;
  return { ...scenario, ...parseScenario(replaceParams(template, resolveParams(scenario, set))) };
}

function parseScenario(document: YamlDocument): Pick<Scenario, 'document' | 'data' | 'lab'> {
  const problems = new ProblemCollector(document);
  const result = parseWithSchema(problems, [], scenarioSchema, document.value);
  problems.throwIfAny();
  const data = result.data ?? scenarioSchema.parse(document.value);
  checkScenarioRules(data, problems);
  checkVariantRules(data, problems);
  problems.throwIfAny();
  return { document, data, lab: toScenarioLab(data) };
}

/** Reads the parameters ahead of the rest, because other values may be valid only with a parameter in them. */
function readDefaults(document: YamlDocument): Params {
  const { params: declared, variants } = isMap(document.value) ? document.value : {};
  const problems = new ProblemCollector(document);
  const { data: params } = parseWithSchema(problems, ['params'], paramsSchema, declared);
  problems.throwIfAny();
  const defaults = resolveParams({ data: { params }, document }, {});
  const [variant] = isMap(variants) ? Object.keys(variants) : [];
  return variant === undefined ? defaults : new Map([...defaults, [VARIANT_PARAM, variant]]);
}

/** Rejects a lab file that was passed as a scenario with one message, instead of an error for each key. */
function rejectComposeFile(text: string, file: string): void {
  // A scenario that lacks its lab may have a stray key.
  if (!isComposeFile(text, file) || /^(?:probes|timeline|expect):/mu.test(text)) return;
  const problem = {
    position: { file, line: 1, column: 1 },
    message: 'this is a Docker Compose file, not a scenario',
    expected: "a scenario that names its lab with 'lab: FILE'",
    hint: `to write a scenario for this lab, run: chaos init ${file}`,
  };
  throw new ChaosError('invalid', `1 problem in ${file}`, { problems: [problem] });
}

function rejectLabFile(problems: ProblemCollector): void {
  const { document } = problems;
  if (!document.has(['topology']) || document.has(['lab'])) return;
  const { file } = document.positionOf([]);
  problems.addAtKey(['topology'], 'this is a lab file, not a scenario', {
    expected: "a scenario that names its lab with 'lab: FILE'",
    hint: `to write a scenario for it, run: chaos init ${file}; to start this lab, run: chaos lab up ${file}`,
  });
  problems.throwIfAny();
}

function toScenarioLab({ lab }: ScenarioData): ScenarioLab {
  if (typeof lab === 'string') return { type: 'file', file: lab };
  if ('attach' in lab) return { type: 'attach', name: lab.attach };
  const { file, setup, without } = lab;
  return { type: 'file', file, ...(setup && { setup }), ...(without && { without }) };
}
