import { NS_PER_S } from '../../../input/scenario/units.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import { MAX_PACKETS_PER_S } from '../packets/packets.ts';
import { getResultDelayNs } from '../packets/tracker-runtime.ts';
import type { StartProbe } from '../probe.ts';
import { EchoSocket } from './echo-socket-runtime.ts';
import { isVendor } from '../../observe/vendor-nodes.ts';
import { PrefixSampler } from './prefix-sampler.ts';
import { getRange, toEndpoints, type PrefixesParams } from './prefixes.ts';
import { SamplePublisher } from './sample-publisher-runtime.ts';

const PUBLISH_INTERVAL_NS = NS_PER_S / 2;
/** A prefix whose routes change in several nodes is pinged several times, so a sweep can take this much longer. */
const MAX_SWEEP_FACTOR = 4;
const MIN_HOLD_NS = 10 * NS_PER_S;
/** Linux drops echo replies if about 170 of them are still on their way to the next node. */
const MAX_SWEEP_PACKETS = 100;
const MAX_NAMED_PREFIXES = 3;

/** Starts a `prefixes` probe. */
export const startPrefixes: StartProbe<PrefixesParams> = async (params, ok, context) => {
  const { id, lab, linkNamespace } = context;
  const range = getRange(params, lab.topology);
  const intervalNs = NS_PER_S / params.rate;
  const maxPackets = Math.floor(MAX_PACKETS_PER_S / params.rate);
  const hasHiddenRoutes = lab.topology.nodes.some(isVendor);
  const sweepPackets = hasHiddenRoutes ? range.count : Math.min(MAX_SWEEP_PACKETS, maxPackets);
  const sweepNs = Math.ceil(range.count / sweepPackets) * intervalNs;
  const maxHoldNs = MIN_HOLD_NS + MAX_SWEEP_FACTOR * sweepNs + params.timeout;
  const sampler = new PrefixSampler(range, {
    intervalNs,
    timeoutNs: params.timeout,
    sweepPackets,
    maxGroups: maxPackets,
    maxHoldNs,
    hasHiddenRoutes,
  });
  const publisher = new SamplePublisher(params, sweepNs, ok, context);
  const feed = context.openFeed(maxHoldNs + getResultDelayNs(params));
  const from = lab.node(params.from);
  const socket = new EchoSocket(from, resolveSocketPath(lab, toEndpoints(params, range), 0), linkNamespace.now());
  if (!hasHiddenRoutes) await linkNamespace.watchRoutes('announced');

  const state = { isBound: false, hasRouteChanges: false, isStopped: false, publishedNs: -Infinity };
  const takeSample = async (): Promise<void> => {
    state.isBound ||= socket.bind();
    if (!state.isBound) return;
    // With the real clock, more changes may be waiting to be read.
    if (state.hasRouteChanges) await linkNamespace.flush();
    if (state.isStopped) return;
    state.hasRouteChanges = false;
    const nowNs = linkNamespace.now();
    socket.receive((sequence, receivedNs) => sampler.onReply(sequence, receivedNs));
    socket.send(
      sampler.startSample(nowNs).map(({ sequence, prefix }) => ({ sequence, address: range.getHost(prefix) })),
    );
    if (nowNs - state.publishedNs < PUBLISH_INTERVAL_NS) return;
    state.publishedNs = nowNs;
    socket.synchronizeClock();
    const samples = sampler.takeFinalSamples(nowNs);
    feed.covered(() => publisher.publish(samples, sampler.heldSinceNs ?? nowNs, linkNamespace.now()));
  };
  const sampling = context.sampleEvery(intervalNs, takeSample);
  const findObstacle = (): string | undefined =>
    state.isBound ? undefined : `${params.from} does not have the address in 'source'`;

  return {
    onReport(report) {
      if (report.type !== 'routes' || hasHiddenRoutes) return;
      state.hasRouteChanges = true;
      sampler.onRoutes(report, linkNamespace.now());
    },
    onStepChange: (isComplete) => sampler.onStepChange(isComplete, linkNamespace.now()),
    waitUntilKnown: (toNs) => feed.waitUntilCovered(toNs),
    explain() {
      const silent = sampler.listSilentPrefixes().toSorted((a, b) => a - b);
      const names = silent.slice(0, MAX_NAMED_PREFIXES).map((prefix) => range.getPrefix(prefix));
      const lost = `${silent.length} of ${range.count} prefixes did not answer, such as ${names.join(', ')}`;
      return [findObstacle() ?? (silent.length > 0 ? lost : [])].flat();
    },
    explainAbsence: findObstacle,
    stop() {
      state.isStopped = true;
      sampling.stop();
      socket.close();
      const nowNs = linkNamespace.now();
      publisher.finish(nowNs);
      // An interrupted run does not wait for the sweep.
      const since = sampler.heldSinceNs;
      if (context.signal.aborted && since !== undefined)
        context.emit(nowNs, { type: 'gap', source: id, lost: 1, since });
      return Promise.resolve();
    },
  };
};
