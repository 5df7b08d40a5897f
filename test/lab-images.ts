import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Topology } from '../src/lab/topology.ts';
import { ensureLabImages, layerDirectories } from '../src/runner/images/lab-images.ts';

/**
 * For programs that raise a lab in a sandbox of their own: what nodes are made of goes to images.json of the run directory
 * (given to the driver by imagesAtHand), and where its layers are to the sandbox.
 */
export async function prepareLabImages(
  topology: Pick<Topology, 'nodes'>,
  runDirectory: string,
): Promise<readonly string[]> {
  const images = await ensureLabImages(topology as Topology, {
    environment: process.env,
    progress: (line) => console.error(line),
  });
  writeFileSync(join(runDirectory, 'images.json'), JSON.stringify(images));
  return layerDirectories(images, process.env);
}
