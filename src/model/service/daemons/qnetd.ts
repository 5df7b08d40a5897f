import { EMPTY_START_PLAN, type ImageDefinition } from '../service.ts';

/** A quorum server that provides the tie-breaking vote for two-node corosync clusters. */
export const qnetd: ImageDefinition = {
  name: 'qnetd',
  about: 'a quorum device server (corosync-qnetd) without TLS',
  replaces: [],
  isolation: 'pid',
  packages: ['corosync-qnetd'],
  hasOwnLockFile: true,
  programs: ['/usr/bin/corosync-qnetd'],
  privateDirectories: [],
  environment: {},
  sysctls: {},
  start: () => ({
    ...EMPTY_START_PLAN,
    services: [
      {
        name: 'qnetd',
        argv: ['/usr/bin/corosync-qnetd', '-f', '-s', 'off'],
        readyPath: '/run/corosync-qnetd/corosync-qnetd.pid',
      },
    ],
  }),
};
