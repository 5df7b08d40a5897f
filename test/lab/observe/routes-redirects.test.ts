import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';

const ADDRESSES = ['192.0.2.1', '2001:db8:9::1'];
const forEachAddress = (command) => ADDRESSES.map(command).join('; ');
const shellStep = (id, at, node, line) => ({ id, at, act: { as: node, argv: ['sh', '-ec', line] } });

const scenario = {
  name: 'redirects',
  lab: fileURLToPath(new URL('redirects/redirects.clab.yml', import.meta.url)),
  observe: { fib: { routes: { nodes: ['client'], prefixes: [...ADDRESSES, '192.0.2.2'] } } },
  timeline: [
    shellStep('large', '1s', 'client', forEachAddress((to) => `ping -c 2 -i 0.2 -W 0.2 -s 1400 -M do ${to} || true`)),
    shellStep('cached', '3s', 'client', 'ip -4 route show cache; ip -6 route show cache'),
    shellStep('detour', '5s', 'router', 'ip route replace 192.0.2.0/24 via 10.0.0.3; ip route replace 2001:db8:9::1 via fe80::3 dev eth1'),
    shellStep('ping', '6s', 'client', forEachAddress((to) => `ping -c 4 -i 0.3 ${to}`)),
    shellStep('flush', '12s', 'client', 'ip -4 route flush cache; ip -6 route flush cache'),
  ],
  recovery: '3s',
}; // prettier-ignore

describe('routes observer with cached route exceptions', () => {
  let run;
  const outcomeAt = (to, atS) => run.signalAt(`fib.fate["client","${to}"]`, atS);
  const outcomesAt = (atS) => ADDRESSES.map((to) => outcomeAt(to, atS));

  before(() => {
    run = new RunEvents(scenario);
    run.assertCompleted();
  });

  it('stays known with a cached path MTU', () => {
    const { output } = run.events.find(({ type, step }) => type === 'act' && step === 'cached');
    assert.equal(output.match(/mtu 1300/gu)?.length, 2, output);
    assert.deepEqual(outcomesAt(4.9), ['delivered', 'delivered']);
  });

  it('reports unknown only for the redirected addresses, and names the cause', () => {
    assert.deepEqual([...outcomesAt(11), outcomeAt('192.0.2.2', 11)], [null, null, 'delivered']);
    const { message } = run.events.findLast(({ type }) => type === 'notice');
    assert.match(message, /a cached ICMP redirect \(client\)/u);
  });

  it('is known again when the redirects are gone', () => {
    assert.deepEqual(outcomesAt(14), ['delivered', 'delivered']);
  });
});
