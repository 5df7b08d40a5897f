import { TopologyLegend } from './legend.tsx';
import { momentLabel } from './scale.ts';
import { NetworkPicture } from './network-picture.tsx';
import { NetworkWords } from './network-words.tsx';
import { moment } from './network-state.ts';
import { Player } from './player.tsx';
import { data, domain } from './state.ts';

/** The lab at the moment under the cursor: who serves, who stands still, what each link suffers. */
export function Network() {
  const { network } = data;
  if (network.nodes.length < 2) return null;
  return (
    <section aria-labelledby="network" class="network">
      <div class="net-head">
        <h2 id="network">Topology</h2>
        <MomentText />
      </div>
      <Player />
      <div class="net-body">
        <NetworkPicture />
        <NetworkWords />
      </div>
      <TopologyLegend />
      {network.problem !== undefined && <p class="hint">{network.problem}</p>}
    </section>
  );
}

export function MomentText() {
  const { ms, why } = moment.value;
  return (
    <p class="net-moment">
      at <b>{momentLabel(ms, domain.value)}</b>
      {why !== '' && `, ${why}`}
    </p>
  );
}
