import assert from 'node:assert/strict';
import { birdBfdDialect } from '../../../../../src/plugins/observe/bfd/bird-bfd.ts';

/** Returns BIRD's table with one session that has been up since this time. */
const upSince = (since) => `bfd1:\nfd00:12::2                eth1       Up         ${since}    0.300    0.900\n`;

describe('BIRD BFD sessions', () => {
  it('are unknown if a row has an unknown state or format', () => {
    const response = upSince('22:13:20.999');
    assert.throws(() => birdBfdDialect.table.parse(response.replace('Up', 'Drained')), /state 'Drained'/);
    assert.throws(() => birdBfdDialect.table.parse(response.replace('0.900', '0.900 echo')), /unknown format/);
  });

  it('have flapped if their start time changed by more than the jitter between two responses', () => {
    const hasFlapped = (a, b) => birdBfdDialect.unloggedChanges.hasFlapped(upSince(a), upSince(b));
    assert.equal(hasFlapped('22:13:20.999', '22:13:21.000'), false);
    assert.equal(hasFlapped('22:13:20.806', '22:13:22.100'), true);
    assert.equal(hasFlapped('2023-11-14 22:13:20', '2023-11-14 22:13:20'), false);
    assert.equal(hasFlapped('2023-11-14 22:13:20', '2023-11-14 22:13:25'), true);
  });
});
