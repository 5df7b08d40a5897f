import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RUN_OPTIONS } from '../../run/chaos-run.ts';
import { warmChaos } from '../../run/warm-chaos.ts';

const resolvePath = (path) => fileURLToPath(new URL(path, import.meta.url));

/** The resolution that the observers declare, in seconds. */
export const RESOLUTION_S = 0.01;

const FIN_OR_RST = 0x05;

function runChaos(...args) {
  const { code, stdout, stderr } = warmChaos([...args, '--quiet'], process.cwd(), RUN_OPTIONS);
  assert.equal(code, 0, stdout + stderr);
}

/**
 * Runs a scenario from this folder in virtual time, and gives access to its events and frames. Times are in seconds
 * since the lab became ready.
 */
export class FrrScenarioRun {
  readonly events;
  readonly #out;

  constructor(scenario, seed, directory) {
    this.#out = join(directory, 'run');
    runChaos(
      'run',
      resolvePath(scenario),
      '--kernel',
      'embedded',
      '--frames',
      '--seed',
      String(seed),
      '--out',
      this.#out,
    );
    this.events = this.lines('events.ndjson')
      .map((line) => JSON.parse(line))
      .map((event) => ({ ...event, at: (event.since ?? event.t) / 1e9 }));
  }

  lines(file) {
    return readFileSync(join(this.#out, file), 'utf8').trim().split('\n');
  }

  /** Returns the events of a signal. */
  history(path) {
    return this.events.filter(({ type, signal }) => type === 'signal' && signal === path);
  }

  valueAt(path, seconds) {
    return this.history(path).findLast(({ at }) => at <= seconds).value;
  }

  /** Returns a node's routing steps for one protocol and stage, such as 'detected'. */
  steps(node, protocol, stage) {
    return this.events.filter((each) => each.node === node && each.protocol === protocol && each.stage === stage);
  }

  /**
   * Returns the frames that match a display filter, decoded by tshark. The default selects the frames that keep
   * neighbors alive.
   */
  frames(displayFilter = 'ospf.msg == 1 || isis.hello || bgp || bfd') {
    runChaos('pcap', this.#out);
    const filter = `(${displayFilter}) && !icmp && !icmpv6`;
    const fields = [
      'frame.time_epoch',
      'frame.interface_name',
      'frame.packet_flags_direction',
      'frame.protocols',
      'ospf.version',
      'ospf.msg',
      'ospf.dbd',
      'ospf.hello.active_neighbor',
      'isis.hello.adjacency_state',
      'bgp.type',
      'tcp.stream',
      'tcp.nxtseq',
      'tcp.flags',
      'bfd.sta',
    ];
    const argv = ['-r', join(this.#out, 'frames.pcapng'), '-Y', filter, '-T', 'fields'];
    // Each segment is in the file twice, as sent and as received, and must not count as a retransmission.
    argv.push('-o', 'tcp.analyze_sequence_numbers:false', ...fields.flatMap((name) => ['-e', name]));
    const lines = execFileSync('tshark', argv, { encoding: 'utf8', stdio: 'pipe' }).trim().split('\n');
    return lines.map((line) => {
      const values = line.split('\t');
      const field = (name) => values[fields.indexOf(name)] ?? '';
      const layer = /ospf|isis|bfd/.exec(field('frame.protocols'))?.[0] ?? 'bgp';
      return {
        at: Number(field('frame.time_epoch')),
        end: field('frame.interface_name'),
        isInbound: Number(field('frame.packet_flags_direction')) === 1,
        protocol: field('ospf.version') === '3' ? 'ospf6' : layer,
        types: (field('ospf.msg') || field('bgp.type')).split(',').filter(Boolean).map(Number),
        descriptionFlags: Number(field('ospf.dbd')),
        listsNeighbor: field('ospf.hello.active_neighbor') !== '',
        threeWay: Number(field('isis.hello.adjacency_state')),
        stream: field('tcp.stream'),
        nextSequence: field('tcp.nxtseq'),
        closes: (Number(field('tcp.flags')) & FIN_OR_RST) !== 0,
        isBfdUp: Number(field('bfd.sta')) === 3,
      };
    });
  }
}

export function assertNear(actual, expected, tolerance, label = 'time') {
  assert.ok(Math.abs(actual - expected) <= tolerance, `${label}: ${actual}, not ${expected} ± ${tolerance}`);
}
