import { NS_PER_MS } from '../../../input/scenario/units.ts';
import type { StartWatch } from '../watch.ts';
import { getHealthNodes, type HealthParams } from './health.ts';
import { ObservedContainer, POLL_MS } from './observed-container-runtime.ts';

/** Starts the `health` observer. */
export const startHealth: StartWatch<HealthParams> = (params, context) => {
  const { id, lab, linkNamespace, set, signal } = context;
  const containers = getHealthNodes(params, lab.topology)
    .map((name) => lab.node(name))
    .flatMap((node) => (node.status === undefined ? [] : [new ObservedContainer(node, node.status, context)]));
  const areAllOk = (): boolean => containers.every(({ problem }) => problem === undefined);
  let [isReady, hasEnded] = [false, false];
  const allOkHistory: { readonly atNs: number; readonly isOk: boolean }[] = [];
  /** The times at which another container was not ok stay known. */
  const markUnknown = ({ okPath }: ObservedContainer, sinceNs: number, nowNs: number): void => {
    for (const path of [okPath, `${id}.ok`]) set(path, null, nowNs, sinceNs);
    const first = allOkHistory.findLastIndex(({ atNs }) => atNs <= sinceNs);
    for (const { atNs, isOk } of allOkHistory.slice(Math.max(0, first))) {
      set(`${id}.ok`, isOk ? null : false, nowNs, Math.max(atNs, sinceNs));
    }
  };
  for (const container of containers) {
    const publish = (): void => {
      const nowNs = linkNamespace.now();
      const overdueNs = isReady ? container.getOverdueNs(hasEnded) : 0;
      if (overdueNs > 0) markUnknown(container, nowNs - overdueNs, nowNs);
      if (hasEnded) {
        container.onChange = () => undefined;
        return;
      }
      container.reportTiming(nowNs, isReady && overdueNs === 0);
      if (allOkHistory.at(-1)?.isOk !== areAllOk()) allOkHistory.push({ atNs: nowNs, isOk: areAllOk() });
      const areAllStable = containers.every(({ status }) => status.isStable);
      set(container.okPath, container.problem === undefined, nowNs);
      set(container.statePath, container.state, nowNs);
      set(`${id}.ok`, areAllOk(), nowNs);
      set(`${id}.stable`, areAllStable, nowNs);
    };
    container.onChange = publish;
    publish();
  }
  context.beforeTimeline(() => {
    isReady = true;
    for (const container of containers) container.onChange();
  });
  return {
    explain: (path) =>
      containers.flatMap(({ name, status, okPath, problem }) => {
        if (path === `${id}.stable` && !status.isStable) {
          return `${name}: it has not run long enough since it last exited`;
        }
        return problem !== undefined && (path === okPath || path === `${id}.ok`) ? `${name}: ${problem}` : [];
      }),
    // The latest test may be older than the last fault. If the next one disagrees, the state at the end is unknown.
    async waitUntilKnown(toNs) {
      hasEnded = true;
      const wereAllOk = areAllOk();
      const confirm = async (container: ObservedContainer): Promise<boolean> => {
        const { name, okPath, statePath } = container;
        const wasOk = container.problem === undefined;
        await container.waitForTest(signal);
        const isOk = container.problem === undefined;
        if (isOk === wasOk) return isOk;
        const message = `${id}: ${name} was ${isOk ? 'ok only' : 'not ok'} at the first test after the end of the run, so its state at the end is unknown. Make the recovery longer than the interval plus the timeout of its health check`;
        context.emit(linkNamespace.now(), { type: 'notice', message });
        for (const path of [okPath, statePath]) retract(path);
        return isOk;
      };
      const retract = (path: string): void => set(path, null, linkNamespace.now(), toNs - POLL_MS * NS_PER_MS);
      const results = await Promise.all(containers.map(confirm));
      if (results.every(Boolean) !== wereAllOk) retract(`${id}.ok`);
      context.emit(linkNamespace.now(), { type: 'polled', source: id, since: toNs });
    },
    stop: () => Promise.resolve(),
  };
};
