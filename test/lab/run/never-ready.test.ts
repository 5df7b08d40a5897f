import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../../scratch.ts';
import { chaosRun, onlyReport } from './chaos-run.ts';

const FILES = {
  'frr.conf': 'router bgp 1\n neighbr 10.0.0.1 remote-as 2\n',
  'bird.conf':
    'router id 10.0.0.1;\nprotocol device {}\nprotocol bgp { local as 65001; neighbor 10.0.0.2 as 65003; ipv4 { import all; export all; }; }\n',
  'bgp.conf': 'router bgp 65002\n neighbor 10.0.0.1 remote-as 65001\n',
  'crash.py': 'import os, time\ntime.sleep(2)\nraise ValueError("cannot log in with " + os.environ["DB_PASSWORD"])\n',
  'retry.sh': 'echo x >>/attempts\n[ $(wc -l </attempts) -gt 7 ] || exit 1\nexec python3 -m http.server 8080\n',
};
const WITHIN_S = 100;

describe('a lab that is not ready', () => {
  const { path } = useTempDirectory();

  /** Runs a client that needs the web server of the node `server`. */
  async function run({ server, exec = [], nodes = {}, scenario = {} }, ...args) {
    const binds = Object.keys(FILES).map((name) => `${name}:${name === 'frr.conf' ? '/etc/frr' : ''}/${name}`);
    const topology = {
      defaults: { kind: 'linux', image: 'chaos/linux', env: { DB_PASSWORD: 'correct-horse' } },
      nodes: {
        client: { exec: ['ip address add 10.0.0.1/24 dev eth1', 'ip route add default via 10.0.0.2'] },
        server: { binds, exec: ['ip address add 10.0.0.2/24 dev eth1', ...exec], ...server },
        ...nodes,
      },
      links: [{ endpoints: ['client:eth1', 'server:eth1'] }],
    };
    const files = {
      ...FILES,
      'lab.clab.yml': JSON.stringify({ name: 'lab', topology }),
      'web.yml': JSON.stringify({
        name: 'web',
        lab: 'lab.clab.yml',
        probes: { web: { http: { from: 'client', to: 'server', port: 8080, rate: '1/s' } } },
        ready: { that: ['web.ok'], within: `${WITHIN_S}s` },
        recovery: '1s',
        ...scenario,
      }),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(path(), name), text);
    const result = await chaosRun(join(path(), 'web.yml'), '--kernel', 'embedded', ...args);
    // The times of events count from the end of the wait.
    const waitedS = -JSON.parse(result.logs[0].split('\n')[0]).t / 1e9;
    return { ...result, waitedS, firstLine: result.output.split('\n')[0] };
  }

  it('stops if FRR rejects its configuration, and gives the cause once for all seeds', async () => {
    const [summary, junit] = [join(path(), 'summary.md'), join(path(), 'junit.xml')];
    const options = ['--seeds', '1..2', '--jobs', '1', '--summary', summary, '--junit', junit];
    const { code, output, firstLine, waitedS } = await run({ server: { image: 'chaos/frr' } }, ...options);
    assert.equal(code, 2, output);
    assert.match(firstLine, /setup was incomplete: server: .*Unknown command.*neighbr/u);
    assert.ok(waitedS < 10, `${waitedS} s`);
    for (const text of [output, readFileSync(summary, 'utf8')]) {
      assert.equal(text.match(/neighbr/gu).length, 1, text);
      assert.match(text, /same cause as/u);
    }
    assert.match(/<error [^>]*>/u.exec(readFileSync(junit, 'utf8'))[0], /neighbr/u);
  });

  it('names the problem of a daemon that the command of a node starts', async () => {
    const result = await run({
      server: { image: 'chaos/redis', cmd: 'redis-server --dir /tmp --replicaof 10.0.0.1 6379' },
      scenario: {
        probes: {},
        observe: { copies: { replication: {} } },
        ready: { that: ['copies.primaries == 1'], within: '10s' },
      },
    });
    const [, quote] = /redis-server on server reports "(Error condition on socket for SYNC[^"]*)"/u.exec(
      result.firstLine,
    );
    // The logs also have warnings with error words, which explain nothing.
    const lines = onlyReport(result).notReady.logLines.map(({ text }) => text);
    assert.deepEqual(lines, [`server redis-server: ${quote}`]);
  });

  it('stops if the server crashes in the background, and masks the password in its error', async () => {
    const { output, firstLine, waitedS } = await run({ exec: ["sh -c 'python3 /crash.py &'"] });
    assert.match(firstLine, /^INCONCLUSIVE .*server: .*python3 exited .*ValueError: cannot log in with \*\*\*/u);
    assert.match(output, /Not ready: web\.ok is false/u);
    assert.doesNotMatch(output, /correct-horse/u);
    assert.ok(waitedS < 10, `${waitedS} s`);
  });

  it('waits for a program that its policy restarts, and then quotes its error', async () => {
    const server = { cmd: 'python3 /crash.py', 'restart-policy': 'always' };
    const { firstLine, waitedS } = await run({ server, scenario: { ready: { that: ['web.ok'], within: '12s' } } });
    assert.match(firstLine, /never became ready: server: cmd exited with code 1: ValueError: cannot log in/u);
    assert.ok(waitedS >= 12, `${waitedS} s`);
  });

  it('passes after early crashes, a finished job and an allowed exit', async () => {
    const result = await run({
      server: { cmd: 'sh /retry.sh', 'restart-policy': 'on-failure' },
      nodes: { job: { cmd: 'true' }, early: { cmd: 'false' }, late: { cmd: "sh -c 'sleep 2; exit 3'" } },
      scenario: { 'may-exit': ['early', 'late'].map((node) => ({ node, program: 'cmd' })) },
    });
    assert.equal(result.code, 0, result.output);
    assert.ok(result.waitedS > 12, `${result.waitedS} s`);
  });

  describe('with a mistyped AS number', () => {
    const server = { image: 'chaos/frr', binds: ['bgp.conf:/etc/frr/frr.conf'] };
    const client = {
      image: 'chaos/bird',
      binds: ['bird.conf:/etc/bird/bird.conf'],
      exec: ['ip address add 10.0.0.1/24 dev eth1'],
    };

    it('quotes the daemon, names both numbers, and gives the time of the wait', async () => {
      const scenario = { observe: { bgp: { bgp: {} } }, ready: { that: ['bgp.established'], within: '20s' } };
      const result = await run({ server, nodes: { client }, scenario });
      assert.match(
        result.firstLine,
        /ready: (?!possible).*"[^"]*Bad peer AS".*client expects AS 65003, but server has AS 65002/iu,
      );
      assert.ok(onlyReport(result).run.startupMs >= 20_000);
    });

    it('does not blame the session for a closed port', async () => {
      const scenario = { ready: { that: ['web.ok'], within: '20s' } };
      const { output, firstLine } = await run({ server, nodes: { client }, scenario });
      assert.match(firstLine, /ready: server does not listen on port 8080, only on 179; web\.ok is false\.$/u);
      assert.match(output, /Also found: .*Bad peer AS/iu);
    });
  });

  it('explains a probe with the findings of the routes observer', async () => {
    const scenario = {
      observe: { fib: { routes: { prefixes: ['10.9.0.0/24'] } } },
      probes: { tenant: { icmp: { from: 'client', to: '10.9.0.1' } } },
      ready: { that: ['tenant.ok'], within: '3s' },
    };
    const { reason } = onlyReport(await run({ scenario })).verdict;
    assert.match(reason, /tenant\.ok is false: .*packets from server to 10\.9\.0\.0\/24 have no route/u);
  });
});
