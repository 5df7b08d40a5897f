/** How an application container runs its command. A missing field keeps the image's value. */
export interface ContainerProcess {
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  /** Set if another node waits until the command has succeeded. Its exit is then not a crash. */
  readonly isOneShot?: true;
}
