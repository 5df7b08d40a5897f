import type { ImageConfig } from '../../../model/topology/image-manifest.ts';
import type { ContainerStorage } from './container-storage.ts';

/**
 * A parallel index build waits for its workers in a loop without system calls, which stops the warp clock. This turns
 * such builds off in the template that initdb copies, if the image is based on the official one.
 * @returns whether the container has the template
 */
export function disableParallelIndexBuilds(storage: ContainerStorage, { env = {} }: ImageConfig): boolean {
  const version = env['PG_MAJOR'];
  // Earlier versions reject the setting.
  if (!(Number(version) >= 11)) return false;
  const template = [`/usr/share/postgresql/${Number(version)}`, '/usr/local/share/postgresql']
    .map((directory) => storage.locate(`${directory}/postgresql.conf.sample`))
    .find((file) => file?.stat()?.isFile() === true);
  if (template === undefined) return false;
  template.write(Buffer.concat([template.read(), Buffer.from('\nmax_parallel_maintenance_workers = 0\n')]));
  storage.sync();
  return true;
}
