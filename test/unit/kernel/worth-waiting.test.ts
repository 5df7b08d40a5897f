import { strict as assert } from 'node:assert';
import type { Abilities } from '../../../src/kernel/abilities.ts';
import type { BuildProgress } from '../../../src/kernel/build-progress.ts';
import { chooseKernel, type KernelAsked, type KernelOffers } from '../../../src/kernel/choose.ts';
import { isWorthWaiting } from '../../../src/kernel/worth-waiting.ts';

const SECOND_MS = 1000;
const able: Abilities = {
  ...{ namespaces: 'root', veth: true, bridge: true, netem: false, nftNetdev: true },
  said: {},
};
const building: BuildProgress = {
  ...{ schema: 'chaos.kernel-progress/1', recipe: 'r', pid: 1, startTicks: '1', beat: 1 },
  ...{ doing: 'compiling', share: 0.42, leftMs: 420 * SECOND_MS },
};
const offers: KernelOffers = { host: able, embedded: undefined, building };
const plain = { netem: false };
const auto: KernelAsked = { kernel: 'auto', clock: 'auto' };

function unknown(labMs: number): Promise<boolean> {
  const { leftMs: _, ...starting } = building;
  return isWorthWaiting(plain, auto, labMs, { ...offers, building: starting });
}

describe('a run while the embedded kernel is being built', () => {
  const cases: readonly [string, boolean, Promise<boolean>][] = [
    [
      'goes on where it is done before',
      false,
      isWorthWaiting(plain, auto, 400 * SECOND_MS, offers),
    ],
    ['waits where it takes longer', true, isWorthWaiting(plain, auto, 440 * SECOND_MS, offers)],
    ['takes a build that cannot say it for one of minutes', false, unknown(10 * SECOND_MS)],
    ['and waits for it with a run that is longer', true, unknown(3600 * SECOND_MS)],
    [
      'waits where the host lacks what it needs',
      true,
      isWorthWaiting({ netem: true }, auto, 10 * SECOND_MS, offers),
    ],
    [
      'waits for a kernel that was asked for by name',
      true,
      isWorthWaiting(plain, { kernel: 'embedded', clock: 'auto' }, 10 * SECOND_MS, offers),
    ],
    [
      "goes on where the host's was",
      false,
      isWorthWaiting(plain, { kernel: 'host', clock: 'auto' }, 440 * SECOND_MS, offers),
    ],
    [
      'goes on with the real clock, for which it would take the host anyway',
      false,
      isWorthWaiting(plain, { kernel: 'auto', clock: 'real' }, 440 * SECOND_MS, offers),
    ],
  ];
  for (const [what, waits, worth] of cases)
    it(what, async () => {
      assert.equal(await worth, waits);
    });

  it('is rejected immediately if the new kernel would not help', async () => {
    const noGuests = { what: 'no place for 2048 MB', fix: 'mount' };
    const asked: KernelAsked = { kernel: 'embedded', clock: 'auto' };
    await assert.rejects(isWorthWaiting(plain, asked, 0, { ...offers, noGuests }), {
      message: 'no place for 2048 MB',
    });
  });

  it('explains why it uses the host kernel', async () => {
    const { kernel, why } = await chooseKernel(plain, auto, offers);
    assert.equal(kernel, 'host');
    assert.equal(why, 'the embedded kernel is still being built (42 %, about 7 min left)');
  });
});
