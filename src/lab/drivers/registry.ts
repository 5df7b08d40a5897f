import { attachDriver } from './attached/attach-driver.ts';
import { containerlabDriver } from './containerlab/containerlab-driver.ts';
import type { LabDriver } from './lab.ts';
import { netnsDriver } from './netns/netns-driver.ts';

/** All drivers, by the name that `--driver` accepts. */
export const drivers: Readonly<Record<string, LabDriver>> = {
  netns: netnsDriver,
  containerlab: containerlabDriver,
  attach: attachDriver,
};
