import type { BoundFiles, ImageDefinition, ImageStartPlan, ServiceSpec } from './service.ts';

/** Those of the public image and of Debian: which, the bound files say. */
const CONFIG_PATHS = ['/usr/local/etc/haproxy/haproxy.cfg', '/etc/haproxy/haproxy.cfg'];
const PID_FILE = '/run/haproxy.pid';

/** A load balancer. */
export const haproxy: ImageDefinition = {
  name: 'haproxy',
  about:
    'an HAProxy load balancer, configured by a bind to haproxy.cfg in /usr/local/etc/haproxy or /etc/haproxy',
  standsFor: ['haproxytech/haproxy-debian', 'haproxytech/haproxy-alpine', 'bitnami/haproxy'],
  level: 'pid',
  packages: ['haproxy'],
  programs: ['/usr/sbin/haproxy'],
  // its socket's, in most configurations
  privateDirectories: [{ path: '/run/haproxy', mode: 0o755 }],
  environment: {},
  sysctls: {},
  start: (_node, _links, files) => startHaproxy(files),
};

/** Without a configuration there is nothing to balance, and no haproxy, as in its public image. */
function startHaproxy(files: BoundFiles): ImageStartPlan {
  const configuration = CONFIG_PATHS.find((path) => files(path) !== undefined);
  const service: ServiceSpec = {
    name: 'haproxy',
    // a master, which `kill -USR2` makes read the configuration again, in the foreground
    argv: ['/usr/sbin/haproxy', '-W', '-db', '-p', PID_FILE, '-f', configuration ?? ''],
    readyPath: PID_FILE,
    complaints: {
      stamp: /^\[(?:WARNING|ALERT)\]\s+\(\d+\) : config : /,
      messages: [
        [/not (?:supported|available|compiled|built)|without .* support/, 'other-lab'],
        [/./, 'notice'],
      ],
    },
  };
  return {
    ...{ files: {}, setUp: [], configure: [] },
    services: configuration === undefined ? [] : [service],
  };
}
