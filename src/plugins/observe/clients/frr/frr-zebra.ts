import { createQueueTimerRule, type FrrDialect } from './frr-dialect.ts';

/** Describes how to read route updates and timers from zebra, the FRR daemon that installs routes in the kernel. */
export const zebraDialect: FrrDialect = {
  daemon: 'zebra',
  protocol: 'zebra',
  // Every `debug zebra packet` option logs the name of each incoming message. `send` is used because `recv` would add
  // several lines per route.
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
