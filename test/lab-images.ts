import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Topology } from '../src/model/topology/topology.ts';
import { ensureLabImages, layerDirectories } from '../src/orchestration/runner/images/lab-images.ts';

/**
 * Prepares the images for a program that starts a lab in a sandbox. It writes images.json to the run directory for
 * `locateImageLayers`, and returns the layer directories for the sandbox.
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
