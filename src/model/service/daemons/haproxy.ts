import { EMPTY_START_PLAN } from '../service.ts';
import type { BoundFileReader, ImageDefinition, ImageStartPlan, ServiceSpec } from '../service.ts';

/**
 * The configuration paths of the public image and of Debian's package. chaos uses the first path at which the lab
 * mounts a file.
 */
const CONFIG_PATHS = ['/usr/local/etc/haproxy/haproxy.cfg', '/etc/haproxy/haproxy.cfg'];
const PID_FILE = '/run/haproxy.pid';

export const haproxy: ImageDefinition = {
  name: 'haproxy',
  about: 'an HAProxy load balancer, configured by a bind to haproxy.cfg in /usr/local/etc/haproxy or /etc/haproxy',
  replaces: ['haproxytech/haproxy-debian', 'haproxytech/haproxy-alpine', 'bitnami/haproxy'],
  isolation: 'pid',
  packages: ['haproxy'],
  programs: ['/usr/sbin/haproxy'],
  // Most configurations put the stats socket here.
  privateDirectories: [{ path: '/run/haproxy', mode: 0o755 }],
  environment: {},
  sysctls: {},
  start: (_node, _links, files) => startHaproxy(files),
};

/** As in the public image, HAProxy does not run without a configuration. */
function startHaproxy(files: BoundFileReader): ImageStartPlan {
  const configuration = CONFIG_PATHS.find((path) => files(path) !== undefined);
  if (configuration === undefined) return EMPTY_START_PLAN;
  const service: ServiceSpec = {
    name: 'haproxy',
    // Run a master process in the foreground, so that `kill -USR2` reloads the configuration.
    argv: ['/usr/sbin/haproxy', '-W', '-db', '-p', PID_FILE, '-f', configuration],
    readyPath: PID_FILE,
    warningPatterns: {
      stamp: /^\[(?:WARNING|ALERT)\]\s+\(\d+\) : config : /,
      messages: [
        [/not (?:supported|available|compiled|built)|without .* support/, 'other-lab'],
        [/ignor|no effect|no longer|any ?more|unknown/i, 'rejected'],
        [/./, 'notice'],
      ],
    },
  };
  return { ...EMPTY_START_PLAN, services: [service] };
}
