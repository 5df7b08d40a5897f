import { createKeepalivedFiles, keepalivedPrograms, createKeepalivedService } from './keepalived-service.ts';
import type { ImageDefinition } from '../service.ts';
import { routerSysctls } from '../sysctl.ts';

export const keepalived: ImageDefinition = {
  name: 'keepalived',
  about: 'a keepalived VRRP router, configured by a bind to /etc/keepalived/keepalived.conf',
  replaces: ['osixia/keepalived'],
  isolation: 'pid',
  packages: ['keepalived'],
  programs: keepalivedPrograms,
  // /etc/keepalived must stay visible, because keepalived 2.3 reads keepalived.config-opts from it.
  privateDirectories: [],
  environment: {
    '<any>': "available as '$NAME' in a keepalived.conf that contains 'include node.conf'",
  },
  sysctls: routerSysctls,
  start: (node, _links, files) => ({
    files: createKeepalivedFiles(node),
    setUp: [],
    services: [createKeepalivedService(files)],
    configure: [],
  }),
};
