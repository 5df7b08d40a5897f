/**
 * Pins a mocha worker and its child processes to a CPU that no other worker has. Each worker loads this file first
 * (`require`). A run then wakes no other CPU, and its pinned kernel never shares a CPU while another one is idle.
 */
import { execFileSync } from 'node:child_process';
import { reserveCpu } from '../src/experiment/kernel/host/reserve-cpu.ts';

const { cpu } = await reserveCpu(`chaos tests ${process.ppid}`);
if (cpu !== undefined)
  execFileSync('taskset', ['--all-tasks', '--cpu-list', '--pid', String(cpu), String(process.pid)]);
