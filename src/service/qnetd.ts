import type { ImageDefinition } from './service.ts';

/** Provides the third vote for two-node clusters. */
export const qnetd: ImageDefinition = {
  name: 'qnetd',
  about: 'a quorum device server (corosync-qnetd) without TLS',
  standsFor: [],
  level: 'pid',
  packages: ['corosync-qnetd'],
  lockedAlone: true,
  programs: ['/usr/bin/corosync-qnetd'],
  privateDirectories: [],
  environment: {},
  sysctls: {},
  start: () => ({
    ...{ files: {}, setUp: [], configure: [] },
    services: [
      {
        name: 'qnetd',
        argv: ['/usr/bin/corosync-qnetd', '-f', '-s', 'off'],
        readyPath: '/run/corosync-qnetd/corosync-qnetd.pid',
      },
    ],
  }),
};
