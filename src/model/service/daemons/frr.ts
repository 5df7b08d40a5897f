import { frrDirectories, getFrrNotices, frrPrograms, planFrrStart } from './frr-start.ts';
import type { ImageDefinition } from '../service.ts';
import { routerSysctls } from '../sysctl.ts';

export const frr: ImageDefinition = {
  name: 'frr',
  about:
    'an FRRouting router; runs the daemons enabled in a bound /etc/frr/daemons, or otherwise the daemons that frr.conf needs',
  replaces: [
    'frrouting/frr',
    'frrouting/frr-debian',
    'ajones17/frr',
    'akpinar/frr',
    'netreplica/frr',
    'bmcdougall/frr-srv6-usid',
    'frr-debian',
    'frrouting',
  ],
  isolation: 'pid',
  footprint: { memoryMb: 13, processes: 3 },
  packages: ['frr', 'tini'],
  mainPackage: 'frr',
  programs: frrPrograms,
  privateDirectories: frrDirectories,
  environment: {},
  sysctls: routerSysctls,
  notices: getFrrNotices,
  start: (node, _links, files) => planFrrStart(node, files),
};
