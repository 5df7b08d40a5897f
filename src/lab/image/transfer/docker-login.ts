import { mkdirSync, openSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { readIfExists } from '../../../base/linux/fs/read-or-default.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { ownDescriptor } from '../../../base/linux/fs/with-file.ts';
import type { StoreProgressCallback } from '../store/store-workspace.ts';

const dockerConfigSchema = z.object({
  credsStore: z.string().nullish(),
  credHelpers: z.record(z.string(), z.string()).nullish(),
});
const loginSchema = z.object({ Username: z.string(), Secret: z.string() });

/** The name under which `docker login` stores the login for Docker Hub. */
const DOCKER_HUB_SERVER = 'https://index.docker.io/v1/';
/** A credential helper may ask the user to unlock a keyring. */
const HELPER_TIMEOUT_MS = 60_000;

/**
 * Gets a registry's login from Docker's credential helper, because skopeo ignores `credsStore`. If there is a login, it
 * creates `directory` for use as DOCKER_CONFIG, which is valid until the result is disposed.
 */
export async function exposeDockerLogin(
  registry: string,
  directory: string,
  environment: Environment,
  report: StoreProgressCallback,
): Promise<Disposable | undefined> {
  const server = /^(?:index\.)?docker\.io$/u.test(registry) ? DOCKER_HUB_SERVER : registry;
  const login = await readLogin(server, environment).catch((error: unknown) => {
    // A public image needs no login.
    report(`cannot read Docker's login for ${registry}: ${errorMessage(error)}`);
    return undefined;
  });
  if (login === undefined || login.Secret === '') return undefined;
  const isToken = login.Username === '<token>';
  const auth = Buffer.from(isToken ? ':' : `${login.Username}:${login.Secret}`).toString('base64');
  // The file is deleted before it is written, so a killed process leaves no password behind.
  const file = join(directory, 'config.json');
  mkdirSync(directory);
  const fd = openSync(file, 'wx', 0o600);
  rmSync(file);
  writeFileSync(fd, JSON.stringify({ auths: { [server]: { auth, ...(isToken && { identitytoken: login.Secret }) } } }));
  symlinkSync(`${realpathSync('/proc/self')}/fd/${fd}`, file);
  return ownDescriptor(fd);
}

async function readLogin(server: string, environment: Environment): Promise<z.infer<typeof loginSchema> | undefined> {
  const file = join(environment['DOCKER_CONFIG'] || join(environment['HOME'] ?? '/', '.docker'), 'config.json');
  const config = parseSecretJson(dockerConfigSchema, readIfExists(() => readFileSync(file, 'utf8')) ?? '{}', file);
  const helper = config.credHelpers?.[server] ?? config.credsStore ?? '';
  if (helper === '') return undefined;
  const program = `docker-credential-${helper}`;
  const options = { input: server, env: environment, timeout: HELPER_TIMEOUT_MS, reject: false } as const;
  const { failed, stdout, code } = await execa(program, ['get'], options);
  if (!failed) return parseSecretJson(loginSchema, stdout, `the output of ${program}`);
  if (code === 'ENOENT' || code === 'EACCES') throw new Error(`${program} is not installed`);
  if (stdout.includes('credentials not found')) return undefined;
  throw new Error(`${program} get failed`);
}

/** The error of JSON.parse would quote the text. */
function parseSecretJson<T>(schema: z.ZodType<T>, text: string, description: string): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw new Error(`${description} has an unexpected format`);
  }
}
