import { EMPTY_START_PLAN, type ImageDefinition } from '../service.ts';

/** A plain host, configured only by its `exec` lines. */
export const linux: ImageDefinition = {
  name: 'linux',
  about: 'a plain Linux host without services',
  replaces: [],
  isolation: 'net',
  packages: [],
  programs: ['/bin/ip'],
  privateDirectories: [],
  environment: {},
  sysctls: {},
  start: () => EMPTY_START_PLAN,
};
