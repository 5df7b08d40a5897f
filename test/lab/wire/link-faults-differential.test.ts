import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';
import { createFilterLab, createPartitionLab, DELAY_MS, ROUNDS } from './random-traffic/random-labs.ts';

/** In seed 21, a bridge on no side of a partition sends the same frame as a blocked node. */
const FIRST_SEED = Number(process.env['CHAOS_TEST_SEED'] ?? 21);
const SEEDS = Number(process.env['CHAOS_TEST_SEEDS'] ?? 2);
const PROGRAM = fileURLToPath(new URL('random-traffic/exchange-frames.py', import.meta.url));
const START_S = 3;
const NO_IPV6 = { 'net.ipv6.conf.all.disable_ipv6': 1, 'net.ipv6.conf.default.disable_ipv6': 1 };

const toStepId = (lab, round, index = 0) => `${lab.name}-${round}-${index}`;

function runLabs(labs, seed) {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  const nodes = {};
  const timeline = [];
  for (const lab of labs) {
    const frames = lab.rounds.flatMap((round, i) =>
      round.frames.map((frame, k) => [
        1000 * i + 150 + (600 * k) / round.frames.length,
        frame.sender,
        frame.interface,
        frame.bytes.toString('hex'),
      ]),
    );
    const plan = join(directory, `${lab.name}.json`);
    writeFileSync(plan, JSON.stringify({ frames, endMs: 1000 * ROUNDS }));
    for (const name of lab.switches) nodes[name] = { image: 'chaos/bridge' };
    for (const name of lab.stubs ?? []) nodes[name] = {};
    for (const [name, commands] of Object.entries(lab.hosts)) {
      const binds = [`${plan}:/opt/plan.json:ro`, `${PROGRAM}:/opt/exchange-frames.py:ro`];
      nodes[name] = { binds, exec: commands, cmd: `python3 -I -S /opt/exchange-frames.py ${name}` };
      timeline.push({ id: name, at: `${START_S}s`, act: { as: name, argv: ['touch', '/tmp/start'] } });
    }
    lab.rounds.forEach(({ faults }, round) => {
      const time = { at: `${START_S + round}s`, for: '900ms' };
      timeline.push(...faults.map((fault, index) => ({ id: toStepId(lab, round, index), ...time, ...fault })));
    });
  }
  const defaults = { kind: 'linux', image: 'chaos/linux', sysctls: NO_IPV6 };
  const lab = join(directory, 'random.clab.yml');
  writeFileSync(
    lab,
    JSON.stringify({ name: 'random', topology: { defaults, nodes, links: labs.flatMap(({ links }) => links) } }),
  );
  try {
    return new RunEvents({ name: 'random', lab, timeline, recovery: '1s' }, '--seed', String(seed));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Adds the time at which each frame was sent, and its arrivals. Returns the other frames that arrived, by time. */
function readCaptures(run, lab) {
  const frames = lab.rounds.flatMap((round) => round.frames);
  const records = Object.keys(lab.hosts).flatMap((node) => {
    const lines = [...run.logs]
      .filter(([name]) => name.startsWith(`${node}/`))
      .flatMap(([, text]) => text.trim().split(/\r?\n/u));
    assert.ok(
      lines.some((line) => line.endsWith('done')),
      `${node}: ${lines.slice(-5).join('\n')}\n${run.output}`,
    );
    return lines.flatMap((line) => {
      const [, atMs, index, flips] = /([\d.]+) (-?\d+) (-?\d+)$/u.exec(line)?.map(Number) ?? [];
      return atMs === undefined ? [] : [{ node, atMs, index, flips }];
    });
  });
  for (const { atMs, index } of records.filter(({ flips }) => flips === -2))
    Object.assign(frames[index], { atMs, arrivals: [] });
  for (const record of records.filter(({ index, flips }) => index >= 0 && flips >= 0)) {
    // An arrival belongs to the latest of several identical frames.
    const { bytes } = frames[record.index];
    const frame = frames.findLast((each) => each.atMs <= record.atMs && each.bytes.equals(bytes));
    frame.arrivals.push({ ...record, delayMs: record.atMs - frame.atMs });
  }
  return records.filter(({ index }) => index === -1);
}

function observeFate(frame, receiver, ignoresDelay) {
  const arrivals = frame.arrivals.filter(({ node }) => node === receiver);
  const copies = arrivals.length / (frame.copies?.[receiver] ?? 1);
  if (copies === 0) return 'lost';
  const effects = [
    ...(copies === 1 ? [] : [copies === 2 ? 'duplicated' : `${copies} copies`]),
    ...(arrivals.some(({ flips }) => flips > 0) ? ['corrupted'] : []),
    ...(!ignoresDelay && arrivals[0].delayMs > 5
      ? [Math.abs(arrivals[0].delayMs - DELAY_MS) < 5 ? 'delayed' : 'late']
      : []),
  ];
  return effects.join(' and ') || 'intact';
}

/** Returns what the nodes saw in each round, next to what chaos reported. */
function compareRounds(run, lab) {
  const otherFrames = readCaptures(run, lab);
  return lab.rounds.map((round, number) => {
    const step = toStepId(lab, number);
    const doses = run.events.filter((event) => event.type === 'dose' && event.step === step);
    const fates = round.frames.flatMap((frame) =>
      Object.entries(frame.fates).map(([receiver, expected]) => ({
        frame,
        receiver,
        expected,
        observed: observeFate(frame, receiver, round.hasDelay),
      })),
    );
    const startMs = round.frames[0].atMs;
    return {
      ...round,
      title: `${step} ${JSON.stringify(round.faults)}`,
      doses,
      fates,
      isDoubted: doses.some(({ undecided, routed }) => undecided > 0 || routed > 0),
      isReported: run.faultProblems.some((text) => text.startsWith(`step '${step}' could not be verified`)),
      replies: otherFrames.filter(({ atMs }) => atMs >= startMs - 100 && atMs < startMs + 800).length,
    };
  });
}

function isAsExpected({ expected, observed }) {
  return expected === 'maybe-lost' ? ['lost', 'intact'].includes(observed) : expected === observed;
}

function assertNone(differences) {
  assert.ok(differences.length === 0, `${differences.length} differences:\n${differences.slice(0, 20).join('\n')}`);
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
  describe(`link faults compared with captures in the nodes, seed ${seed}`, () => {
    let rounds;

    before(() => {
      const labs = [createFilterLab(seed), createPartitionLab(seed)];
      const run = runLabs(labs, seed);
      assert.equal(run.events.at(-1).reason, 'completed', run.output);
      rounds = labs.flatMap((lab) => compareRounds(run, lab));
    });

    it('affects exactly the selected frames, or does not verify the fault', () => {
      assertNone(
        rounds.flatMap(({ title, fates, isDoubted, filter, hasDelay }) =>
          fates
            .filter((fate) => !isAsExpected(fate) && !(isDoubted && fate.frame.isHard))
            // With a delay, the receiver cannot tell identical frames apart either.
            .filter(({ frame }) => !(hasDelay && frame.isIdentical))
            // The size of a frame that hides its IP packet is that of its Ethernet payload.
            .filter(({ frame }) => !(frame.isOpaque && filter['larger-than'] !== undefined))
            .map(
              ({ frame, receiver, expected, observed }) =>
                `${title}: ${frame.text} from ${frame.sender} was ${observed} at ${receiver}, not ${expected}`,
            ),
        ),
      );
    });

    it('has no doubts about ordinary frames', () => {
      const mayDoubt = ({ frames, faults }) =>
        frames.some(
          ({ isHard, isLabeled, bypasses }) => isHard || bypasses !== undefined || (isLabeled && 'refuse' in faults[0]),
        );
      assertNone(rounds.filter((round) => round.isDoubted && !mayDoubt(round)).map(({ title }) => title));
    });

    it('notices each packet that a node routes across a partition', () => {
      const wasNoticed = ({ doses }) => doses.some(({ routed }) => routed > 0);
      const wasRouted = ({ fates }) =>
        fates.some(({ frame, receiver, observed }) => observed !== 'lost' && frame.bypasses?.(receiver));
      assertNone(rounds.filter((round) => wasRouted(round) && !wasNoticed(round)).map(({ title }) => title));
    });

    it('names each fault that it has doubts about', () => {
      assertNone(rounds.filter(({ isDoubted, isReported }) => isDoubted !== isReported).map(({ title }) => title));
    });

    it('reports as many dropped frames as were lost', () => {
      assertNone(
        rounds.flatMap(({ title, doses, fates, filter }) => {
          const dropped = doses
            .filter(({ quantity }) => ['cut', 'loss'].includes(quantity))
            .reduce((sum, { hit }) => sum + hit, 0);
          const lost = fates.filter(({ observed }) => observed === 'lost').length;
          return filter === undefined || dropped === lost ? [] : [`${title}: ${dropped} dropped, ${lost} lost`];
        }),
      );
    });

    it('answers each refused packet, or does not verify the fault', () => {
      assertNone(
        rounds.flatMap(({ title, faults, fates, replies, isDoubted }) => {
          const refused = fates.filter(({ frame, observed }) => observed === 'lost' && !frame.isLater);
          const isAnswerable = ({ frame }) => !frame.isLabeled && !frame.isAuthenticated;
          const expected = 'refuse' in faults[0] ? refused.filter(isAnswerable).length : 0;
          const isRight = isDoubted
            ? replies <= expected
            : replies === expected && (!('refuse' in faults[0]) || refused.every(isAnswerable));
          return isRight || 'partition' in faults[0] ? [] : [`${title}: ${replies} replies for ${expected} packets`];
        }),
      );
    });
  });
}
