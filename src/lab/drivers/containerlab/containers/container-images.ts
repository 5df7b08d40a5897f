import type { ImageConfig } from '../../../../model/topology/image-manifest.ts';

/** The init process of a built-in image. It only sleeps and reaps orphaned processes. */
export const IDLE_COMMAND: readonly string[] = ['env', '--ignore-signal=CHLD', 'sleep', 'infinity'];

/**
 * The paths of the built container images, in two formats. Built-in images are tagged chaos/<name>:latest. Third-party
 * images keep their names.
 */
export interface ContainerImages {
  /** A Docker data root, as a file system image for the embedded kernel to mount. */
  readonly disk: string;
  /** The same images in `docker save` format, for all other Docker daemons. */
  readonly archive: string;
}

/** Tells build-images-main.ts which images to build from which layers. */
export interface ContainerImagesRequest extends ContainerImages {
  /** An on-disk directory for temporary files. */
  readonly work: string;
  readonly images: readonly ContainerImageLayers[];
}

export interface ContainerImageLayers {
  /** The Docker tag. */
  readonly tag: string;
  /**
   * The entrypoint, command and environment of a third-party image. Absent for built-in images, because chaos starts
   * their daemons itself.
   */
  readonly config?: ImageConfig;
  /** The layer directories, lowest first. */
  readonly layers: readonly string[];
}
