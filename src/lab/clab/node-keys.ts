import { nested, textMap, texts } from './shape.ts';
import type { Shape } from './shape.ts';

/** What becomes of a key under a driver. Sentences for docs/reference/lab-keys.md. */
export type KeyUse =
  /** it is honoured, or nothing is lost without it */
  | { readonly does: string }
  /**
   * said by node and key when a lab has it: why not, and what to do; not for the value `unless`, which loses nothing, nor for the
   * part of it that `but` is about
   */
  | { readonly lost: string; readonly unless?: string; readonly but?: string };

export interface NodeKey {
  readonly shape: Shape;
  readonly netns: KeyUse;
  readonly containerlab: KeyUse;
}

/** The drivers that raise lab files, as they are called in the table. */
export const TABLE_DRIVERS = ['netns', 'containerlab'] as const;

const both = (shape: Shape, does: string): NodeKey => ({
  shape,
  netns: { does },
  containerlab: { does },
});
const lost = (shape: Shape, message: string, but?: string): NodeKey => {
  const use = { lost: message, ...(but !== undefined && { but }) };
  return { shape, netns: use, containerlab: use };
};
const each = (shape: Shape, netns: KeyUse, containerlab: KeyUse): NodeKey => ({
  shape,
  netns,
  containerlab,
});

const NO_MANAGEMENT =
  'the management network is not connected, because traffic on it would bypass every fault; add links between nodes that need to communicate';
const NO_LIMIT = {
  lost: 'the netns driver does not support per-node resource limits; use --driver containerlab',
};
const VENDOR = 'this key applies only to vendor kinds; configure Linux nodes with binds and exec';
const NOTHING = 'no effect on a running lab';
const PASSED = { does: 'same as in Docker' };

/** Every key that containerlab 0.79 takes in a node, a kind, a group and in `defaults` (types/node_definition.go). */
export const nodeKeys: Readonly<Record<string, NodeKey>> = {
  kind: both('text', '`linux`, `bridge` or `ovs-bridge`; other kinds are rejected with an error'),
  group: both('text', 'the node inherits the settings of the group'),
  image: each(
    'text',
    {
      does: 'a pulled image, or the built-in image that replaces it; chaos reports an error if neither exists',
    },
    {
      does: "the built-in image that replaces it, or a pulled image (`chaos lab images build`); with the host's Docker, any image that Docker has",
    },
  ),
  binds: both(
    texts,
    'the node gets copies, so it cannot change your files; sockets and chaos run directories are not copied',
  ),
  exec: both(
    texts,
    "the lines run in order once the image's daemons are ready, but before daemons that [need addresses first](lab-files.md#exec-lines-and-daemons); a failed line makes the run inconclusive",
  ),
  env: both(
    textMap,
    'sets the environment of all programs in the node; a variable that [a built-in image ignores](images.md#when-a-built-in-image-replaces-a-public-one) makes the run inconclusive',
  ),
  'env-files': both(texts, 'merged into `env`; values in `env` take precedence'),
  labels: each(
    textMap,
    {
      does: '`chaos.image` selects the built-in image to use; `chaos.ignore` lists the settings that this image may ignore; other labels are kept',
    },
    { does: 'same as netns, and also set as container labels' },
  ),
  sysctls: each(
    textMap,
    {
      does: "network sysctls (`net.*`) are set before interfaces are created and override the image's defaults; other sysctls are skipped with a note",
    },
    { does: "set before interfaces are created, overriding the image's defaults" },
  ),
  'network-mode': both(
    'text',
    'with `none`, the node has no eth0; `host` and `container:` are not supported',
  ),
  hostname: both('text', 'the hostname (default: the node name)'),
  user: both(
    'text',
    'the user for `cmd` and `exec` lines; it does not affect the daemons of built-in images',
  ),
  entrypoint: both(
    'text',
    "runs together with `cmd` as the node's only program, instead of the image's daemons",
  ),
  cmd: both(
    'text',
    "runs instead of the image's daemons; the output goes to `logs/<node>/cmd.log`",
  ),
  'startup-delay': both(
    'unsigned',
    "delays the node's daemons and `exec` lines by this many seconds",
  ),
  stages: both(
    nested.stages,
    '`wait-for` in `create`, `create-links` and `configure` delays daemons and `exec` lines until the other node reaches the given stage; `exec` commands for the container run in stage order',
  ),
  healthcheck: both(
    nested.healthcheck,
    "the node is up when the test succeeds, and the lab fails if the node is unhealthy by Docker's rules; the first test runs immediately instead of after one interval",
  ),
  dns: both(nested.dns, 'written to /etc/resolv.conf'),
  tmpfs: both(
    textMap,
    'in-memory file systems; set `size=` so that the `disk-full` fault can fill one',
  ),
  'shm-size': both('text', 'the size of /dev/shm'),
  memory: each('text', NO_LIMIT, PASSED),
  cpu: each('number', NO_LIMIT, PASSED),
  'cpu-set': each('text', NO_LIMIT, {
    does: 'same as in Docker; chaos prints a note if the kernel has only one CPU',
  }),
  'cap-add': each(
    texts,
    { does: 'not needed: nodes have all capabilities of the sandbox' },
    PASSED,
  ),
  privileged: each(
    'flag',
    {
      lost: 'with the netns driver, nodes have all capabilities of the sandbox; use --driver containerlab',
      unless: 'true',
    },
    PASSED,
  ),
  'security-opts': each(texts, { does: 'no effect: nodes have no security profile' }, PASSED),
  'cgroupns-mode': each(
    'text',
    { does: "no effect: nodes see only the sandbox's cgroups" },
    PASSED,
  ),
  devices: each(texts, { does: 'not needed: nodes see all devices of the sandbox' }, PASSED),
  type: both('text', NOTHING),
  position: both('text', NOTHING),
  'image-pull-policy': both(
    'text',
    'applies only to images that no built-in image replaces; other images are never pulled',
  ),
  'restart-policy': both(
    'text',
    'no effect: nothing is restarted automatically, because that would change the effect of a fault',
  ),
  'auto-remove': both('flag', 'no effect: everything is removed when the run ends'),
  'link-apply-mode': both('text', NOTHING),
  runtime: both('text', 'no effect: select the driver with `--driver`'),
  license: both('text', 'no effect: Linux nodes need no license'),
  credentials: both(nested.credentials, 'no effect: chaos does not log in to nodes'),
  username: both('text', 'no effect: chaos does not log in to nodes'),
  password: both('text', 'no effect: chaos does not log in to nodes'),
  aliases: lost(texts, NO_MANAGEMENT),
  'mgmt-ipv4': both('text', 'the address of eth0, which is not connected to other nodes'),
  'mgmt-ipv6': lost('text', NO_MANAGEMENT),
  ports: lost(
    texts,
    'ports are not published, because traffic from outside the lab would bypass every fault; use `chaos lab exec` to reach a port from a node',
  ),
  volumes: lost(texts, 'nodes keep no data between runs; bind a directory or use tmpfs'),
  'pid-mode': lost(
    'text',
    'nodes cannot share a PID namespace; move the exec lines to the other node',
  ),
  'cgroup-parent': lost('text', 'each run creates and removes its own cgroups; remove this key'),
  'startup-config': lost('text', VENDOR),
  'enforce-startup-config': lost('flag', VENDOR),
  'suppress-startup-config': lost('flag', VENDOR),
  certificate: lost(
    nested.certificate,
    'chaos does not issue certificates; bind the certificates that the lab needs, and set `date` in the scenario',
  ),
  config: lost(
    nested.config,
    VENDOR,
    '`vars.chaos.packages` adds packages to the image (netns only)',
  ),
  extras: lost(nested.extras, VENDOR),
  components: lost(nested.components, VENDOR),
};
