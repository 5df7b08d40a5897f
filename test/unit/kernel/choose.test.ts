import { strict as assert } from 'node:assert';
import type { Abilities } from '../../../src/kernel/abilities.ts';
import { chooseKernel, type KernelAsked, type KernelNeeds } from '../../../src/kernel/choose.ts';
import type { EmbeddedKernel } from '../../../src/kernel/find-kernel.ts';

const able: Abilities = {
  namespaces: 'root',
  veth: true,
  bridge: true,
  netem: true,
  nftNetdev: true,
  said: {},
};
const built: EmbeddedKernel = {
  path: '/cache/linux',
  digest: 'd',
  version: '7.3.4',
  source: 'built',
  warp: true,
  wires: true,
  seccomp: true,
};
const packaged: EmbeddedKernel = { ...built, source: 'packaged', warp: false, seccomp: false };
const auto: KernelAsked = { kernel: 'auto', clock: 'auto' };
const netem = { netem: true };

describe('chooseKernel', () => {
  it('chooses the embedded kernel with the warp clock when it is installed', async () => {
    const offers = { host: able, embedded: built };
    assert.deepEqual(await chooseKernel(netem, auto, offers), {
      kernel: 'embedded',
      clock: 'warp',
      why: 'idle time is skipped',
    });
  });

  const slow: readonly [string, Partial<KernelNeeds>, object, RegExp][] = [
    [
      'there is none',
      {},
      { embedded: undefined },
      /no embedded kernel is installed \(.*chaos kernel build once/,
    ],
    ['it has no warp clock', {}, { embedded: packaged }, /no warp clock \(.*chaos kernel build/],
    [
      'its memory has no place',
      {},
      { noGuests: { what: 'no place for 2048 MB', fix: 'mount' } },
      /^no place for 2048 MB$/,
    ],
    [
      'a fault cannot be had in it',
      { refuses: ({ clock }) => (clock === 'warp' ? 'not in warp' : undefined) },
      {},
      /^not in warp$/,
    ],
  ];
  for (const [when, needs, offers, why] of slow)
    it(`chooses the host kernel when ${when}, and gives the reason`, async () => {
      const offered = { host: able, embedded: built, ...offers };
      const choice = await chooseKernel({ ...netem, ...needs }, auto, offered);
      assert.deepEqual([choice.kernel, choice.clock], ['host', 'real']);
      assert.match(choice.why, why);
    });

  it('accepts a host without netem when the scenario does not need it', async () => {
    const host = { ...able, netem: false };
    const choice = await chooseKernel({ netem: false }, auto, { host, embedded: undefined });
    assert.equal(choice.kernel, 'host');
  });

  it('chooses the embedded kernel in real time when the host lacks a device type of the lab', async () => {
    const host: Abilities = { ...able, lacking: [{ type: 'link', name: 'vlan' }] };
    const choice = await chooseKernel(
      netem,
      { kernel: 'auto', clock: 'real' },
      { host, embedded: built },
    );
    assert.deepEqual([choice.kernel, choice.clock], ['embedded', 'real']);
    assert.match(
      choice.why,
      /^the host kernel has no devices of type vlan; requested with --clock real/,
    );
  });

  it('mentions the faster option when the host kernel is requested', async () => {
    const asked: KernelAsked = { kernel: 'host', clock: 'auto' };
    const beside = await chooseKernel(netem, asked, { host: able, embedded: built });
    assert.match(beside.why, /the embedded kernel would skip idle time/);
    const alone = await chooseKernel(netem, asked, { host: able, embedded: undefined });
    assert.equal(alone.why, 'as requested');
  });

  it('uses the requested clock', async () => {
    const offers = { host: able, embedded: built };
    const warp = await chooseKernel(netem, { kernel: 'auto', clock: 'warp' }, offers);
    assert.deepEqual([warp.kernel, warp.clock], ['embedded', 'warp']);
    const real = await chooseKernel(netem, { kernel: 'embedded', clock: 'real' }, offers);
    assert.deepEqual([real.kernel, real.clock], ['embedded', 'real']);
    const host = await chooseKernel(netem, { kernel: 'auto', clock: 'real' }, offers);
    assert.deepEqual([host.kernel, host.clock], ['host', 'real']);
  });

  it('uses a packaged kernel in real time', async () => {
    const host = { ...able, netem: false };
    const choice = await chooseKernel(netem, auto, { host, embedded: packaged });
    assert.deepEqual([choice.kernel, choice.clock], ['embedded', 'real']);
    assert.match(choice.why, /no netem; .* has no warp clock/);
  });

  const refusals: readonly [string, KernelAsked, Abilities, EmbeddedKernel | undefined, object][] =
    [
      [
        'the host without netem, asked for by name',
        { kernel: 'host', clock: 'auto' },
        { ...able, netem: false },
        built,
        {
          code: 'cannot-run-here',
          message: /no netem/,
          hint: /modprobe sch_netem.*\n.*--kernel embedded/,
        },
      ],
      [
        'a missing program, named with its package',
        { kernel: 'host', clock: 'auto' },
        { ...able, nftNetdev: false, said: { nftNetdev: 'sh: 4: nft: not found' } },
        built,
        { code: 'cannot-run-here', hint: /apt-get install nftables/ },
      ],
      [
        'the host without a queue of the lab, asked for by name',
        { kernel: 'host', clock: 'auto' },
        { ...able, lacking: [{ type: 'qdisc', name: 'htb' }] },
        built,
        {
          code: 'cannot-run-here',
          message: /no queueing discipline htb/,
          hint: /modprobe sch_htb/,
        },
      ],
      [
        'warp on the host',
        { kernel: 'host', clock: 'warp' },
        able,
        built,
        { code: 'usage', message: /only supports real time/ },
      ],
      [
        'the embedded kernel before it is built',
        { kernel: 'embedded', clock: 'auto' },
        able,
        undefined,
        { code: 'cannot-run-here', hint: 'chaos kernel build' },
      ],
      [
        'warp with a packaged kernel',
        { kernel: 'embedded', clock: 'warp' },
        able,
        packaged,
        { code: 'cannot-run-here', hint: 'chaos kernel build' },
      ],
      [
        'a packaged kernel without wires',
        { kernel: 'embedded', clock: 'real' },
        able,
        { ...packaged, wires: false },
        { code: 'cannot-run-here', message: /which lab links need/, hint: 'chaos kernel build' },
      ],
      [
        'no kernel that could do it, with both ways out',
        auto,
        { ...able, netem: false },
        undefined,
        { code: 'cannot-run-here', hint: /chaos kernel build\n.*modprobe sch_netem/ },
      ],
    ];
  for (const [what, asked, host, embedded, error] of refusals)
    it(`rejects ${what}`, async () => {
      await assert.rejects(chooseKernel(netem, asked, { host, embedded }), error);
    });
});
