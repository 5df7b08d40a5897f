import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';

const [V4, V6] = ['192.0.2.53', '2001:db8:9::1'];
/** Each entry has a command on the router, a destination, and its fate after the command. */
const CHANGES = [
  ['sysctl net.ipv4.conf.eth1.arp_ignore=8', V4, null],
  ['sysctl net.ipv4.conf.eth1.arp_ignore=0', V4, 'delivered'],
  ['sysctl net.ipv4.conf.all.arp_ignore=8', V4, null],
  ['sysctl net.ipv4.conf.all.arp_ignore=0', V4, 'delivered'],
  ['ip6tables-legacy -A FORWARD -j DROP', V6, null],
  ['iptables-legacy -A FORWARD -j DROP', V4, null],
];
/** The changes are far apart, so that several polls find nothing before each of them. */
const getStartS = (i) => 10 * (i + 1);

const scenario = {
  name: 'unannounced',
  lab: fileURLToPath(new URL('one-router/one-router.clab.yml', import.meta.url)),
  observe: { fib: { routes: { nodes: ['client'], prefixes: [V4, V6] } } },
  timeline: CHANGES.map(([line], i) => ({
    id: `change-${i}`,
    at: `${getStartS(i)}s`,
    act: { as: 'router', argv: ['sh', '-ec', line] },
  })),
  recovery: '3s',
};

describe('routes observer in an idle lab, with changes that the kernel does not announce', () => {
  let run;

  before(() => {
    run = new RunEvents(scenario);
    run.assertCompleted();
  });

  for (const [i, [line, to, fate]] of CHANGES.entries()) {
    it(`notices "${line}" at the next poll of the node`, () => {
      const fateAt = (atS) => run.signalAt(`fib.fate["client","${to}"]`, atS);
      assert.notEqual(fateAt(getStartS(i) - 0.1), fate);
      assert.equal(fateAt(getStartS(i) + 1.1), fate);
    });
  }
});
