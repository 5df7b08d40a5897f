import assert from 'node:assert/strict';
import type { TopologyNode } from '../../../../src/model/topology/topology.ts';
import { findLogWarnings } from '../../../../src/model/service/log-warnings.ts';
import { images } from '../../../../src/model/service/registry.ts';

const position = { file: 'lab.yml', line: 1, column: 1 };
const node: TopologyNode = {
  name: 'n',
  kind: 'linux',
  image: 'x',
  mappedImage: 'x',
  binds: [],
  exec: [],
  env: {},
  labels: {},
  sysctls: {},
  position,
};

/** Returns the warnings in a log, prefixed with 'x' if they make the run inconclusive and '-' otherwise. */
function classifyLog(
  image: string,
  service: string,
  log: string,
  files = {},
  isOtherVersion = false,
): readonly string[] {
  const bound = new Map(Object.entries({ '/etc/haproxy/haproxy.cfg': '', ...files }));
  const { services = [] } = images[image]?.start(node, [], (path) => bound.get(path)) ?? {};
  const spec = services.find(({ name }) => name === service);
  assert.ok(spec?.warningPatterns, service);
  return findLogWarnings(log, spec.warningPatterns, isOtherVersion).map(
    ({ message, makesRunInconclusive }) => `${makesRunInconclusive ? 'x' : '-'} ${message}`,
  );
}

// The log lines come from the daemons of the built-in images.
describe('daemon log warnings', () => {
  it("reports keepalived's disabled checks and unknown keywords", () => {
    const log = `Tue Nov 14 22:13:20 2023: Starting VRRP child process, pid=6
Tue Nov 14 22:13:20 2023: Cannot find script killall in path - disabling
Tue Nov 14 22:13:20 2023: Disabling track script web_runs since not found/accessible
Tue Nov 14 22:13:20 2023: (Line 19) Truncating auth_pass to 8 characters
Tue Nov 14 22:13:20 2023: (Line 16) number '300' outside range [1, 255]
Tue Nov 14 22:13:20 2023: (/etc/keepalived/keepalived.conf: Line 14) Unknown keyword 'foo'
Tue Nov 14 22:13:20 2023: (site) Entering BACKUP STATE (init)
Tue Nov 14 22:13:20 2023: NOTICE: setting config option max_auto_priority should result in better keepalived performance
`;
    assert.deepEqual(classifyLog('keepalived', 'keepalived', log), [
      'x Cannot find script killall in path - disabling',
      'x Disabling track script web_runs since not found/accessible',
      "x (/etc/keepalived/keepalived.conf: Line 14) Unknown keyword 'foo'",
      "- (Line 16) number '300' outside range [1, 255]",
    ]);
  });

  it('reports missing kernel features for FRR, and MPLS only if it is used', () => {
    const pim = `2023/11/14 22:13:20 PIM: [REXMW-KCA27] Could not enable mroute on socket fd=9: errno=92: Protocol not available
2023/11/14 22:13:20 PIM: [T83RR-8SM5G] pimd 8.4.4 starting: vty@2611
`;
    const files = { '/etc/frr/daemons': 'pimd=yes' };
    const expected = 'x Could not enable mroute on socket fd=9: errno=92: Protocol not available';
    assert.deepEqual(classifyLog('frr', 'pimd', `${pim}${pim}`, files), [expected]);
    const mpls = '2023/11/14 22:13:20 ZEBRA: [NNACN-54BDA][EC 4043309110] Disabling MPLS support (no kernel support)';
    assert.deepEqual(classifyLog('frr', 'zebra', mpls), []);
    const ldp = { '/etc/frr/frr.conf': 'mpls ldp\n' };
    assert.deepEqual(classifyLog('frr', 'zebra', mpls, ldp), ['x Disabling MPLS support (no kernel support)']);
  });

  it('treats unknown FRR commands as inconclusive, except for logging and management', () => {
    const { configureWarnings } = images['frr']?.start(node, [], () => undefined) ?? {};
    const isInconclusive = (line: string): boolean =>
      findLogWarnings(line, configureWarnings).some(({ makesRunInconclusive }) => makesRunInconclusive);
    assert.ok(isInconclusive('line 13: % Unknown command[17]:  ip ospf nonsense'));
    assert.ok(!isInconclusive('line 3: % Unknown command[17]: log commands'));
    assert.ok(!isInconclusive('line 29: Failure to communicate[13] to bgpd, line:  neighbor x peer-group y'));
  });

  for (const [image, line, expected] of [
    ['haproxy', "[WARNING]  (2) : config : missing timeouts for frontend 'f'.", "- missing timeouts for frontend 'f'."],
    ['haproxy', '[WARNING]  (4) : Server b/s1 is DOWN, reason: Layer4 connection problem', undefined],
    [
      'nginx',
      '2026/12/20 14:52:07 [warn] 2#2: conflicting server name "x" on 0.0.0.0:80, ignored',
      '- conflicting server name "x" on 0.0.0.0:80, ignored',
    ],
    [
      'etcd',
      '2026-12-20 14:52:08.218370 W | pkg/flags: unrecognized environment variable ETCD_FOO=1',
      'x unrecognized environment variable ETCD_FOO=1',
    ],
    [
      'mariadb',
      "2026-12-20 14:52:09 0 [Warning] Buffered warning: option 'max_connections': unsigned value 200000 adjusted to 100000",
      "- Buffered warning: option 'max_connections': unsigned value 200000 adjusted to 100000",
    ],
    [
      'mariadb',
      "2026-12-20 15:02:53 0 [Warning] 'user' entry 'root@ma' ignored in --skip-name-resolve mode.",
      undefined,
    ],
    ['redis', '2:M 20 Dec 2026 14:52:08.819 # WARNING Memory overcommit must be enabled!', undefined],
  ] as const)
    it(`classifies ${image}: ${line.slice(0, 60)}`, () => {
      assert.deepEqual(classifyLog(image, image, line), expected === undefined ? [] : [expected]);
    });

  it("reports Redis's reduced client limit only if the lab sets one", () => {
    const log =
      '2:M 20 Dec 2026 14:52:08.819 # Current maximum open files is 4096. maxclients has been reduced to 4064';
    const countWarnings = (env) => {
      const [{ warningPatterns }] = images['redis'].start({ ...node, env }, [], () => undefined).services;
      return findLogWarnings(log, warningPatterns).length;
    };
    assert.equal(countWarnings({}), 0);
    assert.equal(countWarnings({ REDIS_SETTINGS: 'maxclients 9000' }), 1);
  });

  it('truncates the list and puts inconclusive warnings first', () => {
    const lines = Array.from({ length: 9 }, (_, n) => `a ${String(n)}`).join('\n');
    const messages = [
      [/8/, 'other-lab'],
      [/./, 'notice'],
    ] as const;
    const all = findLogWarnings(lines, { stamp: /^a /, messages }).map(({ message }) => message);
    assert.deepEqual(all, ['8', '0', '1', '2', '3', '4 more lines like these in its log']);
  });

  for (const [image, line, isRejected] of [
    ['keepalived', "Tue Nov 14 22:13:20 2023: (Line 16) number '300' outside range [1, 255]", true],
    [
      'haproxy',
      "[WARNING]  (2) : config : 'option forwardfor' ignored for frontend 'f' as it requires HTTP mode.",
      true,
    ],
    ['haproxy', "[WARNING]  (2) : config : missing timeouts for frontend 'f'.", false],
    ['mariadb', "2026-12-20 14:52:09 0 [Warning] mariadbd: unknown variable 'loose-new_option=1'", true],
    ['nginx', '2026/12/20 14:52:07 [warn] 2#2: the "http2_idle_timeout" directive is obsolete', true],
    ['nginx', '2026/12/20 14:52:07 [warn] 2#2: conflicting server name "x" on 0.0.0.0:80, ignored', false],
  ] as const)
    it(`${isRejected ? 'blames' : 'does not blame'} a replaced version of ${image} for: ${line.slice(-40)}`, () => {
      const marks = [false, true].map((isOtherVersion) => classifyLog(image, image, line, {}, isOtherVersion)[0][0]);
      assert.deepEqual(marks, ['-', isRejected ? 'x' : '-']);
    });
});
