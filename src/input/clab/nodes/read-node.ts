import { isMap } from '../../../base/collections/is-map.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { findUnconfiguredDaemons, withAddedDaemons, findMissingDaemons } from '../../../model/service/added-daemons.ts';
import { isImageReference } from '../../../model/service/image-reference.ts';
import { thirdPartyImage, findBuiltInImage, images } from '../../../model/service/registry.ts';
import type { ImageDefinition } from '../../../model/service/service.ts';
import { listImageDiskPaths } from '../../../model/service/disks.ts';
import type {
  DiskSettings,
  IgnoredSetting,
  NodeSettings,
  TopologyNode,
  ThirdPartyImageSettings,
} from '../../../model/topology/topology.ts';
import { findCopyCommand, resolveHostPath, readNodeBinds, type BindContext } from './binds.ts';
import type { LocatedString } from './node-definition.ts';
import { parseEnvFile } from '../text/env-file.ts';
import { readExec } from './exec.ts';
import { FRR_KINDS, isFrrKindKey, readFrrKind } from './frr-kind.ts';
import { InheritedNode } from './inherited-node.ts';
import { findIgnoredKeys, findSharedSysctls } from '../ignored-keys.ts';
import { findVendorRuntime, nodeKinds, vendorKinds } from './node-kinds.ts';
import { readNodeSettings, readRestartPolicy } from './node-settings.ts';
import type { LabFile } from '../lab-file.ts';
import { checkNodeName } from './node-name.ts';
import { checkPackageNames, findChaosVarsPaths, readPackages, type PackageNames } from './packages.ts';
import { readDisks } from './read-disks.ts';
import { EXPECTED_IMAGES, suggestImage, unknownImageProblem, validateImageRelease } from './unknown-image.ts';

const FOREIGN_IMAGE_KEYS = ['image-pull-policy', 'entrypoint', 'cmd', 'user'] as const;

/**
 * Returns the settings that are passed unchanged to containerlab for a foreign image. A foreign image is a third-party
 * image that no built-in image replaces.
 */
function readForeignImage(node: InheritedNode): ThirdPartyImageSettings {
  const entries = FOREIGN_IMAGE_KEYS.flatMap((key) => {
    const text = node.getString(key)?.text;
    return text === undefined ? [] : [[key, text] as const];
  });
  return Object.fromEntries(entries);
}

export interface ReadNodeContext extends Omit<BindContext, 'node' | 'expand'> {
  readonly labName: string;
  readonly readFile: ((path: string) => string | undefined) | undefined;
  /** The variables of the env files read so far, by path. */
  readonly envFileCache: Map<string, Readonly<Record<string, string>>>;
  /** Whether containerlab deploys the unchanged file, or has done so. If so, any kind and image is accepted. */
  readonly isRunning: boolean;
  readonly allowsForeignImages: boolean;
  /** A script may select nodes by containerlab's label for their group. */
  readonly hasSetupScript: boolean;
  readonly mapImage: (image: string) => string;
  readonly isPulled: (image: string) => boolean;
  readonly getAvailablePackages: (node: Pick<TopologyNode, 'image' | 'mappedImage'>) => PackageNames;
  /** The unknown images that were already reported. Each image is reported once, even if several nodes use it. */
  readonly reportedUnknownImages: Set<string>;
}

export interface ParsedNode {
  readonly node: TopologyNode;
  readonly image: ImageDefinition;
  readonly ignoredSettings: readonly IgnoredSetting[];
}

export const IMAGE_LABEL = 'chaos.image';

/** Reads a node with its inherited settings. If it cannot be started, reports the problems and returns undefined. */
export function readNode(file: LabFile, name: string, context: ReadNodeContext): ParsedNode | undefined {
  const value = file.valueAt(['topology', 'nodes', name]);
  // An empty node (`r1:`) inherits everything. Any other value that is not a map has already been reported.
  if (value !== null && !isMap(value)) return undefined;
  return new NodeReader(file, name, context).read();
}

class NodeReader {
  readonly #file: LabFile;
  readonly #node: InheritedNode;
  readonly #context: ReadNodeContext;
  readonly #path: readonly string[];
  readonly #ignoredSettings: IgnoredSetting[] = [];

  constructor(file: LabFile, name: string, context: ReadNodeContext) {
    this.#file = file;
    this.#node = new InheritedNode(file, name);
    this.#context = context;
    this.#path = ['topology', 'nodes', name];
  }

  read(): ParsedNode | undefined {
    if (!this.#context.isRunning) checkNodeName(this.#file, this.#node.name);
    const writtenKind = this.#readKind();
    const isFrr = !this.#context.isRunning && FRR_KINDS.includes(writtenKind ?? '');
    const kind = isFrr ? 'linux' : writtenKind;
    this.#reportMisspelledGroup();
    const baseImage = kind === undefined ? undefined : this.#resolveImage(kind, isFrr);
    const packages = baseImage && this.#readPackages(baseImage);
    const image = baseImage && withAddedDaemons(baseImage, packages);
    this.#checkNetworkMode();
    const ignoredKeys = findIgnoredKeys(this.#file, this.#node);
    this.#ignoredSettings.push(
      ...ignoredKeys.filter(({ key }) => !isFrr || !isFrrKindKey(this.#file, this.#node, key)),
      ...findSharedSysctls(this.#file, this.#node),
    );
    const bindContext = { ...this.#context, node: this.#node.name, expand: this.#expandMagicVariables };
    const frr = isFrr ? readFrrKind(this.#file, this.#node, bindContext) : undefined;
    const binds = readNodeBinds(
      this.#file,
      [...this.#node.getList('binds'), ...(frr?.binds ?? [])],
      bindContext,
      (bind, message) => this.#reportIgnored('binds', bind.path, message),
    );
    const exec = readExec(this.#file, this.#node, this.#expandMagicVariables, this.#reportIgnored);
    const env = this.#readEnvironment();
    const settings = this.#readSettings(baseImage === thirdPartyImage);
    const disks = this.#readDisks(image, settings);
    if (kind === undefined || image === undefined) return undefined;
    const originalImage = kind === 'linux' ? this.#node.getString('image')?.text : undefined;
    const isMapped = originalImage !== undefined && originalImage !== this.#requestedImage()?.text;
    const vendor = this.#context.isRunning ? findVendorRuntime(kind, originalImage ?? '') : undefined;
    const group = this.#context.hasSetupScript ? this.#node.group : undefined;
    const node: TopologyNode = {
      name: this.#node.name,
      kind,
      ...(vendor !== undefined && { vendor }),
      image: kind === 'linux' ? (this.#requestedImage()?.text ?? '') : '',
      ...(isMapped && { writtenImage: originalImage }),
      mappedImage: image.name,
      ...(frr !== undefined && { frrDaemons: frr.daemons }),
      ...(packages !== undefined && { packages }),
      ...(disks.length > 0 && { disks }),
      ...(baseImage === thirdPartyImage && { foreign: readForeignImage(this.#node) }),
      binds,
      exec,
      env,
      labels: { ...toStringRecord(this.#node.getMap('labels')), ...(group && { 'clab-node-group': group.text }) },
      sysctls: { ...image.sysctls, ...toStringRecord(this.#node.getMap('sysctls')) },
      ...(settings !== undefined && { settings }),
      position: this.#file.positionOf(this.#path, 'key'),
    };
    if (baseImage !== undefined && baseImage !== thirdPartyImage) this.#reportUnstartedDaemons(baseImage, node);
    return { node, image, ignoredSettings: this.#ignoredSettings };
  }

  #readSettings(isForeign: boolean): TopologyNode['settings'] {
    const { isRunning, allowsForeignImages } = this.#context;
    const settings = readNodeSettings(this.#file, this.#node, isForeign);
    // In a running lab, Docker applies the policy.
    if (isRunning) return settings;
    const restartPolicy = readRestartPolicy(this.#file, this.#node);
    if (restartPolicy === undefined) return settings;
    if (!isForeign || !allowsForeignImages) return { ...settings, restartPolicy };
    const path = this.#node.getString('restart-policy')?.path ?? this.#path;
    this.#reportIgnored('restart-policy', path, 'not applied, because the container would restart without its links');
    return settings;
  }

  /** Returns the packages to add to the image, or undefined if there are none. */
  #readPackages(image: ImageDefinition): readonly string[] | undefined {
    if (this.#context.isRunning) return undefined;
    const read = readPackages(this.#file, this.#node);
    if (read === undefined || read.names.length === 0) return undefined;
    const { names, keyPath } = read;
    const imageName = this.#requestedImage()?.text ?? '';
    if (this.#context.allowsForeignImages) {
      this.#file.reportProblem(keyPath, {
        message: 'packages cannot be added to containers',
        hint: 'use --driver netns, or build a container image that includes the packages',
      });
    } else if (image === thirdPartyImage) {
      this.#file.reportProblem(keyPath, {
        message: `packages cannot be added to the pulled image '${imageName}'`,
        hint: `use a built-in image instead, with --image '${imageName}=linux' or the label chaos.image`,
      });
    } else {
      const availablePackages = this.#context.getAvailablePackages({ image: imageName, mappedImage: image.name });
      checkPackageNames(this.#file, keyPath, availablePackages);
    }
    return names;
  }

  /** As for `packages`, the most specific list replaces the inherited lists. */
  #readDisks(image: ImageDefinition | undefined, settings: NodeSettings | undefined): readonly DiskSettings[] {
    const keyPath = findChaosVarsPaths(this.#file, this.#node)
      .map((path) => [...path, 'disks'])
      .find((path) => this.#file.valueAt(path) !== undefined);
    if (keyPath === undefined || this.#context.isRunning) return [];
    const mounts = { imageDisks: listImageDiskPaths(image), tmpfs: Object.keys(settings?.tmpfs ?? {}) };
    const disks = readDisks(this.#file, keyPath, mounts);
    if (disks.length > 0 && this.#context.allowsForeignImages) {
      this.#file.reportProblem(keyPath, { message: 'disks cannot be added to containers', hint: 'use --driver netns' });
    }
    return disks;
  }

  /** Reports daemons that have a package but no configuration, or a configuration but no package. */
  #reportUnstartedDaemons(image: ImageDefinition, { packages = [], binds, exec, settings }: TopologyNode): void {
    if (this.#context.isRunning) return;
    const position = this.#file.positionOf(this.#path, 'key');
    const report = (key: string, message: string): void => {
      this.#ignoredSettings.push({ node: this.#node.name, key, message, position });
    };
    const commandText = [...exec.flat(), ...(settings?.command ?? [])].join(' ');
    for (const { name, configFile } of findUnconfiguredDaemons(image, packages, binds)) {
      if (commandText.includes(name)) continue;
      report('packages', `${name} is installed but not started: bind ${configFile}, or start it in exec`);
    }
    for (const missing of findMissingDaemons(image, packages, binds)) {
      const remedy = `add it with config: {vars: {chaos: {packages: [${missing.package}]}}}`;
      report(
        'binds',
        `${missing.bindTarget} configures ${missing.name}, which is not installed in the node; ${remedy}`,
      );
    }
  }

  #readKind(): string | undefined {
    const entry = this.#node.kind;
    if (entry === undefined) {
      const message = `node '${this.#node.name}' has no kind and does not inherit one`;
      this.#file.reportProblem(this.#path, { message, expected: 'kind: linux' }, 'key');
      return undefined;
    }
    const kind = entry.text.toLowerCase();
    if (this.#context.isRunning) return kind;
    const kindSupport = nodeKinds[kind];
    if (kindSupport !== undefined && typeof kindSupport !== 'string') {
      this.#file.reportProblem(entry.path, {
        message: `kind '${kind}' is not supported: ${kindSupport.unsupportedReason}`,
        fix: { node: this.#node.name, type: 'leave-out' },
      });
      return undefined;
    }
    if (kindSupport !== undefined) return kind;
    const near = suggestName(kind, [...Object.keys(nodeKinds), ...vendorKinds]);
    this.#file.reportProblem(entry.path, {
      message: `unknown kind '${kind}'`,
      expected: 'linux, bridge or a vendor kind of containerlab 0.81',
      ...(near !== undefined && { near }),
    });
    return undefined;
  }

  /** A group may be only a label, but a name similar to a defined group is probably a typo. */
  #reportMisspelledGroup(): void {
    const { group } = this.#node;
    const groups = this.#file.keysAt(['topology', 'groups']);
    if (group === undefined || groups.includes(group.text)) return;
    const similarGroup = suggestName(group.text, groups);
    if (similarGroup === undefined) return;
    const message = `group '${group.text}' is not defined, so the node inherits nothing from it; did you mean '${similarGroup}'?`;
    this.#reportIgnored('group', group.path, message);
  }

  /** Returns the image in the lab file, after applying the image mapping. */
  #requestedImage(): LocatedString | undefined {
    const entry = this.#node.getString('image');
    return entry && { ...entry, text: this.#context.mapImage(entry.text) };
  }

  #resolveImage(kind: string, isFrr: boolean): ImageDefinition | undefined {
    if (kind === 'ovs-bridge' && this.#node.kind !== undefined) {
      this.#reportIgnored('kind', this.#node.kind.path, 'using a Linux bridge instead of Open vSwitch');
    }
    if (nodeKinds[kind] === 'bridge') return findBuiltInImage('bridge')?.image;
    const entry = this.#requestedImage();
    if (this.#context.isRunning) {
      return (entry && findBuiltInImage(entry.text)?.image) ?? images['linux'];
    }
    if (entry === undefined) {
      const message = `node '${this.#node.name}' has no image and does not inherit one`;
      // A misspelled group may be the reason why the node inherits no image.
      const cause = this.#ignoredSettings.findLast(({ key }) => key === 'group');
      const problem = { message, expected: `image: ${EXPECTED_IMAGES}`, ...(cause && { hint: cause.message }) };
      this.#file.reportProblem(this.#path, problem, 'key');
      return undefined;
    }
    // This label, which containerlab ignores, selects the built-in image that replaces a custom image.
    const imageLabel = this.#node.getMap('labels').get(IMAGE_LABEL);
    if (isFrr && findBuiltInImage((imageLabel ?? entry).text)?.image.name !== 'frr') {
      this.#file.reportProblem(entry.path, {
        message: `the kind frr needs the built-in FRR image, which does not replace '${entry.text}'`,
        hint: `use --image '${this.#node.getString('image')?.text}=frr@trixie'`,
      });
      return undefined;
    }
    if (!isFrr && imageLabel === undefined && this.#context.isPulled(entry.text)) return thirdPartyImage;
    const { text, path } = imageLabel ?? entry;
    const match = findBuiltInImage(text);
    const releaseProblem = match && validateImageRelease(text);
    if (match !== undefined && releaseProblem === undefined) return match.image;
    if (imageLabel === undefined && this.#context.allowsForeignImages) return thirdPartyImage;
    const canPull = imageLabel === undefined && releaseProblem === undefined && isImageReference(text);
    const fix = canPull
      ? ({ node: this.#node.name, type: 'pull', image: text, builtIn: suggestImage(text) } as const)
      : undefined;
    if (this.#context.reportedUnknownImages.has(text)) {
      if (fix !== undefined) this.#file.addFix(fix);
      return undefined;
    }
    this.#context.reportedUnknownImages.add(text);
    const { hint, ...problem } = releaseProblem ?? unknownImageProblem(text, this.#node.name, this.#file.file);
    // The hint suggests setting the `chaos.image` label, so omit the hint if the node already has that label.
    const showHint = imageLabel === undefined && hint !== undefined;
    this.#file.reportProblem(path, { ...problem, ...(showHint && { hint }), ...(fix && { fix }) });
    return undefined;
  }

  #checkNetworkMode(): void {
    const mode = this.#node.getString('network-mode');
    // `none` needs no handling, because no node is connected to a management network.
    if (this.#context.isRunning || mode === undefined || ['none', 'bridge', 'default'].includes(mode.text)) return;
    const message = `network-mode '${mode.text}' is not supported: every node has a separate network namespace`;
    const hint = mode.text.startsWith('container:')
      ? `move the exec lines and link endpoints of '${this.#node.name}' to the node whose network it shares`
      : "remove network-mode: a lab never uses the host's network";
    const fix = { node: this.#node.name, type: 'leave-out' } as const;
    this.#file.reportProblem(mode.path, { message, expected: "'none', or no network-mode key", hint, fix });
  }

  readonly #reportIgnored = (key: string, path: YamlPath, message: string): void => {
    this.#ignoredSettings.push({ node: this.#node.name, key, message, position: this.#file.positionOf(path) });
  };

  /** Returns the variables of the `env-files`, overridden by `env`. */
  #readEnvironment(): Readonly<Record<string, string>> {
    const variables: Record<string, string> = {};
    for (const entry of this.#node.getList('env-files')) {
      Object.assign(variables, this.#loadEnvFile(entry));
    }
    const env = this.#node.getMap('env');
    const imported = env.get('__IMPORT_ENVS');
    if (imported?.text === 'true') {
      const message = 'host environment variables are not imported, because runs would then differ between machines';
      this.#reportIgnored('env', imported.path, message);
    }
    const entries = Object.entries(toStringRecord(env)).filter(([name]) => name !== '__IMPORT_ENVS');
    return { ...variables, ...Object.fromEntries(entries) };
  }

  /** Reads each env file once, so its problems are reported once even if several nodes use it. */
  #loadEnvFile(entry: LocatedString): Readonly<Record<string, string>> {
    const { readFile, envFileCache } = this.#context;
    const path = resolveHostPath(entry.text, this.#context);
    if (path === undefined || readFile === undefined) return {};
    const cached = envFileCache.get(path);
    if (cached !== undefined) return cached;
    envFileCache.set(path, {});
    const text = this.#file.tryRead(entry.path, () => readFile(path));
    if (text === undefined) return {};
    if (text === null) {
      const expected = 'a file, relative to the lab file';
      const fix = { node: this.#node.name, type: 'create', command: findCopyCommand(path, this.#context) } as const;
      this.#file.reportProblem(entry.path, { message: `'${path}' does not exist`, expected, fix });
      return {};
    }
    const { variables, problems } = parseEnvFile(text);
    for (const { line, column, ...problem } of problems) {
      this.#file.reportAt({ file: path, line, column }, problem);
    }
    envFileCache.set(path, variables);
    return variables;
  }

  readonly #expandMagicVariables = (text: string): string => expandMagicVariables(text, this.#node.name, this.#context);
}

/** Expands containerlab's magic variables, such as `__clabNodeName__`. */
export function expandMagicVariables(text: string, name: string, { directory, labName }: ReadNodeContext): string {
  return text
    .replaceAll('__clabNodeName__', name)
    .replaceAll('__clabNodeDir__', `${directory}/clab-${labName}/${name}`)
    .replaceAll('__clabDir__', `${directory}/clab-${labName}`)
    .replaceAll('__clabLabName__', `clab-${labName}`);
}

function toStringRecord(map: ReadonlyMap<string, LocatedString>): Readonly<Record<string, string>> {
  return Object.fromEntries([...map].map(([name, { text }]) => [name, text]));
}
