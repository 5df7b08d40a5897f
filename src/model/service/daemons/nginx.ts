import { nginxPrograms, planNginxStart } from './nginx-start.ts';
import { getRepository } from '../image-reference.ts';
import type { ImageDefinition } from '../service.ts';

const DEFAULT_SERVER_CONFIG_PATH = '/etc/nginx/conf.d/default.conf';
/** These public images run without root and listen on port 8080. */
const UNPRIVILEGED_IMAGES = ['nginxinc/nginx-unprivileged', 'bitnami/nginx'];

export const nginx: ImageDefinition = {
  name: 'nginx',
  about:
    'an nginx web server, configured by a bind to /etc/nginx/nginx.conf or conf.d; serves a page on port 80 by default',
  replaces: ['nginxinc/nginx-unprivileged', 'nginxdemos/hello', 'bitnami/nginx', 'linuxserver/nginx', 'nginx-light'],
  isolation: 'pid',
  packages: ['nginx-light'],
  programs: nginxPrograms,
  privateDirectories: [],
  environment: {},
  sysctls: {},
  start: ({ image }, _links, files) => {
    const ports = UNPRIVILEGED_IMAGES.includes(getRepository(image)) ? ['80', '8080'] : ['80'];
    return planNginxStart(files, {
      [DEFAULT_SERVER_CONFIG_PATH]: `server {
${ports.map((port) => `  listen ${port};\n  listen [::]:${port};`).join('\n')}
  root /usr/share/nginx/html;
}
`,
    });
  },
};
