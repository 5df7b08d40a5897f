import type { BoundFiles, Image, ImageStart } from './service.ts';
import { routerSysctls } from './sysctl.ts';

const SOCKET = '/run/bird/bird.ctl';
/** Debian's, and that of a bird built from source: which, the bound files say. */
const CONFIGURATIONS = ['/etc/bird/bird.conf', '/etc/bird.conf', '/usr/local/etc/bird.conf'];

/** A router: BIRD 2. */
export const bird: Image = {
  name: 'bird',
  about: 'a BIRD 2 router, configured by a bind to /etc/bird/bird.conf',
  standsFor: ['pierky/bird', 'bird2', 'bird-router'],
  level: 'pid',
  packages: ['bird2'],
  programs: ['/usr/sbin/bird', '/usr/sbin/birdc'],
  privateDirectories: [{ path: '/run/bird', mode: 0o755, user: 'bird', group: 'bird' }],
  environment: {},
  sysctls: routerSysctls,
  start: (_node, _links, files) => startBird(files),
};

function startBird(files: BoundFiles): ImageStart {
  const configuration = CONFIGURATIONS.find((path) => files(path) !== undefined);
  const given = configuration === undefined ? [] : ['-c', configuration];
  return {
    ...{ files: {}, setUp: [], configure: [] },
    services: [
      {
        name: 'bird',
        argv: ['/usr/sbin/bird', '-f', '-u', 'bird', '-g', 'bird', '-s', SOCKET, ...given],
        readyPath: SOCKET,
      },
    ],
  };
}
