import { join } from 'node:path';
import { z } from 'zod';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { readYaml } from '../scenario/yaml/yaml.ts';

/** Reads a file. Returns undefined if it does not exist. */
export type FileReader = (path: string) => string | undefined;

const INVENTORY_FILE = 'hosts.yml';

export const RECREATE_HINT = 'create the files again with netlab 26.01 or later: netlab create -p clab';

const names = z.array(z.string()).default([]);
const templateSchema = z.object({ source: z.string(), target: z.string().default(''), mode: z.string().default('') });

/** Older releases write a template as `source:target:mode`. */
function splitTemplate(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  const [source, target, mode] = value.split(':');
  return { source, target, mode };
}

const interfaceSchema = z.object({
  ifname: z.string(),
  type: z.string().optional(),
  /** An address, or true for an unnumbered interface. */
  ipv4: z.unknown().optional(),
  ipv6: z.unknown().optional(),
  /** The netem settings. */
  tc: z.record(z.string(), z.union([z.number(), z.string(), z.boolean()])).optional(),
});

/** The variables of a node that chaos uses. netlab has already turned the others into scripts. */
export const hostSchema = z.object({
  provider: z.string().optional(),
  role: z.string().optional(),
  module: names,
  /** The custom configuration templates. */
  config: names,
  skip_config: names,
  /** The parts of the configuration that netlab deploys without Ansible. */
  netlab_ansible_skip_module: names,
  interfaces: z.array(interfaceSchema).default([]),
  clab: z.object({ config_templates: z.array(z.preprocess(splitTemplate, templateSchema)).default([]) }).optional(),
});

const labSchema = z.object({ netlab_name: z.string().optional(), netlab_provider: z.string().optional() });

const groupsSchema = z.record(
  z.string(),
  z
    .object({
      hosts: z.record(z.string(), z.looseObject({}).nullable()).nullish(),
      vars: labSchema.optional(),
    })
    .nullable(),
);

/** A node in the Ansible inventory that `netlab create` writes. */
export interface NetlabHost extends z.infer<typeof hostSchema> {
  /** netlab's device type, such as 'frr'. */
  readonly device: string;
  readonly provider: string;
  /** Whether the node is in the group `unprovisioned`, which netlab does not configure. */
  readonly isUnprovisioned: boolean;
}

/**
 * Reads the inventory of the lab `name` (netsim/outputs/ansible.py). Returns undefined if netlab has not created this
 * lab in the directory. netlab's snapshot has the same data, but loading a pickle can run any code.
 * @throws ChaosError 'invalid' with the position of an unexpected value
 */
export function readInventory(
  directory: string,
  name: string,
  readFile: FileReader,
): ReadonlyMap<string, NetlabHost> | undefined {
  const readVariables = <T>(owner: string, schema: z.ZodType<T>): T | undefined =>
    ['json', 'yml', 'yaml']
      .map((extension) => parseFile(join(directory, owner, `topology.${extension}`), schema, readFile))
      .find((variables) => variables !== undefined);
  const path = join(directory, INVENTORY_FILE);
  const lab = readVariables('group_vars/all', labSchema);
  // With `-o ansible:min`, the variables are in the inventory file. Other labs may have a file with that name too.
  if (lab?.netlab_name === undefined && readFile(path)?.includes(' netlab_name: ') !== true) return undefined;
  const groups = parseFile(path, groupsSchema, readFile);
  const { netlab_name: labName, netlab_provider: provider = 'clab' } = lab ?? groups?.['all']?.vars ?? {};
  if (groups === undefined || labName !== name) return undefined;
  const hosts = new Map<string, NetlabHost>();
  for (const [group, content] of Object.entries(groups)) {
    for (const [node, variables] of Object.entries(content?.hosts ?? {})) {
      // A node has its variables in the group of its device type, and is only listed in other groups.
      if (variables?.['id'] === undefined) continue;
      const host = readVariables(`host_vars/${node}`, hostSchema) ?? parseInlineHost(path, node, variables);
      const isUnprovisioned = Object.hasOwn(groups['unprovisioned']?.hosts ?? {}, node);
      hosts.set(node, { ...host, device: group, provider: host.provider ?? provider, isUnprovisioned });
    }
  }
  return hosts;
}

function parseInlineHost(path: string, node: string, variables: object): z.infer<typeof hostSchema> {
  const host = 'interfaces' in variables ? hostSchema.safeParse(variables).data : undefined;
  if (host !== undefined) return host;
  throw new ChaosError('invalid', `${path} lists the node '${node}', but host_vars/${node} is missing`, {
    hint: RECREATE_HINT,
  });
}

function parseFile<T>(path: string, schema: z.ZodType<T>, readFile: FileReader): T | undefined {
  const text = readFile(path);
  if (text === undefined) return undefined;
  const document = readYaml(text, path);
  const result = schema.safeParse(document.value);
  if (result.success) return result.data;
  const problems = result.error.issues.map((issue) => ({
    position: document.positionOf(issue.path),
    message: issue.message,
  }));
  throw new ChaosError('invalid', `cannot read netlab's inventory file ${path}`, { problems, hint: RECREATE_HINT });
}
