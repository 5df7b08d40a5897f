/** Where the image of a node comes from. */
export interface ImageSource {
  readonly pullPolicy?: string;
}
