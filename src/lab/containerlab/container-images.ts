import type { ImageConfig } from '../../image/manifest.ts';

/** Images as a Docker has them: ours as chaos/<name>:latest, those of other people under their own names. */
export interface ContainerImages {
  /** the data root of a Docker, as a file system that the embedded kernel mounts */
  readonly disk: string;
  /** the same images as `docker save` writes them, for every other Docker */
  readonly archive: string;
}

/** What build-images-main.ts is to make of the file trees of our images. */
export interface ContainerImagesRequest extends ContainerImages {
  /** a directory on a disk, for what is made on the way */
  readonly work: string;
  readonly images: readonly ContainerImageLayers[];
}

export interface ContainerImageLayers {
  /** as a Docker is to call it */
  readonly tag: string;
  /** of other people's: how it is run; ours do nothing by themselves */
  readonly config?: ImageConfig;
  /** directories, the lowest first */
  readonly layers: readonly string[];
}
