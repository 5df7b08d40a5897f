import type { Problem, SourcePosition } from '../../base/errors/chaos-error.ts';
import type { YamlPath } from '../scenario/yaml/yaml.ts';

/** A Compose file with its override files, variables, `extends`, `include` and profiles resolved. */
export interface ComposeProject {
  /** The absolute project directory. */
  readonly directory: string;
  /** The text of each file that was read, by absolute path. Env files are included. */
  readonly files: ReadonlyMap<string, string>;
  /** The environment, completed by `.env`. */
  readonly variables: ReadonlyMap<string, string>;
  readonly model: ComposeModel;
  readonly warnings: readonly Problem[];
  /** Returns where the value at a path of `model` was written, or else the position of its nearest parent. */
  positionOf(path: YamlPath, part?: 'key' | 'value'): SourcePosition;
}

type Dictionary<T> = Readonly<Record<string, T>>;

/**
 * A project as `docker compose config --format json` prints it, with these differences:
 * - `$` is not doubled, durations are seconds, and sizes are bytes.
 * - `create_host_path`, a limit of 0, and the `content` that comes from a variable are included.
 * - An optional dependency on a disabled service is left out.
 *
 * These types list only the keys that chaos applies. The model has the other keys as they were written.
 */
export interface ComposeModel {
  readonly name: string;
  readonly services: Dictionary<ComposeService>;
  readonly networks?: Dictionary<ComposeNetwork>;
  readonly volumes?: Dictionary<ComposeVolume>;
  readonly secrets?: Dictionary<ComposeFileObject>;
  readonly configs?: Dictionary<ComposeFileObject>;
}

export interface ComposeService {
  readonly image?: string;
  readonly build?: {
    readonly context: string;
    readonly dockerfile?: string;
    readonly dockerfile_inline?: string;
    readonly args?: Dictionary<string | null>;
    readonly target?: string;
    readonly tags?: readonly string[];
  };
  readonly pull_policy?: string;
  readonly platform?: string;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly domainname?: string;
  readonly labels?: Dictionary<string>;
  readonly scale?: number;
  readonly deploy?: {
    readonly replicas?: number;
    readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
    readonly resources?: { readonly limits?: { readonly memory?: number } };
  };
  readonly mem_limit?: number;
  readonly post_start?: readonly Pick<
    ComposeService,
    'command' | 'user' | 'privileged' | 'working_dir' | 'environment'
  >[];

  /** Null keeps the image's value, and an empty list clears it. */
  readonly command: readonly string[] | null;
  readonly entrypoint: readonly string[] | null;
  /** It includes the env files. Null is a variable without a value. */
  readonly environment?: Dictionary<string | null>;
  readonly user?: string;
  readonly group_add?: readonly string[];
  readonly working_dir?: string;
  readonly init?: boolean;
  readonly tty?: boolean;
  readonly stdin_open?: boolean;
  readonly privileged?: boolean;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly sysctls?: Dictionary<string>;
  readonly ulimits?: Dictionary<number | { readonly soft: number; readonly hard: number }>;
  readonly restart?: string;
  readonly stop_signal?: string;
  readonly stop_grace_period?: number;
  readonly depends_on?: Dictionary<{
    readonly condition: string;
    readonly required: boolean;
    readonly restart?: boolean;
  }>;
  readonly healthcheck?: {
    readonly test?: readonly string[];
    readonly interval?: number;
    readonly timeout?: number;
    readonly retries?: number;
    readonly start_period?: number;
    readonly start_interval?: number;
    readonly disable?: boolean;
  };

  readonly volumes?: readonly ComposeMount[];
  readonly volumes_from?: readonly string[];
  readonly tmpfs?: readonly string[];
  readonly shm_size?: number;
  readonly read_only?: boolean;
  readonly secrets?: readonly ComposeFileMount[];
  readonly configs?: readonly ComposeFileMount[];

  readonly network_mode?: string;
  readonly networks?: Dictionary<ComposeAttachment | null>;
  readonly mac_address?: string;
  readonly links?: readonly string[];
  readonly dns?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly dns_opt?: readonly string[];
  /** `NAME=ADDRESS` */
  readonly extra_hosts?: readonly string[];
  readonly expose?: unknown;
  readonly ports?: readonly ComposePort[];
}

export interface ComposeMount {
  readonly type: string;
  /** An absolute path for a bind, and a key of `ComposeModel.volumes` for a named volume. */
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly bind?: { readonly create_host_path?: boolean };
  readonly volume?: { readonly nocopy?: boolean; readonly subpath?: string };
  readonly tmpfs?: { readonly size?: number; readonly mode?: number };
}

export interface ComposeFileMount {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** In octal digits. */
  readonly mode?: string;
}

export interface ComposeAttachment {
  readonly aliases?: readonly string[];
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
  readonly mac_address?: string;
  readonly interface_name?: string;
  readonly priority?: number;
  readonly gw_priority?: number;
}

export interface ComposePort {
  readonly target: number;
  /** A port or a range. If absent, Docker chooses the port. */
  readonly published?: string;
  readonly host_ip?: string;
  readonly protocol: string;
}

export interface ComposeNetwork {
  readonly name: string;
  readonly driver?: string;
  readonly driver_opts?: Dictionary<string>;
  readonly external?: boolean;
  readonly internal?: boolean;
  readonly enable_ipv4?: boolean;
  readonly enable_ipv6?: boolean;
  readonly ipam?: {
    readonly config?: readonly {
      readonly subnet?: string;
      readonly gateway?: string;
      readonly ip_range?: string;
      readonly aux_addresses?: Dictionary<string>;
    }[];
  };
}

export interface ComposeVolume {
  readonly name: string;
  readonly driver?: string;
  readonly driver_opts?: Dictionary<string>;
  readonly external?: boolean;
}

/** A secret or a config. */
export interface ComposeFileObject {
  readonly name: string;
  readonly file?: string;
  readonly environment?: string;
  readonly content?: string;
  readonly external?: boolean;
}
