import { createQueueTimerRule, type FrrDialect } from './frr-dialect.ts';

export const zebraDialect: FrrDialect = {
  daemon: 'zebra',
  protocol: 'zebra',
  // Any packet debug logs the name of each incoming message. `recv` would add several lines per route.
  stepDebugCommands: ['debug zebra packet send'],
  steps: [
    {
      stage: 'in-zebra',
      linePattern: /^zebra message\[ZEBRA_(ROUTE|REMOTE_MACIP|REMOTE_VTEP)_(ADD|DEL)/,
      describe: ([, objectType, action]) =>
        `${objectType === 'ROUTE' ? 'a route' : 'an EVPN route'} was ${action === 'ADD' ? 'sent to' : 'withdrawn from'} zebra`,
    },
  ],
  timers: { 'show work-queues': [createQueueTimerRule('route queue', 'route_node processing')] },
};
