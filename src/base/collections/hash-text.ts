/** FNV-1a with 32 bits. Unlike `node:crypto`, it also works in the scripts of the HTML pages. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
