import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { omitInheritedTiming, parseHealthTest } from '../../../model/service/health-check.ts';
import type {
  DnsSettings,
  HealthCheck,
  NodeSettings,
  RestartPolicy,
  WaitFor,
} from '../../../model/topology/topology.ts';
import { parseGoNumber } from '../text/go-scalars.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from '../lab-file.ts';
import { nodeKinds } from './node-kinds.ts';
import { UnclosedQuoteError, splitCommand } from '../../../base/text/shlex.ts';

/** These keys are passed to Docker unchanged. */
const CONTAINER_STRING_KEYS = ['memory', 'cpu-set', 'cgroupns-mode'] as const;
const CONTAINER_LIST_KEYS = ['cap-add', 'security-opts', 'devices'] as const;

const RESTART_POLICIES: readonly RestartPolicy[] = ['on-failure', 'always', 'unless-stopped'];

/** The state that a node reaches at the end of each stage. */
const STATE_AFTER_STAGE: Readonly<Record<string, WaitFor['until']>> = {
  create: 'created',
  'create-links': 'linked',
  configure: 'configured',
  healthy: 'healthy',
  exit: 'exited',
};

/** The stages in which a node can wait, in order. */
const WAITING_STAGES: readonly (readonly [stage: string, before: WaitFor['before']])[] = [
  ['create', 'created'],
  ['create-links', 'linked'],
  ['configure', undefined],
];

/** Reads `restart-policy`. Unlike in containerlab, the default is `no`. */
export function readRestartPolicy(file: LabFile, node: InheritedNode): RestartPolicy | undefined {
  const entry = node.getString('restart-policy');
  if (entry === undefined || ['', 'no'].includes(entry.text.toLowerCase())) return undefined;
  const policy = RESTART_POLICIES.find((each) => each === entry.text.toLowerCase());
  if (policy === undefined) {
    const expected = ['no', ...RESTART_POLICIES].join(', ');
    file.reportProblem(entry.path, { message: `unknown restart policy '${entry.text}'`, expected });
  }
  return policy;
}

/** Reads the settings that control how a node runs. Returns undefined if there are none. */
export function readNodeSettings(
  file: LabFile,
  node: InheritedNode,
  isThirdPartyImage: boolean,
): NodeSettings | undefined {
  const reader = new NodeSettingsReader(file, node);
  const { command, ...others } = reader.read();
  // For an image that is not built in, `entrypoint` and `cmd` are passed on separately (`TopologyNode.foreign`).
  const settings = command === undefined || isThirdPartyImage ? others : { ...others, command };
  return Object.keys(settings).length === 0 ? undefined : settings;
}

class NodeSettingsReader {
  readonly #file: LabFile;
  readonly #node: InheritedNode;

  constructor(file: LabFile, node: InheritedNode) {
    this.#file = file;
    this.#node = node;
  }

  read(): NodeSettings {
    const hostname = this.#node.getString('hostname')?.text;
    const user = this.#node.getString('user')?.text;
    // Go truncates the fraction when it decodes an integer.
    const delayS = Math.trunc(this.#node.getNumber('startup-delay') ?? 0);
    const command = ['entrypoint', 'cmd'].flatMap((key) => (this.#isForHosts(key) ? [] : this.#readCommand(key)));
    const healthcheck = this.#isForHosts('healthcheck') ? undefined : this.#readHealthCheck();
    const dns = this.#readDns();
    const tmpfs = this.#readTmpfs();
    const shmBytes = this.#readByteSize('shm-size');
    // Read only for validation, so that an invalid size is rejected here and not by Docker.
    this.#readByteSize('memory');
    const container = this.#readContainerOptions();
    const waitFor = this.#readWaitFor();
    return {
      ...(hostname !== undefined && { hostname }),
      ...(user !== undefined && { user }),
      ...(delayS > 0 && { startupDelayS: delayS }),
      ...(command.length > 0 && { command }),
      ...(healthcheck !== undefined && { healthcheck }),
      ...(dns !== undefined && { dns }),
      ...(Object.keys(tmpfs).length > 0 && { tmpfs }),
      ...(shmBytes !== undefined && { shmBytes }),
      ...(Object.keys(container).length > 0 && { container }),
      ...(waitFor.length > 0 && { waitFor }),
    };
  }

  /** Checks whether a switch would get this key only from `defaults`, which describe the lab's other nodes. */
  #isForHosts(key: string): boolean {
    const isSwitch = nodeKinds[this.#node.kind?.text.toLowerCase() ?? ''] === 'bridge';
    return isSwitch && this.#node.findDefinition(key) === this.#node.levels.at(-1);
  }

  #readCommand(key: string): readonly string[] {
    const entry = this.#node.getString(key);
    if (entry === undefined) return [];
    try {
      return splitCommand(entry.text);
    } catch (error) {
      if (!(error instanceof UnclosedQuoteError)) throw error;
      this.#file.reportInside(entry.path, error.index, { message: error.message });
      return [];
    }
  }

  /** Reads a size as go-humanize does: '64mb', '1Gb', '512 KiB', '67108864'. */
  #readByteSize(key: string): number | undefined {
    const entry = this.#node.getString(key);
    if (entry === undefined) return undefined;
    const bytes = parseByteSize(entry.text);
    if (bytes === undefined) {
      this.#file.reportProblem(entry.path, {
        message: `'${entry.text}' is not a valid size`,
        expected: '64MB, 1GiB',
      });
    }
    return bytes;
  }

  #readHealthCheck(): Partial<HealthCheck> | undefined {
    const path = this.#node.findDefinition('healthcheck')?.path;
    if (path === undefined) return undefined;
    const keyPath = [...path, 'healthcheck'];
    const test = this.#readStringList([...keyPath, 'test']);
    const argv = parseHealthTest(test);
    if (test.length > 0 && argv === undefined) {
      this.#file.reportProblem([...keyPath, 'test'], {
        message: `a health check must start with CMD, CMD-SHELL or NONE, not '${test[0] ?? ''}'`,
        expected: "test: [CMD-SHELL, 'curl -f http://localhost/']",
      });
    }
    const read = (key: string): number => Math.trunc(parseGoNumber(this.#file.textAt([...keyPath, key]) ?? '') ?? 0);
    const timing = { intervalS: read('interval'), timeoutS: read('timeout'), startPeriodS: read('start-period') };
    return { ...(argv && { argv }), ...omitInheritedTiming({ ...timing, retries: read('retries') }) };
  }

  #readDns(): DnsSettings | undefined {
    const path = this.#node.findDefinition('dns')?.path;
    if (path === undefined) return undefined;
    const list = (key: string): readonly string[] => this.#readStringList([...path, 'dns', key]);
    return { servers: list('servers'), search: list('search'), options: list('options') };
  }

  #readStringList(path: YamlPath): readonly string[] {
    return this.#file.itemPathsAt(path).map((itemPath) => this.#file.textAt(itemPath) ?? '');
  }

  #readTmpfs(): Readonly<Record<string, string>> {
    const mounts = [...this.#node.getMap('tmpfs')].flatMap(([path, entry]) => {
      if (/^\/./.test(path)) return [[path, entry.text] as const];
      const message = `the mount point '${path}' is not an absolute path`;
      this.#file.reportProblem(entry.path, { message, expected: 'tmpfs: { /data: size=64m }' }, 'key');
      return [];
    });
    return Object.fromEntries(mounts);
  }

  #readContainerOptions(): NonNullable<NodeSettings['container']> {
    const texts = CONTAINER_STRING_KEYS.map((key) => [key, this.#node.getString(key)?.text] as const);
    const lists = CONTAINER_LIST_KEYS.map((key) => [key, this.#node.getList(key).map(({ text }) => text)] as const);
    const all = [
      ...texts,
      ...lists.filter(([, list]) => list.length > 0),
      ['cpu', this.#node.getNumber('cpu')] as const,
      ['privileged', this.#node.getBoolean('privileged')] as const,
    ];
    return Object.fromEntries(all.flatMap(([key, value]) => (value === undefined ? [] : [[key, value] as const])));
  }

  #readWaitFor(): readonly WaitFor[] {
    const waits = WAITING_STAGES.flatMap(([stage, before]) =>
      this.#node.listStageEntries(stage, 'wait-for').map((keyPath) => ({ keyPath, before })),
    );
    const awaitedStages = new Set<string>();
    return waits.flatMap(({ keyPath, before }) => {
      const node = this.#file.textAt([...keyPath, 'node']) ?? '';
      const stage = this.#file.textAt([...keyPath, 'stage']) ?? '';
      if (awaitedStages.has(`${node} ${stage}`)) return [];
      awaitedStages.add(`${node} ${stage}`);
      const until = STATE_AFTER_STAGE[stage];
      if (this.#file.valueAt(['topology', 'nodes', node]) === undefined || node === this.#node.name) {
        this.#file.reportProblem(keyPath, {
          message: `'${this.#node.name}' cannot wait for '${node}': wait-for must name another node in the lab`,
        });
        return [];
      }
      if (until === undefined) {
        const message = `cannot wait for the unknown stage '${stage}'`;
        this.#file.reportProblem(keyPath, { message, expected: Object.keys(STATE_AFTER_STAGE).join(', ') });
        return [];
      }
      return [{ node, until, ...(before !== undefined && { before }) }];
    });
  }
}

/** Implements go-humanize's `ParseBytes`. Units are decimal unless they contain an `i`. */
export function parseByteSize(text: string): number | undefined {
  const [, digits, prefix = '', binary] = /^([\d.,]+)\s*(?:([kmgt])(i)?)?b?$/i.exec(text.trim()) ?? [];
  const exponent = ['', 'k', 'm', 'g', 't'].indexOf(prefix.toLowerCase());
  const number = Number(digits?.replaceAll(',', ''));
  return Number.isFinite(number) ? Math.trunc(number * (binary === undefined ? 1000 : 1024) ** exponent) : undefined;
}
