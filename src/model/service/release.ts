/** The Debian releases from which built-in images can be built, oldest first. */
export const RELEASES = ['bookworm', 'trixie'] as const;
export type DebianRelease = (typeof RELEASES)[number];

export const DEFAULT_RELEASE: DebianRelease = 'bookworm';
