import { readTextOrEmpty } from '../../base/linux/fs/read-or-default.ts';
import type { BootedNode, LabEvent } from './lab.ts';

/** Has a line for each refused write: the PID of the node's init process, and the setting (kernel patch 0026). */
const REFUSED_WRITES = '/sys/module/lab_node/parameters/refused';

/** Reports the attempts of nodes to change a setting of the embedded kernel that all nodes share. */
export class RefusedSettings {
  readonly #nodesByInitPid = new Map<number | null, string>();

  onNodeBoot({ initPid, name }: BootedNode): void {
    this.#nodesByInitPid.set(initPid, name);
  }

  listNotices(): readonly LabEvent[] {
    const text = readTextOrEmpty(REFUSED_WRITES);
    return [...text.matchAll(/^(\d+) (.+)$/gmu)].map(([, initPid, path = '']) => {
      const node = this.#nodesByInitPid.get(Number(initPid));
      const setting = path.startsWith('/proc/sys/') ? path.slice('/proc/sys/'.length).replaceAll('/', '.') : path;
      const message = `a write to ${setting} was refused, because it would affect all nodes`;
      return { type: 'notice', ...(node !== undefined && { node }), key: 'sysctls', message };
    });
  }
}
