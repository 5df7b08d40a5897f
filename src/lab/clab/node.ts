import { isMap } from '../../scenario/is-map.ts';
import { nearName } from '../../scenario/near-name.ts';
import { idleDaemons, imageWith, missingDaemons } from '../../service/added-packages.ts';
import { foreignImage, imageFor, images } from '../../service/registry.ts';
import type { Image } from '../../service/service.ts';
import type { NotHonoured, TopologyNode } from '../topology.ts';
import { pathOnMachine, readBinds } from './binds.ts';
import type { BindContext } from './binds.ts';
import type { Written } from './definition.ts';
import { readEnvFile } from './env-file.ts';
import { readExec } from './exec.ts';
import { readForeignImage } from './foreign-image.ts';
import { InheritedNode } from './inherit.ts';
import { keyLosses } from './key-losses.ts';
import { nodeKinds, vendorKinds } from './node-kinds.ts';
import { readSettings } from './settings.ts';
import type { LabFile } from './lab-file.ts';
import { checkNodeName } from './node-name.ts';
import { checkPackageNames, readPackages, type PackageNames } from './packages.ts';
import { EXPECTED_IMAGES, unknownImage, unknownRelease } from './unknown-image.ts';

export interface NodeContext extends Omit<BindContext, 'expand'> {
  readonly lab: string;
  readonly readFile: ((path: string) => string | undefined) | undefined;
  /** variables by the path of their file, as far as they have been read */
  readonly envFiles: Map<string, Readonly<Record<string, string>>>;
  /** containerlab runs it: any kind and image will do */
  readonly isRunning: boolean;
  readonly foreignImages: boolean;
  readonly mapImage: (image: string) => string;
  readonly isPulled: (image: string) => boolean;
  readonly packageNames: (node: Pick<TopologyNode, 'image' | 'mappedImage'>) => PackageNames;
  /** complained about already: once for all nodes that have it */
  readonly unknownImages: Set<string>;
}

export interface ReadNode {
  readonly node: TopologyNode;
  readonly image: Image;
  readonly notHonoured: readonly NotHonoured[];
}

const IMAGE_LABEL = 'chaos.image';
/** One node with everything that it inherits; undefined (and complaints) where it can't be raised. */
export function readNode(file: LabFile, name: string, context: NodeContext): ReadNode | undefined {
  const value = file.valueAt(['topology', 'nodes', name]);
  // `r1:` alone inherits everything; what is neither empty nor a map has been complained about
  if (value !== null && !isMap(value)) return undefined;
  return new NodeReader(file, name, context).read();
}

class NodeReader {
  readonly #file: LabFile;
  readonly #node: InheritedNode;
  readonly #context: NodeContext;
  readonly #path: readonly string[];
  readonly #notHonoured: NotHonoured[] = [];

  constructor(file: LabFile, name: string, context: NodeContext) {
    this.#file = file;
    this.#node = new InheritedNode(file, name);
    this.#context = context;
    this.#path = ['topology', 'nodes', name];
  }

  read(): ReadNode | undefined {
    checkNodeName(this.#file, this.#node.name);
    const kind = this.#kind();
    this.#sayWhichGroupIsNone();
    const ownImage = kind === undefined ? undefined : this.#image(kind);
    const packages = ownImage && this.#packages(ownImage);
    const image = ownImage && imageWith(ownImage, packages);
    this.#checkNetworkMode();
    this.#notHonoured.push(...keyLosses(this.#file, this.#node));
    const binds = readBinds(
      this.#file,
      this.#node.list('binds'),
      { ...this.#context, expand: this.#expand },
      (bind, message) => {
        this.#leaveOut('binds', bind, message);
      },
    );
    const exec = readExec(this.#file, this.#node, this.#expand, (key, at, message) => {
      this.#leaveOut(key, at, message);
    });
    const env = this.#environment();
    const settings = readSettings(this.#file, this.#node, ownImage === foreignImage);
    if (kind === undefined || image === undefined) return undefined;
    const writtenImage = kind === 'linux' ? this.#node.text('image')?.text : undefined;
    const isMapped = writtenImage !== undefined && writtenImage !== this.#imageAsked()?.text;
    const node: TopologyNode = {
      name: this.#node.name,
      kind,
      image: kind === 'linux' ? (this.#imageAsked()?.text ?? '') : '',
      ...(isMapped && { writtenImage }),
      mappedImage: image.name,
      ...(packages !== undefined && { packages }),
      ...(ownImage === foreignImage && { foreign: readForeignImage(this.#node) }),
      binds,
      exec,
      env,
      labels: texts(this.#node.map('labels')),
      sysctls: { ...image.sysctls, ...texts(this.#node.map('sysctls')) },
      ...(settings !== undefined && { settings }),
      position: this.#file.positionOf(this.#path, 'key'),
    };
    if (ownImage !== undefined && ownImage !== foreignImage)
      this.#sayWhatIsNotStarted(ownImage, node);
    return { node, image, notHonoured: this.#notHonoured };
  }

  /** Beside those of the image; undefined where there are none. */
  #packages(image: Image): readonly string[] | undefined {
    if (this.#context.isRunning) return undefined;
    const read = readPackages(this.#file, this.#node);
    if (read === undefined || read.names.length === 0) return undefined;
    const { names, where } = read;
    const asked = this.#imageAsked()?.text ?? '';
    if (this.#context.foreignImages) {
      this.#file.complain(where, {
        message: 'packages cannot be added to containers',
        hint: 'use --driver netns, or build a container image that includes the packages',
      });
    } else if (image === foreignImage) {
      this.#file.complain(where, {
        message: `packages cannot be added to the pulled image '${asked}'`,
        hint: `use a built-in image instead, with --image '${asked}=linux' or the label chaos.image`,
      });
    } else {
      const names = this.#context.packageNames({ image: asked, mappedImage: image.name });
      checkPackageNames(this.#file, where, names);
    }
    return names;
  }

  /** Daemons that somebody has asked for, by their packages or their configurations. */
  #sayWhatIsNotStarted(image: Image, { packages = [], binds, exec, settings }: TopologyNode): void {
    if (this.#context.isRunning) return;
    const position = this.#file.positionOf(this.#path, 'key');
    const say = (key: string, message: string): void => {
      this.#notHonoured.push({ node: this.#node.name, key, message, position });
    };
    const words = [...exec.flat(), ...(settings?.command ?? [])].join(' ');
    for (const { name, file } of idleDaemons(image, packages, binds)) {
      if (words.includes(name)) continue;
      say('packages', `${name} is installed but not started: bind ${file}, or start it in exec`);
    }
    for (const missing of missingDaemons(image, packages, binds)) {
      const cure = `add it with config: {vars: {chaos: {packages: [${missing.package}]}}}`;
      say(
        'binds',
        `${missing.target} configures ${missing.name}, which is not installed in the node; ${cure}`,
      );
    }
  }

  #kind(): string | undefined {
    const written = this.#node.kind;
    if (written === undefined) {
      const message = `node '${this.#node.name}' has no kind and does not inherit one`;
      this.#file.complain(this.#path, { message, expected: 'kind: linux' }, 'key');
      return undefined;
    }
    const kind = written.text.toLowerCase();
    if (this.#context.isRunning) return kind;
    this.#sayWhatCaseLoses(written);
    const known = nodeKinds[kind];
    if (known !== undefined && typeof known !== 'string') {
      this.#file.complain(written.path, {
        message: `kind '${kind}' is not supported: ${known.refused}`,
      });
      return undefined;
    }
    if (known !== undefined) return kind;
    const message = vendorKinds.includes(kind)
      ? `kind '${kind}' needs a vendor image, which the netns driver cannot run`
      : `unknown kind '${kind}'`;
    const near = nearName(kind, Object.keys(nodeKinds));
    this.#file.complain(written.path, {
      message,
      expected: 'linux or bridge',
      // frr: a kind of newer labs, which containerlab 0.79 has not
      ...((vendorKinds.includes(kind) || kind === 'frr') && {
        hint: 'you may be able to use FRRouting instead: kind: linux, image: quay.io/frrouting/frr',
      }),
      ...(!vendorKinds.includes(kind) && near !== undefined && { near }),
    });
    return undefined;
  }

  /** containerlab knows a kind in any case, and its entry of `kinds` as it is written only. */
  #sayWhatCaseLoses(written: Written): void {
    const kinds = this.#file.keysAt(['topology', 'kinds']);
    if (kinds.includes(written.text)) return;
    const other = kinds.find((kind) => kind.toLowerCase() === written.text.toLowerCase());
    if (other === undefined) return;
    const message = `'${written.text}' does not inherit from kinds.${other}, because containerlab matches these names case-sensitively`;
    this.#leaveOut('kind', written, message);
  }

  /** A group may be a mere label; one that sounds like a group of the file is mostly meant to be it. */
  #sayWhichGroupIsNone(): void {
    const { group } = this.#node;
    const groups = this.#file.keysAt(['topology', 'groups']);
    if (group === undefined || groups.includes(group.text)) return;
    const near = nearName(group.text, groups);
    if (near === undefined) return;
    const message = `group '${group.text}' is not defined, so the node inherits nothing from it; did you mean '${near}'?`;
    this.#leaveOut('group', group, message);
  }

  /** What the lab file says, or what it is to mean. */
  #imageAsked(): Written | undefined {
    const written = this.#node.text('image');
    return written && { ...written, text: this.#context.mapImage(written.text) };
  }

  #image(kind: string): Image | undefined {
    if (kind === 'ovs-bridge' && this.#node.kind !== undefined) {
      this.#leaveOut('kind', this.#node.kind, 'using a Linux bridge instead of Open vSwitch');
    }
    if (nodeKinds[kind] === 'bridge') return imageFor('bridge')?.image;
    const written = this.#imageAsked();
    if (this.#context.isRunning) {
      return (written && imageFor(written.text)?.image) ?? images['linux'];
    }
    if (written === undefined) {
      const message = `node '${this.#node.name}' has no image and does not inherit one`;
      // what would have given it one, had it been written as it is called
      const why = this.#notHonoured.findLast(({ key }) => key === 'kind' || key === 'group');
      this.#file.complain(
        this.#path,
        {
          message,
          expected: `image: ${EXPECTED_IMAGES}`,
          ...(why !== undefined && { hint: why.message }),
        },
        'key',
      );
      return undefined;
    }
    // a label that containerlab carries along: which of ours stands for an image that only its author knows
    const chosen = this.#node.map('labels').get(IMAGE_LABEL);
    if (chosen === undefined && this.#context.isPulled(written.text)) return foreignImage;
    const { text, path } = chosen ?? written;
    const match = imageFor(text);
    const wrongRelease = match && unknownRelease(text);
    if (match !== undefined && wrongRelease === undefined) return match.image;
    if (chosen === undefined && this.#context.foreignImages) return foreignImage;
    if (this.#context.unknownImages.has(text)) return undefined;
    this.#context.unknownImages.add(text);
    const { hint, ...complaint } = wrongRelease ?? unknownImage(text, this.#node.name);
    // whoever chose one of ours by its label has only mistyped it
    const isCured = chosen === undefined && hint !== undefined;
    this.#file.complain(path, isCured ? { ...complaint, hint } : complaint);
    return undefined;
  }

  #checkNetworkMode(): void {
    const mode = this.#node.text('network-mode');
    // none: without a management network, every node is like this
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
    this.#file.complain(mode.path, { message, expected: "'none', or no network-mode key", hint });
  }

  #leaveOut(key: string, written: Written, message: string): void {
    const position = this.#file.positionOf(written.path);
    this.#notHonoured.push({ node: this.#node.name, key, message, position });
  }

  /** `env` over the variables of the `env-files`. */
  #environment(): Readonly<Record<string, string>> {
    const variables: Record<string, string> = {};
    for (const written of this.#node.list('env-files')) {
      Object.assign(variables, this.#envFile(written));
    }
    const own = this.#node.map('env');
    const imported = own.get('__IMPORT_ENVS');
    if (imported?.text === 'true') {
      const message =
        'host environment variables are not imported, because runs would then differ between machines';
      this.#leaveOut('env', imported, message);
    }
    const given = Object.entries(texts(own)).filter(([name]) => name !== '__IMPORT_ENVS');
    return { ...variables, ...Object.fromEntries(given) };
  }

  /** An env file is read once, however many nodes have it, and what is wrong in it is said once. */
  #envFile(written: Written): Readonly<Record<string, string>> {
    const { readFile, envFiles } = this.#context;
    const path = pathOnMachine(written.text, this.#context);
    if (path === undefined || readFile === undefined) return {};
    const before = envFiles.get(path);
    if (before !== undefined) return before;
    envFiles.set(path, {});
    const text = this.#file.attemptRead(written.path, () => readFile(path));
    if (text === undefined) return {};
    if (text === null) {
      const expected = 'a file, relative to the lab file';
      this.#file.complain(written.path, { message: `'${path}' does not exist`, expected });
      return {};
    }
    const { variables, problems } = readEnvFile(text);
    for (const { line, column, ...complaint } of problems) {
      this.#file.complainAt({ file: path, line, column }, complaint);
    }
    envFiles.set(path, variables);
    return variables;
  }

  /** containerlab's magic variables. */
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

/** 'frrouting/fr:8' is nearer to 'frrouting/frr' than to 'frr': a name with a slash is compared with such names. */
function texts(map: ReadonlyMap<string, Written>): Readonly<Record<string, string>> {
  return Object.fromEntries([...map].map(([name, { text }]) => [name, text]));
}
