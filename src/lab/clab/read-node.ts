import { isMap } from '../../scenario/is-map.ts';
import { suggestName } from '../../scenario/suggest-name.ts';
import {
  findIdleDaemons,
  withAddedDaemons,
  findMissingDaemons,
} from '../../service/added-daemons.ts';
import { foreignImage, findBuiltInImage, images } from '../../service/registry.ts';
import type { ImageDefinition } from '../../service/service.ts';
import type { IgnoredSetting, TopologyNode, ForeignImageSettings } from '../topology.ts';
import { resolveHostPath, readNodeBinds, type BindContext } from './binds.ts';
import type { LocatedString } from './node-definition.ts';
import { parseEnvFile } from './env-file.ts';
import { readExec } from './exec.ts';
import { InheritedNode } from './inherited-node.ts';
import { findIgnoredKeys } from './ignored-keys.ts';
import { nodeKinds, vendorKinds } from './node-kinds.ts';
import { readNodeSettings } from './node-settings.ts';
import type { LabFile } from './lab-file.ts';
import { checkNodeName } from './node-name.ts';
import { checkPackageNames, readPackages, type PackageNames } from './packages.ts';
import { EXPECTED_IMAGES, unknownImageProblem, findUnknownRelease } from './unknown-image.ts';

const FOREIGN_IMAGE_KEYS = ['image-pull-policy', 'entrypoint', 'cmd', 'user'] as const;

/** Returns the keys that are passed on to containerlab for a node whose image is not replaced by a built-in image. */
function readForeignImage(node: InheritedNode): ForeignImageSettings {
  const entries = FOREIGN_IMAGE_KEYS.flatMap((key) => {
    const text = node.text(key)?.text;
    return text === undefined ? [] : [[key, text] as const];
  });
  return Object.fromEntries(entries);
}

export interface ReadNodeContext extends Omit<BindContext, 'expand'> {
  readonly lab: string;
  readonly readFile: ((path: string) => string | undefined) | undefined;
  /** The variables of the env files read so far, by path. */
  readonly envFiles: Map<string, Readonly<Record<string, string>>>;
  /** Whether containerlab already runs the lab. If so, any kind and image is accepted. */
  readonly isRunning: boolean;
  readonly foreignImages: boolean;
  readonly mapImage: (image: string) => string;
  readonly isPulled: (image: string) => boolean;
  readonly packageNames: (node: Pick<TopologyNode, 'image' | 'mappedImage'>) => PackageNames;
  /** The images that were already reported, so that each is reported once for all nodes. */
  readonly unknownImages: Set<string>;
}

export interface ParsedNode {
  readonly node: TopologyNode;
  readonly image: ImageDefinition;
  readonly notHonoured: readonly IgnoredSetting[];
}

const IMAGE_LABEL = 'chaos.image';
/** Reads a node with its inherited settings. If it cannot be started, reports the problems and returns undefined. */
export function readNode(
  file: LabFile,
  name: string,
  context: ReadNodeContext,
): ParsedNode | undefined {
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
  readonly #notHonoured: IgnoredSetting[] = [];

  constructor(file: LabFile, name: string, context: ReadNodeContext) {
    this.#file = file;
    this.#node = new InheritedNode(file, name);
    this.#context = context;
    this.#path = ['topology', 'nodes', name];
  }

  read(): ParsedNode | undefined {
    checkNodeName(this.#file, this.#node.name);
    const kind = this.#readKind();
    this.#reportMisspelledGroup();
    const baseImage = kind === undefined ? undefined : this.#resolveImage(kind);
    const packages = baseImage && this.#readPackages(baseImage);
    const image = baseImage && withAddedDaemons(baseImage, packages);
    this.#checkNetworkMode();
    this.#notHonoured.push(...findIgnoredKeys(this.#file, this.#node));
    const binds = readNodeBinds(
      this.#file,
      this.#node.list('binds'),
      { ...this.#context, expand: this.#expand },
      (bind, message) => {
        this.#reportIgnored('binds', bind, message);
      },
    );
    const exec = readExec(this.#file, this.#node, this.#expand, (key, at, message) => {
      this.#reportIgnored(key, at, message);
    });
    const env = this.#readEnvironment();
    const settings = readNodeSettings(this.#file, this.#node, baseImage === foreignImage);
    if (kind === undefined || image === undefined) return undefined;
    const writtenImage = kind === 'linux' ? this.#node.text('image')?.text : undefined;
    const isMapped = writtenImage !== undefined && writtenImage !== this.#requestedImage()?.text;
    const node: TopologyNode = {
      name: this.#node.name,
      kind,
      image: kind === 'linux' ? (this.#requestedImage()?.text ?? '') : '',
      ...(isMapped && { writtenImage }),
      mappedImage: image.name,
      ...(packages !== undefined && { packages }),
      ...(baseImage === foreignImage && { foreign: readForeignImage(this.#node) }),
      binds,
      exec,
      env,
      labels: toStringRecord(this.#node.map('labels')),
      sysctls: { ...image.sysctls, ...toStringRecord(this.#node.map('sysctls')) },
      ...(settings !== undefined && { settings }),
      position: this.#file.positionOf(this.#path, 'key'),
    };
    if (baseImage !== undefined && baseImage !== foreignImage)
      this.#reportUnstartedDaemons(baseImage, node);
    return { node, image, notHonoured: this.#notHonoured };
  }

  /** Returns the packages to add to the image, or undefined if there are none. */
  #readPackages(image: ImageDefinition): readonly string[] | undefined {
    if (this.#context.isRunning) return undefined;
    const read = readPackages(this.#file, this.#node);
    if (read === undefined || read.names.length === 0) return undefined;
    const { names, keyPath } = read;
    const imageName = this.#requestedImage()?.text ?? '';
    if (this.#context.foreignImages) {
      this.#file.report(keyPath, {
        message: 'packages cannot be added to containers',
        hint: 'use --driver netns, or build a container image that includes the packages',
      });
    } else if (image === foreignImage) {
      this.#file.report(keyPath, {
        message: `packages cannot be added to the pulled image '${imageName}'`,
        hint: `use a built-in image instead, with --image '${imageName}=linux' or the label chaos.image`,
      });
    } else {
      const names = this.#context.packageNames({ image: imageName, mappedImage: image.name });
      checkPackageNames(this.#file, keyPath, names);
    }
    return names;
  }

  /** Reports daemons that have a package but no configuration, or a configuration but no package. */
  #reportUnstartedDaemons(
    image: ImageDefinition,
    { packages = [], binds, exec, settings }: TopologyNode,
  ): void {
    if (this.#context.isRunning) return;
    const position = this.#file.positionOf(this.#path, 'key');
    const report = (key: string, message: string): void => {
      this.#notHonoured.push({ node: this.#node.name, key, message, position });
    };
    const words = [...exec.flat(), ...(settings?.command ?? [])].join(' ');
    for (const { name, file } of findIdleDaemons(image, packages, binds)) {
      if (words.includes(name)) continue;
      report('packages', `${name} is installed but not started: bind ${file}, or start it in exec`);
    }
    for (const missing of findMissingDaemons(image, packages, binds)) {
      const remedy = `add it with config: {vars: {chaos: {packages: [${missing.package}]}}}`;
      report(
        'binds',
        `${missing.target} configures ${missing.name}, which is not installed in the node; ${remedy}`,
      );
    }
  }

  #readKind(): string | undefined {
    const written = this.#node.kind;
    if (written === undefined) {
      const message = `node '${this.#node.name}' has no kind and does not inherit one`;
      this.#file.report(this.#path, { message, expected: 'kind: linux' }, 'key');
      return undefined;
    }
    const kind = written.text.toLowerCase();
    if (this.#context.isRunning) return kind;
    this.#reportKindCaseMismatch(written);
    const known = nodeKinds[kind];
    if (known !== undefined && typeof known !== 'string') {
      this.#file.report(written.path, {
        message: `kind '${kind}' is not supported: ${known.unsupportedReason}`,
      });
      return undefined;
    }
    if (known !== undefined) return kind;
    const message = vendorKinds.includes(kind)
      ? `kind '${kind}' needs a vendor image, which the netns driver cannot run`
      : `unknown kind '${kind}'`;
    const near = suggestName(kind, Object.keys(nodeKinds));
    this.#file.report(written.path, {
      message,
      expected: 'linux or bridge',
      // Newer labs use the kind `frr`, which containerlab 0.79 does not have.
      ...((vendorKinds.includes(kind) || kind === 'frr') && {
        hint: 'you may be able to use FRRouting instead: kind: linux, image: quay.io/frrouting/frr',
      }),
      ...(!vendorKinds.includes(kind) && near !== undefined && { near }),
    });
    return undefined;
  }

  /** containerlab accepts a kind in any case, but its lookup in `kinds` is case-sensitive. */
  #reportKindCaseMismatch(written: LocatedString): void {
    const kinds = this.#file.keysAt(['topology', 'kinds']);
    if (kinds.includes(written.text)) return;
    const other = kinds.find((kind) => kind.toLowerCase() === written.text.toLowerCase());
    if (other === undefined) return;
    const message = `'${written.text}' does not inherit from kinds.${other}, because containerlab matches these names case-sensitively`;
    this.#reportIgnored('kind', written, message);
  }

  /** A group may be only a label, but a name similar to a defined group is probably a typo. */
  #reportMisspelledGroup(): void {
    const { group } = this.#node;
    const groups = this.#file.keysAt(['topology', 'groups']);
    if (group === undefined || groups.includes(group.text)) return;
    const near = suggestName(group.text, groups);
    if (near === undefined) return;
    const message = `group '${group.text}' is not defined, so the node inherits nothing from it; did you mean '${near}'?`;
    this.#reportIgnored('group', group, message);
  }

  /** Returns the image in the lab file, after applying the image mapping. */
  #requestedImage(): LocatedString | undefined {
    const written = this.#node.text('image');
    return written && { ...written, text: this.#context.mapImage(written.text) };
  }

  #resolveImage(kind: string): ImageDefinition | undefined {
    if (kind === 'ovs-bridge' && this.#node.kind !== undefined) {
      this.#reportIgnored('kind', this.#node.kind, 'using a Linux bridge instead of Open vSwitch');
    }
    if (nodeKinds[kind] === 'bridge') return findBuiltInImage('bridge')?.image;
    const written = this.#requestedImage();
    if (this.#context.isRunning) {
      return (written && findBuiltInImage(written.text)?.image) ?? images['linux'];
    }
    if (written === undefined) {
      const message = `node '${this.#node.name}' has no image and does not inherit one`;
      // A misspelled kind or group may be the reason why the node inherits no image.
      const cause = this.#notHonoured.findLast(({ key }) => key === 'kind' || key === 'group');
      this.#file.report(
        this.#path,
        {
          message,
          expected: `image: ${EXPECTED_IMAGES}`,
          ...(cause !== undefined && { hint: cause.message }),
        },
        'key',
      );
      return undefined;
    }
    // This label, which containerlab ignores, selects the built-in image that replaces a custom image.
    const imageLabel = this.#node.map('labels').get(IMAGE_LABEL);
    if (imageLabel === undefined && this.#context.isPulled(written.text)) return foreignImage;
    const { text, path } = imageLabel ?? written;
    const match = findBuiltInImage(text);
    const releaseProblem = match && findUnknownRelease(text);
    if (match !== undefined && releaseProblem === undefined) return match.image;
    if (imageLabel === undefined && this.#context.foreignImages) return foreignImage;
    if (this.#context.unknownImages.has(text)) return undefined;
    this.#context.unknownImages.add(text);
    const { hint, ...problem } = releaseProblem ?? unknownImageProblem(text, this.#node.name);
    // If the label selects the image, the name is only a typo and the hint does not apply.
    const showHint = imageLabel === undefined && hint !== undefined;
    this.#file.report(path, showHint ? { ...problem, hint } : problem);
    return undefined;
  }

  #checkNetworkMode(): void {
    const mode = this.#node.text('network-mode');
    // `none` needs no handling, because no node is connected to a management network.
    if (
      this.#context.isRunning ||
      mode === undefined ||
      ['none', 'bridge', 'default'].includes(mode.text)
    )
      return;
    const message = `network-mode '${mode.text}' is not supported: every node has a separate network namespace`;
    const hint = mode.text.startsWith('container:')
      ? `move the exec lines and link endpoints of '${this.#node.name}' to the node whose network it shares`
      : "remove network-mode: a lab never uses the host's network";
    this.#file.report(mode.path, { message, expected: "'none', or no network-mode key", hint });
  }

  #reportIgnored(key: string, written: LocatedString, message: string): void {
    const position = this.#file.positionOf(written.path);
    this.#notHonoured.push({ node: this.#node.name, key, message, position });
  }

  /** Returns the variables of the `env-files`, overridden by `env`. */
  #readEnvironment(): Readonly<Record<string, string>> {
    const variables: Record<string, string> = {};
    for (const written of this.#node.list('env-files')) {
      Object.assign(variables, this.#loadEnvFile(written));
    }
    const env = this.#node.map('env');
    const imported = env.get('__IMPORT_ENVS');
    if (imported?.text === 'true') {
      const message =
        'host environment variables are not imported, because runs would then differ between machines';
      this.#reportIgnored('env', imported, message);
    }
    const entries = Object.entries(toStringRecord(env)).filter(
      ([name]) => name !== '__IMPORT_ENVS',
    );
    return { ...variables, ...Object.fromEntries(entries) };
  }

  /** Reads each env file once, so its problems are reported once even if several nodes use it. */
  #loadEnvFile(written: LocatedString): Readonly<Record<string, string>> {
    const { readFile, envFiles } = this.#context;
    const path = resolveHostPath(written.text, this.#context);
    if (path === undefined || readFile === undefined) return {};
    const cached = envFiles.get(path);
    if (cached !== undefined) return cached;
    envFiles.set(path, {});
    const text = this.#file.tryRead(written.path, () => readFile(path));
    if (text === undefined) return {};
    if (text === null) {
      const expected = 'a file, relative to the lab file';
      this.#file.report(written.path, { message: `'${path}' does not exist`, expected });
      return {};
    }
    const { variables, problems } = parseEnvFile(text);
    for (const { line, column, ...problem } of problems) {
      this.#file.reportAt({ file: path, line, column }, problem);
    }
    envFiles.set(path, variables);
    return variables;
  }

  /** Expands containerlab's magic variables. */
  readonly #expand = (text: string): string => {
    const { directory, lab } = this.#context;
    const { name } = this.#node;
    return text
      .replaceAll('__clabNodeName__', name)
      .replaceAll('__clabNodeDir__', `${directory}/clab-${lab}/${name}`)
      .replaceAll('__clabDir__', `${directory}/clab-${lab}`)
      .replaceAll('__clabLabName__', `clab-${lab}`);
  };
}

function toStringRecord(map: ReadonlyMap<string, LocatedString>): Readonly<Record<string, string>> {
  return Object.fromEntries([...map].map(([name, { text }]) => [name, text]));
}
