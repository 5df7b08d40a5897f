/**
 * A sandbox self-test, which `chaos doctor` starts in place of the engine. It mounts the base image as a node's root
 * filesystem, runs a program in it and prints one JSON line. Any failure is an uncaught error, which `chaos doctor`
 * reads from the sandbox's output.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeSync } from 'node:fs';
import { mountLayers } from '../../lab/drivers/netns/mount-layers.ts';
import { prepareStagingDirectory } from '../../lab/drivers/netns/node-root.ts';

const TRIAL_DIRECTORY = '/run/trial';

const layers = (process.env['CHAOS_LAYERS'] ?? '').split(':').reverse();
prepareStagingDirectory(layers);
for (const name of ['root', 'upper', 'work']) mkdirSync(`${TRIAL_DIRECTORY}/${name}`, { recursive: true });
mountLayers(layers, `${TRIAL_DIRECTORY}/root`, TRIAL_DIRECTORY);
execFileSync('chroot', [`${TRIAL_DIRECTORY}/root`, 'ip', 'link', 'add', 'cw0', 'type', 'veth']);
writeSync(1, `${JSON.stringify({ type: 'trial-passed' })}\n`);
