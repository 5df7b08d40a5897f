import type { BoundFileReader, ImageStartPlan } from '../service.ts';

/** The main configuration file in all nginx images. */
const CONFIG_PATH = '/etc/nginx/nginx.conf';
const PID_FILE = '/run/nginx.pid';

export const nginxPrograms: readonly string[] = ['/usr/sbin/nginx'];

/**
 * Returns the start plan that runs nginx in the foreground. If the lab mounts no configuration, a default like that of
 * the public image is used: it includes /etc/nginx/conf.d and logs to standard output. The PID file signals readiness,
 * because nginx writes it after it starts listening.
 */
export function planNginxStart(files: BoundFileReader, extraFiles: Readonly<Record<string, string>>): ImageStartPlan {
  const configText = files(CONFIG_PATH) ?? '';
  const [, pidFile = PID_FILE] = /^\s*pid\s+([^\s;]+)\s*;/m.exec(configText) ?? [];
  const [, user] = /^\s*user\s+([^\s;]+)/m.exec(configText) ?? [];
  return {
    files: { [CONFIG_PATH]: renderMainConfig(), ...extraFiles },
    setUp: user === undefined ? [] : [buildAddUserCommand(user)],
    services: [
      {
        name: 'nginx',
        argv: ['/usr/sbin/nginx', '-g', 'daemon off;'],
        warningPatterns: {
          stamp: /^[\d/]+ [\d:]+ \[(?:warn|emerg)\] [\d#]+: /,
          messages: [
            [/obsolete|not supported|unsupported|was built without/, 'rejected'],
            [/./, 'notice'],
          ],
        },
        readyPath: pidFile.replace(/^\/var\/run\//, '/run/'),
      },
    ],
    configure: [],
  };
}

/**
 * Returns a command that creates the user named in the configuration. Debian's nginx runs as www-data, but other images
 * use `nginx`.
 */
function buildAddUserCommand(name: string): readonly string[] {
  const entry = `${name}:x:101:101::/nonexistent:/usr/sbin/nologin`;
  const add = 'grep -q "^$0:" /etc/passwd || { echo "$1" >>/etc/passwd; echo "$0:x:101:" >>/etc/group; }';
  return ['sh', '-c', add, name, entry];
}

function renderMainConfig(): string {
  return `user www-data;
worker_processes 1;
pid ${PID_FILE};
error_log stderr notice;
include /etc/nginx/modules-enabled/*.conf;
events { worker_connections 1024; }
http {
  include /etc/nginx/mime.types;
  default_type application/octet-stream;
  access_log /dev/stdout;
  sendfile on;
  include /etc/nginx/conf.d/*.conf;
}
`;
}
