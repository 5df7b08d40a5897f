/** Of Debian, whose packages our images are made of. */
export const RELEASES = ['bookworm', 'trixie'] as const;
export type DebianRelease = (typeof RELEASES)[number];

export const DEFAULT_RELEASE: DebianRelease = 'bookworm';
