/** The sessions of routing protocols. `id` names the observer of a survey, and `up` has the states of a working session. */
export const SESSIONS = [
  { id: 'ospf', name: 'OSPF adjacency', plural: 'OSPF adjacencies', up: ['full', 'two-way'] },
  { id: 'ospf3', name: 'OSPFv3 adjacency', plural: 'OSPFv3 adjacencies', up: ['full', 'two-way'] },
  { id: 'isis', name: 'IS-IS adjacency', plural: 'IS-IS adjacencies', up: ['up'] },
  { id: 'bgp', name: 'BGP session', plural: 'BGP sessions', up: ['established'] },
  { id: 'bfd', name: 'BFD session', plural: 'BFD sessions', up: ['up'] },
] as const;
