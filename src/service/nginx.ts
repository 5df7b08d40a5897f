import { nginxPrograms, nginxStart } from './nginx-parts.ts';
import { repositoryOf } from './reference.ts';
import type { Image } from './service.ts';

const DEFAULT_SERVER = '/etc/nginx/conf.d/default.conf';
/** These public images run without root and listen on port 8080. */
const UNPRIVILEGED = ['nginxinc/nginx-unprivileged', 'bitnami/nginx'];

/** A web server. */
export const nginx: Image = {
  name: 'nginx',
  about:
    'an nginx web server, configured by a bind to /etc/nginx/nginx.conf or conf.d; serves a page on port 80 by default',
  standsFor: [
    'nginxinc/nginx-unprivileged',
    'nginxdemos/hello',
    'bitnami/nginx',
    'linuxserver/nginx',
    'nginx-light',
  ],
  level: 'pid',
  packages: ['nginx-light'],
  programs: nginxPrograms,
  privateDirectories: [],
  environment: {},
  sysctls: {},
  start: ({ image }, _links, files) => {
    const ports = UNPRIVILEGED.includes(repositoryOf(image)) ? ['80', '8080'] : ['80'];
    return nginxStart(files, {
      [DEFAULT_SERVER]: `server {
${ports.map((port) => `  listen ${port};\n  listen [::]:${port};`).join('\n')}
  root /usr/share/nginx/html;
}
`,
    });
  },
};
