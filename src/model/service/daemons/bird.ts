import { EMPTY_START_PLAN, type BoundFileReader, type ImageDefinition, type ImageStartPlan } from '../service.ts';
import { routerSysctls } from '../sysctl.ts';

const SOCKET = '/run/bird/bird.ctl';
/**
 * The configuration paths of Debian's package and of source builds. chaos uses the first path at which the lab mounts a
 * file.
 */
const CONFIG_PATHS = ['/etc/bird/bird.conf', '/etc/bird.conf', '/usr/local/etc/bird.conf'];

export const bird: ImageDefinition = {
  name: 'bird',
  about: 'a BIRD 2 router, configured by a bind to /etc/bird/bird.conf',
  replaces: ['pierky/bird', 'bird2', 'bird-router', 'netlab/bird'],
  isolation: 'pid',
  packages: ['bird2'],
  programs: ['/usr/sbin/bird', '/usr/sbin/birdc'],
  privateDirectories: [{ path: '/run/bird', mode: 0o755, user: 'bird', group: 'bird' }],
  environment: {},
  sysctls: routerSysctls,
  start: (_node, _links, files) => startBird(files),
};

function startBird(files: BoundFileReader): ImageStartPlan {
  const configuration = CONFIG_PATHS.find((path) => files(path) !== undefined);
  const configArgs = configuration === undefined ? [] : ['-c', configuration];
  const argv = ['/usr/sbin/bird', '-f', '-u', 'bird', '-g', 'bird', '-s', SOCKET, ...configArgs];
  return { ...EMPTY_START_PLAN, services: [{ name: 'bird', argv, readyPath: SOCKET }] };
}
