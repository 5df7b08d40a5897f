import { join } from 'node:path';
import { maxOf, minOf } from '../../base/collections/lists.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { FRAMES_FILE } from '../../base/linux/packet/frame-file.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import { formatEarlyEnd } from '../../orchestration/runner/early-end.ts';
import { evaluateRunDirectory } from '../../orchestration/runner/evaluate-run-directory.ts';
import { replayForFrames } from '../../orchestration/runner/replay/replay-for-frames.ts';
import { readRunFile } from '../../orchestration/runner/directory/run-directory.ts';
import { writePcapng, type PcapRequest } from '../../orchestration/runner/directory/write-pcapng.ts';
import { didYouMean } from '../../base/text/suggest-name.ts';
import { parseQuantity } from '../../input/scenario/units.ts';
import type { OptionSpecs, OptionValues } from '../arguments.ts';
import { defineCommand } from '../command.ts';
import { optionalRunArgument, quietOption } from '../common-arguments.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import type { Io } from '../io.ts';
import { selectLatestRun } from '../open/find-report.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';
import { startProgress } from '../run/progress/progress.ts';
import { checkWritable } from '../run/output/check-writable.ts';

/** The time that `--around` adds on each side, to show causes and effects. */
const AROUND_MARGIN_NS = 3e9;

const options = {
  out: {
    type: 'string',
    short: 'o',
    value: 'FILE',
    about: 'the output file, or - for standard output (default: RUN/frames.pcapng)',
  },
  link: { type: 'list', value: 'LINK', about: 'include only this link, named as in the report' },
  from: {
    type: 'string',
    value: 'TIME',
    about: 'omit packets before this time, such as 4m50s (0s is when the lab became ready)',
  },
  to: { type: 'string', value: 'TIME', about: 'omit packets after this time (0s is when the lab became ready)' },
  around: {
    type: 'string',
    value: 'NAME',
    about: 'include only packets from 3 s before to 3 s after this step, or the first violation of this check',
  },
  quiet: quietOption,
} as const satisfies OptionSpecs;

type PcapArgs = OptionValues<typeof options> & { readonly run: string };

export const command = defineCommand({
  about: "write a run's packets to a pcapng file for Wireshark, annotated with the effect of each fault",
  positionals: [optionalRunArgument],
  options,
  examples: [
    ['chaos pcap fw', 'write all packets of the run in the directory fw'],
    ['chaos pcap fw --link dci -o dci.pcapng', 'write the packets of one link'],
    [
      'chaos pcap fw -o - | tshark -r - -Y \'frame.comment contains "dropped by bursts"\'',
      'show the packets that the step "bursts" dropped',
    ],
  ],
  async run(given, io) {
    const directory = given.run ?? selectLatestRun(io);
    const args = { ...given, run: directory };
    const runFile = readRunFile(directory);
    const request = toPcapRequest(args, runFile);
    const path = args.out ?? join(directory, 'frames.pcapng');
    if (path !== '-') checkWritable('--out', path, 'frames.pcapng');
    const code = exists(join(directory, FRAMES_FILE)) ? EXIT.pass : await captureByReplay(args, io);
    return code === EXIT.pass ? writeCapture(directory, request, path, io) : code;
  },
});

function toPcapRequest({ run, link, from, to, around }: PcapArgs, { plan }: RunFile): PcapRequest {
  const linkIds = plan.topology.links.map(({ id }) => id);
  for (const id of link) {
    if (linkIds.includes(id)) continue;
    throw new ChaosError('usage', `--link: there is no link '${id}' in ${plan.topology.name}`, {
      hint: didYouMean(id, linkIds) ?? `available links: ${linkIds.join(', ')}`,
    });
  }
  if (around === undefined) {
    const fromNs = parseTimeOption(from, '--from');
    const toNs = parseTimeOption(to, '--to') ?? Infinity;
    if (fromNs !== undefined && fromNs > toNs) throw new ChaosError('usage', '--from must not be later than --to');
    return { links: link, fromNs, toNs };
  }
  if (from !== undefined || to !== undefined) {
    throw new ChaosError('usage', '--around cannot be used with --from or --to');
  }
  return { links: link, ...findSpanAround(run, around) };
}

function parseTimeOption(text: string | undefined, option: string): number | undefined {
  if (text === undefined) return undefined;
  const [, sign = '', quantity = ''] = /^([+-]?)(.*)$/su.exec(text) ?? [];
  const message = `${option}: expected a time such as 4m50s, not '${text}'`;
  try {
    const { dimension, value } = parseQuantity(quantity);
    if (dimension === 'duration') return sign === '-' ? -value : value;
  } catch (cause) {
    throw new ChaosError('usage', message, { cause });
  }
  throw new ChaosError('usage', message);
}

/** Returns the time span around a whole step, or around the first violation of a check. */
function findSpanAround(directory: string, name: string): Pick<PcapRequest, 'fromNs' | 'toNs'> {
  const { report } = evaluateRunDirectory(directory);
  const steps = report.faults.flatMap(({ step, startMs, endMs }) =>
    startMs === null ? [] : [{ name: step, fromMs: startMs, toMs: endMs ?? report.run.durationMs }],
  );
  const checks = report.checks.flatMap((check) =>
    check.violations.slice(0, 1).map(({ fromMs, toMs }) => ({ name: check.name, fromMs, toMs })),
  );
  const spans = [...steps, ...checks];
  const matches = spans.filter((span) => span.name === name);
  if (matches.length === 0) {
    const names = spans.map((span) => span.name);
    throw new ChaosError('usage', `--around: there is no step or failed check named '${name}'`, {
      hint: didYouMean(name, names) ?? `available: ${names.join(', ')}`,
    });
  }
  return {
    fromNs: minOf(matches.map(({ fromMs }) => fromMs * 1e6)) - AROUND_MARGIN_NS,
    toNs: maxOf(matches.map(({ toMs }) => toMs * 1e6)) + AROUND_MARGIN_NS,
  };
}

function writeCapture(directory: string, request: PcapRequest, path: string, io: Io): number {
  const { reportSource } = evaluateRunDirectory(directory);
  const { frameCount, countsByEffect, lost, isComplete } = writePcapng(
    { directory, run: reportSource.run, events: reportSource.events },
    request,
    path,
  );
  // Standard output may carry the pcapng data.
  const print = path === '-' ? io.err : io.out;
  if (lost > 0)
    print(`${lost} packets are missing: the capture buffer overflowed, or the capture reached its size limit\n`);
  if (!isComplete) {
    print('the last packets are missing: the run was killed, or the disk was full\n');
    const framesPath = join(directory, FRAMES_FILE);
    if (reportSource.run.clock === 'warp')
      print(`  hint: to capture them by a replay, move ${framesPath} away and run this command again\n`);
  }
  for (const [label, count] of countsByEffect) print(`${String(count).padStart(9)}  ${label}\n`);
  print(`${String(frameCount).padStart(9)}  packets in ${path === '-' ? 'total' : path}\n`);
  return EXIT.pass;
}

/**
 * Replays a run that stored no packets, in order to capture them. The capture is used only if the replay is identical
 * to the original run. Returns the exit code.
 */
async function captureByReplay({ run: directory, out: path, quiet }: PcapArgs, io: Io): Promise<number> {
  using signals = new ProcessSignals();
  const { differences, earlyEnd } = await replayForFrames(directory, createCaller(io, signals), (prepared) => {
    if (!quiet) io.err(`replaying ${directory} to capture its packets\n`);
    // Standard output may carry the pcapng data.
    return startProgress(prepared, io, { quiet: quiet || path === '-', verbose: false });
  });
  if (signals.exitCode !== undefined) return signals.exitCode;
  if (differences.length > 0) {
    io.err(`${differences.join('\n')}\n`);
    io.err(`no file was written: the replay differs from ${directory}\n`);
    io.err(`  hint: create a run with this build (chaos replay ${directory}), then use chaos pcap on the new run\n`);
    return EXIT.fail;
  }
  if (earlyEnd !== undefined) {
    io.err(`${formatEarlyEnd(earlyEnd)}\nthe replay is identical up to there, and the capture ends at that time\n`);
  } else if (!quiet) io.err('the replay is identical, so these are the packets of the original run\n');
  return EXIT.pass;
}
