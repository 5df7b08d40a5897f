import { TopologyLegend } from '../viewer/legend.tsx';
import { formatAxisTime } from '../state/scale.ts';
import { isTopologyMaximized, TopologyViewport } from './topology-viewport.tsx';
import { TopologyStateList } from './topology-state-list.tsx';
import { diagramTime } from './network-state.ts';
import { PlaybackControls } from './player.tsx';
import { data, visibleSpan } from '../state/state.ts';

/** Shows the roles of the nodes and the faults on the links at the cursor's time. */
export function TopologySection() {
  const { network } = data;
  if (network.nodes.length < 2) return null;
  return (
    <section aria-labelledby="network" class={isTopologyMaximized.value ? 'network maximized' : 'network'}>
      <div class="section-head">
        <h2 id="network">Topology</h2>
        <DiagramTimeLabel />
      </div>
      <PlaybackControls />
      <div class="net-body">
        <TopologyViewport />
        <TopologyStateList />
      </div>
      <TopologyLegend />
      {network.problem !== undefined && <p class="hint">{network.problem}</p>}
    </section>
  );
}

export function DiagramTimeLabel() {
  const { ms, reason } = diagramTime.value;
  return (
    <p class="net-time">
      at <b>{formatAxisTime(ms, visibleSpan.value)}</b>
      {reason !== '' && `, ${reason}`}
    </p>
  );
}
