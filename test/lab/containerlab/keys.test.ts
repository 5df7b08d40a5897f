import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { nodeKeys, LAB_FILE_DRIVERS } from '../../../src/input/clab/node-keys.ts';
import { readTopology } from '../../../src/input/clab/read-topology.ts';
import { getSettingsIgnoredBy } from '../../../src/model/topology/topology.ts';
import { findTestGuestDocker } from './find-guest-docker.ts';
import { runLabInGuest } from './run-lab-in-guest.ts';

interface KeyCheck {
  readonly node: string;
  readonly argv: readonly string[];
  /** The expected output, as a regular expression. */
  readonly stdoutPattern: string;
}

interface KeyNotice {
  readonly node?: string;
  readonly key?: string;
  readonly message: string;
}

const LAB = 'test/lab/containerlab/labs/keys.clab.yml';

const sh = (node: string, script: string, stdoutPattern: string): KeyCheck => ({
  node,
  argv: ['sh', '-c', script],
  stdoutPattern,
});

/** For each key that both drivers support, a command that shows its effect in a node. */
const CHECKS: Readonly<Record<string, KeyCheck>> = {
  binds: sh('delayed', 'cat /etc/keys.env', '^GREETING='),
  exec: sh('shell', 'cat /tmp/up', '^up\n$'),
  env: sh('client', 'echo $FROM', '^client\n$'),
  'env-files': sh('client', 'echo $GREETING', '^hello lab\n$'),
  sysctls: sh('client', 'cat /proc/sys/net/ipv4/tcp_fin_timeout', '^7\n$'),
  hostname: sh('web', 'hostname', '^www\n$'),
  'mgmt-ipv4': sh('web', 'ip -br -4 address show eth0', ' 172\\.20\\.20\\.77/24'),
  entrypoint: sh('web', 'ps -eo args', '\npython3 -m http.server 8080 --directory /srv\n'),
  cmd: sh('job', 'cat /tmp/done', '^done\n$'),
  user: sh('guest', 'cat /tmp/owner; ps -o user= -C sleep | sort -u', '^nobody\nnobody\n'),
  healthcheck: sh('client', 'cat /tmp/code', '^200$'),
  'startup-delay': sh(
    'delayed',
    `test $(($(cat /tmp/exec-time) - ${startTimeExpression('1')})) -ge 5 && echo late`,
    '^late\n$',
  ),
  stages: sh('delayed', 'test $(cat /tmp/stage-time) -le $(cat /tmp/exec-time) && echo first', '^first\n$'),
  dns: sh('web', 'cat /etc/resolv.conf', '^nameserver 192.0.2.53\nsearch lab.example\noptions ndots:2\n$'),
  tmpfs: sh('web', 'df --output=fstype,size -k /data | tail -1', '^tmpfs +1024\n$'),
  'shm-size': sh('web', 'df --output=size -k /dev/shm | tail -1', '^ *32768\n$'),
};

/** The keys that only Docker supports. */
const CONTAINER_CHECKS: Readonly<Record<string, KeyCheck>> = {
  memory: sh('web', 'cat /sys/fs/cgroup/memory.max', '^64000000\n$'),
  cpu: sh('web', 'cat /sys/fs/cgroup/cpu.max', '^50000 100000\n$'),
  'cap-add': sh('limited', 'grep CapEff /proc/1/status', '\t00000000a80435fb\n$|\t00000000a80455fb\n$'),
  privileged: sh('limited', 'mount -t tmpfs none /mnt 2>&1 || echo refused', 'refused\n$'),
  devices: sh('limited', 'test -c /dev/kmsg && echo present', '^present\n$'),
  'cgroupns-mode': sh('limited', 'cat /proc/1/cgroup', '^0::/docker/'),
  'security-opts': sh('limited', 'grep NoNewPrivs /proc/1/status', '\t1\n$'),
};

/** These keys are tested elsewhere, or have no effect that a command could see. */
const UNCHECKED_KEYS: readonly string[] = [
  ...['kind', 'group', 'image', 'labels', 'network-mode', 'cpu-set'],
  ...['image-pull-policy', 'restart-policy', 'mgmt-net', 'mgmt_ipv4'],
];

/** Returns a shell expression for a process's start time in seconds since boot (proc(5), field 22, in hundredths). */
function startTimeExpression(pid: string): string {
  return `$(($(cut -d' ' -f22 /proc/${pid}/stat) / 100))`;
}

describe('node keys', function () {
  this.timeout(600_000);
  const path = fileURLToPath(new URL(`../../../${LAB}`, import.meta.url));
  const lab = readTopology(readFileSync(path, 'utf8'), path, {
    environment: {},
    readFile: (file) => readFileSync(file, 'utf8'),
  });

  it('has a check for every supported key', () => {
    const supported = Object.entries(nodeKeys)
      .filter(([, key]) => LAB_FILE_DRIVERS.some((driver) => 'behavior' in key[driver]))
      .map(([name]) => name);
    const covered = [...Object.keys(CHECKS), ...Object.keys(CONTAINER_CHECKS), ...UNCHECKED_KEYS];
    assert.deepEqual(covered.sort(), supported.sort());
  });

  for (const driver of LAB_FILE_DRIVERS) {
    describe(driver, () => {
      const keyChecks = Object.entries({
        ...CHECKS,
        ...(driver === 'containerlab' && CONTAINER_CHECKS),
      });
      let results: readonly { readonly code: number; readonly stdout: string }[] = [];
      let notices: readonly KeyNotice[] = [];

      before(async function () {
        if (findTestGuestDocker() === undefined) this.skip();
        const checks = keyChecks.map(([, { node, argv, stdoutPattern }]) => ({
          node,
          argv,
          stdoutPattern,
        }));
        const files = { 'checks.json': JSON.stringify(checks) };
        const lines = await runLabInGuest({ program: 'check-lab.mjs', lab: LAB, driver, files });
        results = lines.slice(0, -1) as typeof results;
        ({ notices } = lines.at(-1) as { notices: readonly KeyNotice[] });
      });

      for (const [index, [key, { stdoutPattern }]] of keyChecks.entries()) {
        it(key, () => {
          assert.match(results[index]?.stdout ?? '', new RegExp(stdoutPattern), JSON.stringify(results[index]));
        });
      }

      it('reports exactly the ignored keys', () => {
        const ignoredSettings = getSettingsIgnoredBy(lab, driver).map(({ node, key }) => ({ node, key }));
        const reported = [...ignoredSettings, ...notices].map(({ node, key }) => `${node ?? ''} ${key ?? ''}`);
        const alwaysIgnored = ['bad-cmd cmd', 'web cpu-set'];
        const ignoredByNetns = [
          'web memory',
          'web cpu',
          ...['privileged', 'devices', 'cgroupns-mode', 'security-opts'].map((key) => `limited ${key}`),
        ];
        assert.deepEqual(reported.sort(), [...alwaysIgnored, ...(driver === 'netns' ? ignoredByNetns : [])].sort());
      });
    });
  }
});
