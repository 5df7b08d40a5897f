import { writeFileSync } from 'node:fs';

/** The settings of kernel patch 0018. They work only on the warp clock, and not from inside a node. */
const KERNEL_TIME_PARAMETERS = '/sys/module/um_time/parameters';

/**
 * Switches a run on the warp clock to real time, or back. In real time the kernel waits while the lab is idle, and input from
 * the runner wakes it up.
 */
export function setRealTime(on: boolean): void {
  writeFileSync(`${KERNEL_TIME_PARAMETERS}/real_time`, on ? 'Y' : 'N');
}

/**
 * Tells the kernel when the lab became ready. If the runner has requested a hold, the kernel switches to real time at
 * that offset from this origin, and sends SIGUSR2 to this process.
 * @param monotonicNs a time of `process.hrtime`
 */
export function setKernelTimeOrigin(monotonicNs: number): void {
  writeFileSync(`${KERNEL_TIME_PARAMETERS}/origin_ns`, String(Math.round(monotonicNs)));
}
