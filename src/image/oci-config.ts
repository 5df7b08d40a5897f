import type { ImageConfig } from './manifest.ts';

/** The part of an OCI image configuration that defines how the image runs. */
export interface OciConfig {
  readonly os?: string;
  readonly architecture?: string;
  readonly config?: {
    readonly Entrypoint?: readonly string[] | null;
    readonly Cmd?: readonly string[] | null;
    readonly Env?: readonly string[] | null;
    readonly User?: string;
    readonly WorkingDir?: string;
  };
}

/** Converts an OCI image configuration to `ImageConfig`, omitting empty values. */
export function toImageConfig({ config = {} }: OciConfig): ImageConfig {
  const { Entrypoint, Cmd, Env, User, WorkingDir } = config;
  const env = (Env ?? []).map((line): [string, string] => {
    const separator = line.indexOf('=');
    return separator < 0 ? [line, ''] : [line.slice(0, separator), line.slice(separator + 1)];
  });
  return {
    ...(isNonEmptyList(Entrypoint) && { entrypoint: Entrypoint }),
    ...(isNonEmptyList(Cmd) && { cmd: Cmd }),
    ...(env.length > 0 && { env: Object.fromEntries(env) }),
    ...(isNonEmptyString(User) && { user: User }),
    ...(isNonEmptyString(WorkingDir) && { workingDirectory: WorkingDir }),
  };
}

function isNonEmptyList(list: readonly string[] | null | undefined): list is readonly string[] {
  return list !== null && list !== undefined && list.length > 0;
}

function isNonEmptyString(text: string | undefined): text is string {
  return text !== undefined && text !== '';
}
