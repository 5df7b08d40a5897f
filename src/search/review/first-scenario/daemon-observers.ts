import { isLinkLocal, type TrafficEndpoints } from '../lab/endpoints.ts';
import { toAddressObserver } from '../lab/service-indicators.ts';
import { SESSIONS } from '../lab/sessions.ts';
import { listHolders, SURVEY_OBSERVERS, type LabSurvey } from '../lab/survey.ts';
import type { YamlSection } from '../review-runner.ts';

export interface DaemonObserver {
  readonly observe: YamlSection;
  /** The condition that describes the healthy state. Undefined if the lab did not reach one. */
  readonly healthy?: string | undefined;
}

const MAX_VIRTUAL_ADDRESSES = 4;

/** Lists an observer for each protocol that was active in the survey. */
export function listDaemonObservers(
  survey: LabSurvey,
  { virtualAddresses }: TrafficEndpoints,
): readonly DaemonObserver[] {
  const { signals, runsSpanningTree } = survey;
  const sessions = SESSIONS.flatMap(({ count: signal, observe }) => {
    const count = Number(signals.get(signal));
    return count > 0 ? { observe: observe(), healthy: `${signal} >= ${count}` } : [];
  });
  const addresses = virtualAddresses
    .filter((address) => !isLinkLocal(address))
    .slice(0, MAX_VIRTUAL_ADDRESSES)
    .map((address, i) => ({
      observe: toAddressObserver(address, i),
      healthy: listHolders(survey, address).length === 1 ? `vip${i + 1}.holders == 1` : undefined,
    }));
  const observeLeader = (id: 'cluster' | 'database', signal: string): readonly DaemonObserver[] =>
    signals.has(signal)
      ? [{ observe: { [id]: SURVEY_OBSERVERS[id] }, healthy: signals.get(signal) === 1 ? `${signal} == 1` : undefined }]
      : [];
  return [
    ...sessions,
    ...addresses,
    ...(runsSpanningTree && signals.has('tree.root') ? [{ observe: { tree: SURVEY_OBSERVERS.tree } }] : []),
    ...observeLeader('cluster', 'cluster.majorities'),
    ...observeLeader('database', 'database.primaries'),
  ];
}
