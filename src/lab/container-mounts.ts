/** The storage of an application container. */
export interface ContainerMounts {
  readonly isRootReadOnly?: true;
}
