/** Returns the path, inside the node, of the file that holds a daemon's clock offset. */
export function skewFilePath(service: string): string {
  return `/run/chaos-clock-${service}`;
}
