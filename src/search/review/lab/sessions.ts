import { routingProtocols } from '../../../model/events/routing-protocols.ts';

/** The sessions of routing protocols. `id` names the observer of a survey, and `up` has the states of a working session. */
export const SESSIONS = routingProtocols.map(
  ({ title, relation, upStates, observer: { id, kind, params, count } }) => ({
    id,
    name: `${title} ${relation}`,
    plural: `${title} ${relation === 'adjacency' ? 'adjacencies' : 'sessions'}`,
    up: upStates,
    count: `${id}.${count}`,
    observe: (poll = '10s') => ({ [id]: { [kind]: { ...params, poll } } }),
  }),
);
