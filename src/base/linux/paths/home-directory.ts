import { homedir } from 'node:os';

/** Debian's home directory for users who have none. */
export const NO_HOME_DIRECTORY = '/nonexistent';

/** Like `homedir`, but also works without HOME and an entry in /etc/passwd, as in a container or a service. */
export function getHomeDirectory(): string {
  try {
    return homedir();
  } catch {
    return NO_HOME_DIRECTORY;
  }
}
