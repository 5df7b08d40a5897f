import assert from 'node:assert/strict';
import { parseBirdRoute } from '../../../../src/observe/bgp/bird-bgp.ts';

const route = (head, type, asPath?) =>
  [
    head,
    '\tvia 10.0.0.2 on eth1',
    `\tType: ${type} univ`,
    ...(asPath ? [`\tBGP.as_path: ${asPath}`] : []),
  ].join('\n');
const answer = (...routes) => `Table master4:\n192.0.2.0/24${routes.join('\n')}\n`;
const second = route('  unicast [b 12:00:00.000] (100) [AS7i]', 'BGP', '4 5 6 7');
const ospf = route('  unicast [core 12:00:00.000] * I (150/10) [10.0.0.9]', 'OSPF');

describe('parseBirdRoute', () => {
  it('counts the paths whose next hop is reached, and names the sender of the best', () => {
    const best = route(
      '  unicast [a 12:00:00.000 from 10.9.9.9] * (100/10) [AS3i]',
      'BGP',
      '(8 9) 1 {2 3}',
    );
    const unreachable = route(
      '  unreachable [c 12:00:00.000 from 10.8.8.8] (100) [AS1i]',
      'BGP',
      '1',
    );
    assert.deepEqual(parseBirdRoute(answer(best, second, unreachable)), {
      paths: 2,
      best: { neighbor: '10.9.9.9', asPathLength: 2 },
    });
  });

  it('does not guess the best of several paths that a route of OSPF hides', () => {
    assert.deepEqual(parseBirdRoute(answer(ospf)), { paths: 0 });
    assert.equal(parseBirdRoute(answer(ospf, second)).best.neighbor, '10.0.0.2');
    assert.equal(parseBirdRoute(answer(ospf, second, second)), undefined);
  });

  it('takes an error for no answer', () => {
    assert.equal(parseBirdRoute('syntax error, unexpected END'), undefined);
  });
});
