import { existsSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { unique } from '../../../base/collections/lists.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { isAtOrBelow } from '../../../model/service/disks.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import { renderTemplate } from '../../../input/clab/text/template.ts';
import type { TemplateValue } from '../../../input/clab/text/template-functions.ts';
import { listContainerLabels } from '../../../model/topology/container/container-environment.ts';
import { isQuery } from '../shell/is-query.ts';
import type { StartedNode } from '../lab.ts';
import { readTree, writeNodeFiles, type NodeFile } from '../node-files.ts';
import { getContainerPrefix, type TopologyNode } from '../../../model/topology/topology.ts';
import { parseOptions, UnsupportedCallError } from './parse-options.ts';
import {
  BACKGROUND_WAIT_MS,
  createExecCommand,
  findContainer,
  FIRST_CONTAINER_PID,
  listContainers,
  runInNode,
  seemsDeployed,
  SUCCESS,
  type ScriptedLab,
  type StandIn,
} from './scripted-lab.ts';

type FileNode = Pick<StartedNode, 'runInNamespaces'>;

const exec: StandIn = async (words, call, lab) => {
  const specification = 'interactive|i tty|t detach|d privileged user|u= env|e= workdir|w=';
  const { values, operands } = parseOptions(words, specification, true);
  const [container = '', ...argv] = operands;
  const variables = (values.get('env') ?? []).map((text) => /^([^=]+)=(.*)$/su.exec(text)?.slice(1));
  if (variables.includes(undefined)) throw new UnsupportedCallError('chaos supports --env only as NAME=VALUE');
  if (argv.length === 0) throw new UnsupportedCallError('the command is missing');
  const node = findContainer(container, lab);
  // With a terminal, Docker accepts no input from a file or a pipe.
  const hasInput = values.has('interactive') && !values.has('detach') && !values.has('tty');
  const input = hasInput ? await call.readInput() : undefined;
  if (node === undefined && call.isOutputRead && isQuery(argv)) {
    throw new UnsupportedCallError("the script reads the output, but 'without' leaves out this node");
  }
  if (node === undefined) return SUCCESS;
  const user = values.get('user')?.at(-1);
  const options = {
    env: Object.fromEntries(variables as string[][]) as Record<string, string>,
    directory: values.get('workdir')?.at(-1),
    ...(user !== undefined && { user }),
    ...(input !== undefined && { input }),
  };
  const reply = runInNode(
    { ...createExecCommand(node, argv, options, lab), isDetached: values.has('detach') },
    lab,
    values.has('detach') ? undefined : call,
  );
  if (!values.has('detach')) return reply;
  // Scripts detach short commands too, and rely on their order.
  await Promise.race([reply, sleep(BACKGROUND_WAIT_MS)]);
  return SUCCESS;
};

const copy: StandIn = async (words, { directory }, lab) => {
  const { operands } = parseOptions(words, 'quiet|q archive|a follow-link|L');
  const [from, to] = operands.map((text) => {
    const [, container, path = text] = /^([^/.][^/:]*):(.*)$/su.exec(text) ?? [];
    const node = container === undefined ? lab.scriptNode : findContainer(container, lab);
    // Docker copies the content of a directory whose path ends with '/.'.
    return { node, path: resolve(container === undefined ? directory : '/', path), name: basename(path) };
  });
  if (from === undefined || to === undefined || operands.includes('-')) {
    throw new UnsupportedCallError('chaos supports only a source path and a target path');
  }
  const [source, target] = [from.node, to.node];
  if (source === undefined || target === undefined) return SUCCESS;
  if (!source.runInNamespaces(() => existsSync(from.path))) {
    if (source === lab.scriptNode)
      throw new UnsupportedCallError(`${operands[0] ?? ''} is not among the script's files`);
    return { code: 1, stderr: `Could not find the file ${from.path}\n` };
  }
  const { incompleteDirectories = [] } = lab.setup;
  if (source === lab.scriptNode && incompleteDirectories.some((path) => isAtOrBelow(path, from.path))) {
    throw new UnsupportedCallError(
      "the script's copy of this directory lacks hidden files, documents or large files; copy a subdirectory by its name",
    );
  }
  const files = source.runInNamespaces(() => readTree(from.path, '/'));
  const argv = ['docker', 'cp', ...operands];
  const run = (): Promise<{ argv: string[]; code: number; signal: null; stdout: string; stderr: string }> => {
    writeCopy(target, files, to.path, from.name);
    return Promise.resolve({ argv, code: 0, signal: null, stdout: '', stderr: '' });
  };
  return target === lab.scriptNode ? run() : runInNode({ node: target, argv, run }, lab);
};

function writeCopy(node: FileNode, files: readonly NodeFile[], target: string, name: string): void {
  node.runInNamespaces(() => {
    const root = statSync(target, { throwIfNoEntry: false })?.isDirectory() === true ? join(target, name) : target;
    writeNodeFiles(files.map((file) => ({ ...file, path: resolve(root, `.${file.path}`) })));
  });
}

const list: StandIn = (words, _call, lab) => {
  const { values } = parseOptions(words, 'all|a quiet|q no-trunc filter|f= format=');
  const nodes = seemsDeployed(lab) ? selectContainers(values.get('filter') ?? [], lab) : [];
  const defaultFormat = values.has('quiet') ? '{{.ID}}' : 'table {{.ID}}   {{.Image}}   {{.Status}}   {{.Names}}';
  const format = values.get('format')?.at(-1) ?? defaultFormat;
  const rows = nodes.map(({ name, image }) => {
    const container = getContainerPrefix(lab.lab.topology) + name;
    return { ID: container, Names: container, Image: image, State: 'running', Status: 'Up 1 second' };
  });
  const header = { ID: 'CONTAINER ID', Names: 'NAMES', Image: 'IMAGE', State: 'STATE', Status: 'STATUS' };
  const template = format.replace(/^table */u, '');
  return { code: 0, stdout: formatLines(template, template === format ? rows : [header, ...rows]) };
};

/** Filters with the same key are alternatives, except for labels. */
export function selectContainers(filters: readonly string[], lab: ScriptedLab): readonly TopologyNode[] {
  const parsed = filters.map((filter) => /^(name|label|status)=(.*)$/su.exec(filter)?.slice(1) ?? []);
  if (parsed.some(({ length }) => length === 0)) {
    throw new UnsupportedCallError('chaos supports only the filters name, label and status');
  }
  const valuesOf = (key: string): string[] => parsed.flatMap(([each, value = '']) => (each === key ? value : []));
  const [names, statuses] = [valuesOf('name'), valuesOf('status')];
  const unknown = valuesOf('label').find((label) => /^clab-(?!node-(?:name|longname|kind|group)(?:=|$))/u.test(label));
  if (unknown !== undefined) throw new UnsupportedCallError(`chaos does not know the label ${unknown}`);
  if (statuses.length > 0 && !statuses.includes('running')) return [];
  return listContainers(lab).filter((node) => {
    const container = getContainerPrefix(lab.lab.topology) + node.name;
    const labels = Object.entries(listContainerLabels(lab.lab.topology, node)).flatMap(([k, v]) => [k, `${k}=${v}`]);
    const isNamed = names.some((pattern) => matchesName(pattern, container));
    return (names.length === 0 || isNamed) && valuesOf('label').every((label) => labels.includes(label));
  });
}

/** Docker takes a regular expression. Only anchors and `.*` are supported, so that a pattern cannot block the engine. */
function matchesName(pattern: string, container: string): boolean {
  const [, start, text, end] = /^(\^?)\/?([\w.*-]*)(\$?)$/u.exec(pattern) ?? [];
  if (text === undefined || text.split('*').length > 4) {
    throw new UnsupportedCallError(`chaos does not support the pattern '${pattern}'`);
  }
  return new RegExp(`${start ?? ''}${text.replace(/^\*/u, '')}${end ?? ''}`, 'u').test(container);
}

const inspect: StandIn = (words, call, lab) => {
  const { values, operands } = parseOptions(words, 'format|f= type=');
  // Scripts also test whether something outside the lab exists.
  const prefixes = ['clab-', getContainerPrefix(lab.lab.topology)];
  const other = operands.find((name) => !prefixes.some((prefix) => name.startsWith(prefix)));
  if (other !== undefined) return { code: 1, stderr: `Error: No such object: ${other}\n` };
  if (!seemsDeployed(lab)) return { code: 1, stderr: 'Error: No such object\n' };
  const containers = operands.map((container) => {
    const node = findContainer(container, lab)?.topology;
    const Config = node && {
      Hostname: node.name,
      Image: node.image,
      Labels: listContainerLabels(lab.lab.topology, node),
    };
    const Pid =
      FIRST_CONTAINER_PID +
      listContainers(lab).findIndex(({ name }) => getContainerPrefix(lab.lab.topology) + name === container);
    const State = { Status: 'running', Running: true, Pid };
    const Networks = node?.management && { clab: { IPAddress: toHostAddress(node.management.address) } };
    return { Id: container, Name: `/${container}`, State, Config, NetworkSettings: { Networks: Networks ?? {} } };
  });
  const format = values.get('format')?.at(-1);
  if (format === undefined && call.isOutputRead) {
    throw new UnsupportedCallError('chaos knows only some of the fields; select them with --format');
  }
  return {
    code: 0,
    stdout: format === undefined ? `${JSON.stringify(containers)}\n` : formatLines(format, containers),
  };
};

function formatLines(format: string, rows: readonly TemplateValue[]): string {
  const template = format.replaceAll(String.raw`\t`, '\t');
  try {
    if (format === 'json') throw new Error('JSON has unknown fields');
    return rows.map((row) => `${renderTemplate(template, row, 'format').text}\n`).join('');
  } catch (cause) {
    throw new UnsupportedCallError(`chaos does not support the format '${format}'`, { cause });
  }
}

/** Lists the images under the names that the lab file uses. */
const listImages: StandIn = (words, _call, lab) => {
  const { values, operands } = parseOptions(words, 'all|a quiet|q format=');
  const names = unique(listContainers(lab).map(({ image, writtenImage = image }) => writtenImage));
  const rows = names
    .map((name) => {
      const [, Repository = name, Tag = 'latest'] = /^(.*):([^/:]+)$/u.exec(name) ?? [];
      return { Repository, Tag, ID: name };
    })
    .filter(({ Repository, Tag }) => operands.every((name) => [Repository, `${Repository}:${Tag}`].includes(name)));
  const format = values.get('format')?.at(-1) ?? (values.has('quiet') ? '{{.ID}}' : '{{.Repository}}   {{.Tag}}');
  return { code: 0, stdout: formatLines(format.replace(/^table */u, ''), rows) };
};

/** For commands that prepare images or only inform. The lab has its images already. */
const ignore: StandIn = () => SUCCESS;

const SUBCOMMANDS: Readonly<Record<string, StandIn>> = {
  ...{ exec, cp: copy, ps: list, ls: list, inspect, images: listImages },
  ...Object.fromEntries(
    ['build', 'buildx', 'pull', 'tag', 'image', 'info', 'version', '--version', 'logs'].map((name) => [name, ignore]),
  ),
};

/** Imitates the Docker commands with which scripts configure a lab. */
export const dockerStandIn: StandIn = (words, call, lab) => {
  if (/^image l(?:s|ist)$/u.test(words.slice(0, 2).join(' '))) return listImages(words.slice(2), call, lab);
  const [name = '', ...rest] = words[0] === 'container' ? words.slice(1) : words;
  const subcommand = getOwn(SUBCOMMANDS, name);
  if (subcommand === undefined)
    throw new UnsupportedCallError('a setup script can use docker exec, cp, ps and inspect');
  return subcommand(rest, call, lab);
};
