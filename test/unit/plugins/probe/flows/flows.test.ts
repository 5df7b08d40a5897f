import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { FlowOutages } from '../../../../../src/plugins/probe/flows/flow-outages.ts';
import { FlowRounds } from '../../../../../src/plugins/probe/flows/flow-rounds.ts';
import { explainUnspread, type HashingNode } from '../../../../../src/plugins/probe/flows/spread.ts';
import { PacketTracker } from '../../../../../src/plugins/probe/packets/packet-tracker.ts';
import { probeKinds } from '../../../../../src/plugins/probe/registry.ts';
import { getProbeError } from '../../../../contract/probe-contract.ts';

const MS = 1e6;

describe('the parameter flows', () => {
  const ends = { from: 'client-a', to: 'fw-b' };
  for (const [kind, params, expected] of [
    ['udp', { flows: 64 }, /^$/],
    ['udp', { flows: 256, rate: '100/s' }, /256 flows at 100\/s send 25600/],
    ['udp', { flows: 2, size: '36B' }, /at least 37/],
    ['udp', { flows: 2, 'source-port': 65_535 }, /consecutive ports/],
    ['icmp', { flows: 2, address: '239.1.1.1' }, /unicast/],
    ['tcp', { flows: 2 }, /needs 'session: true'/],
    ['tcp', { flows: 64, session: true, rate: '100/s' }, /6400/],
  ] as const) {
    it(`validates ${kind} with ${JSON.stringify(params)}`, () => {
      assert.match(getProbeError(probeKinds[kind], { ...ends, ...params }), expected);
    });
  }
});

describe('a tracker with flows', () => {
  const [FLOWS, ROUNDS, INTERVAL_MS, TIMEOUT_MS, WINDOW_ROUNDS] = [4, 30, 100, 250, 5];
  const delay = fc.oneof({ weight: 5, arbitrary: fc.integer({ min: 1, max: 300 }) }, fc.constant(Infinity));
  const round = fc.array(delay, { minLength: FLOWS, maxLength: FLOWS });

  const listLost = (arrivalsNs) => arrivalsNs.flatMap((ns, flow) => (ns === Infinity ? flow : []));

  /** Reports once per round, and delivers every packet twice. */
  function track(delaysMs: number[][]) {
    const rounds = new FlowRounds(FLOWS, TIMEOUT_MS * MS);
    const seen = { lost: [] as unknown[], loss: [] as unknown[], answered: new Map(), ok: new Map() };
    const tracker = new PacketTracker(
      {
        timeoutNs: TIMEOUT_MS * MS,
        windowNs: WINDOW_ROUNDS * INTERVAL_MS * MS,
        lossBelow: 0.3,
        flows: { rounds, publish: (arrivalsNs) => seen.lost.push(listLost(arrivalsNs!)) },
      },
      {
        onOkChange: (value, sentNs) => seen.ok.set(sentNs / MS / INTERVAL_MS, value),
        onAnsweredChange: (value, sentNs) => seen.answered.set(sentNs / MS / INTERVAL_MS, value),
        onBucketDecided: ({ lossRatio }) => seen.loss.push(lossRatio),
        onBucketClosed: () => undefined,
      },
    );
    const arrivals = delaysMs.flatMap((delays, sequence) =>
      delays.map((ms, flow) => ({ sequence, flow, atMs: sequence * INTERVAL_MS + ms })),
    );
    for (let step = 0; step < ROUNDS + 5; step += 1) {
      const sentNs = step < ROUNDS ? [step * INTERVAL_MS * MS] : [];
      if (step < ROUNDS) rounds.open(step, sentNs[0]!);
      const due = arrivals.filter(({ atMs }) => Math.floor(atMs / INTERVAL_MS) === step);
      const complete = [...due, ...due].flatMap(({ sequence, flow, atMs }) => {
        const atNs = rounds.answer(sequence, flow, atMs * MS);
        return atNs === undefined ? [] : { sequence, atNs };
      });
      tracker.add({
        firstSequence: Math.min(step, ROUNDS),
        sentNs: Float64Array.from(sentNs),
        sendErrors: [],
        receivedSequence: Uint32Array.from(complete, ({ sequence }) => sequence),
        receivedNs: Float64Array.from(complete, ({ atNs }) => atNs),
        completeToNs: (step + 1) * INTERVAL_MS * MS,
      });
    }
    return seen;
  }

  it('agrees with a count of the single packets', async () => {
    const valueAt = (changes, at) => [...changes].findLast(([from]) => from <= at)?.[1];
    await fc.assert(
      fc.property(fc.array(round, { minLength: ROUNDS, maxLength: ROUNDS }), (delaysMs) => {
        const seen = track(delaysMs);
        const lost = delaysMs.map((delays) => delays.flatMap((ms, flow) => (ms > TIMEOUT_MS ? flow : [])));
        const getLoss = (from, to) => lost.slice(from, to).flat().length / (FLOWS * (to - from));
        assert.deepEqual(seen.lost, lost);
        assert.deepEqual(seen.loss, [getLoss(0, 10), getLoss(10, 20), getLoss(20, 30)]);
        for (const [i, flows] of lost.entries()) {
          assert.equal(valueAt(seen.answered, i), flows.length === 0);
          if (i >= WINDOW_ROUNDS) assert.equal(valueAt(seen.ok, i), getLoss(i + 1 - WINDOW_ROUNDS, i + 1) < 0.3);
        }
      }),
      { seed: 1 },
    );
  });
});

describe('the worst flow', () => {
  const LOST = Infinity;
  /** Takes the delays of three flows in milliseconds, for a round every 10 ms. */
  const describeRounds = (...rounds: number[][]) => {
    const outages = new FlowOutages();
    for (const [i, delaysMs] of rounds.entries()) {
      const sentNs = (101 + i) * 10 * MS;
      const arrivalsNs = delaysMs.map((ms) => sentNs + ms * MS);
      outages.add(arrivalsNs, sentNs);
    }
    return outages.describe(3, 1000 * MS, (flow) => `#${flow}`);
  };

  it('has the longest outage of its own, and not the most lost packets', () => {
    assert.equal(
      describeRounds([LOST, 1, 1], [LOST, 1, 1], [1, 1, LOST], [LOST, 1, LOST], [LOST, 1, LOST], [1, 1, 1]),
      '2 of 3 flows lost packets. The worst was #2, with an outage from 30 ms',
    );
  });

  it('can be one whose packets waited', () => {
    assert.match(describeRounds([LOST, 1, 1], [1, 1, 1], [1, 900, 1], [1, 890, 1])!, /#1, with an outage from 30 ms$/);
  });

  it('can be one that never recovers', () => {
    assert.match(
      describeRounds([LOST, 1, 1], [1, LOST, 1], [1, LOST, 1], [1, LOST, 1])!,
      /#1, with an outage from 20 ms until the end/,
    );
  });
});

describe('the reasons why flows do not spread', () => {
  const ports = { policy: 1, fields: 0 };
  const addressesOnly = { policy: 0, fields: 0 };
  const node = (name, address, neighbors, gateways, more = {}): HashingNode => ({
    name,
    addresses: [address],
    neighbors,
    routes: ['0.0.0.0/0', '::/0'].map((prefix) => ({
      table: 254,
      prefix,
      hops: gateways.map((gateway) => ({ ifindex: 2, gateway })),
    })),
    hash: { ipv4: addressesOnly, ipv6: addressesOnly },
    bondsWithoutPortHash: [],
    vtepAddresses: [],
    hasVxlanRouteCache: false,
    virtualIndexes: [],
    ...more,
  });
  const explain = (net: string, router = {}, traffic = {}): string =>
    explainUnspread(
      [
        node('a', `${net}1`, ['r'], [`${net}2`]),
        node('r', `${net}2`, ['a', 'b', 'b', 'other'], [`${net}3`, `${net}3`], router),
        node('b', `${net}3`, ['r', 'r'], [`${net}2`, `${net}2`], { vtepAddresses: [`${net}3`] }),
        node('other', `${net}4`, ['r'], [`${net}2`, `${net}2`]),
      ],
      { protocol: 'udp', from: 'a', address: `${net}3`, sources: [{ address: `${net}1`, index: 2 }], ...traffic },
    ).join('\n');

  it('name only the nodes on the path, which for TCP includes the way back', () => {
    assert.match(explain('10.0.0.'), /^the equal-cost routes of r ignore ports/);
    assert.match(explain('10.0.0.', {}, { protocol: 'tcp' }), /routes of b, r ignore/);
  });

  it('accept every policy that hashes the source port', () => {
    for (const ipv4 of [ports, { policy: 3, fields: 0x37 }]) assert.equal(explain('10.0.0.', { hash: { ipv4 } }), '');
    assert.match(explain('10.0.0.', { hash: { ipv4: { policy: 3, fields: 0x7 } } }), /ignore ports/);
  });

  it('accept the flow label in an IPv6 router, but not in the sender', () => {
    assert.equal(explain('fd00::'), '');
    assert.match(explain('fd00::', {}, { from: 'r' }), /net\.ipv6\.fib_multipath_hash_policy/);
  });

  it('include the route cache of VXLAN, if the kernel has it', () => {
    const vtep = { vtepAddresses: ['10.0.0.2'], virtualIndexes: [2], hash: { ipv4: ports } };
    assert.doesNotMatch(explain('10.0.0.', vtep), /VXLAN/);
    assert.match(explain('10.0.0.', { ...vtep, hasVxlanRouteCache: true }), /VXLAN in r caches/);
  });
});
