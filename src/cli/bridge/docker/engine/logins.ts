// Reads the credentials that `docker login` has stored for a registry, as the Docker CLI does.
// https://docs.docker.com/reference/cli/docker/login/#credential-stores
// Invariant: an error never quotes the configuration or a helper's output.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { timeoutSignal } from '../../../../base/env/clock.ts';
import { realClock } from '../../../../base/env/scaled-clock.ts';
import { attempt } from '../../../../base/lib/errors.ts';
import type { RegistryLogin } from '../../../../nodes/docker/settings.ts';
import { configDirectory, type Environment } from './find.ts';

interface Config {
  auths?: Record<string, { auth?: unknown; identitytoken?: unknown } | null>;
  credsStore?: unknown;
  credHelpers?: Record<string, unknown>;
}

/** The key of Docker Hub, in the configuration and in helpers. */
const dockerHub = 'https://index.docker.io/v1/';
/** Long enough to allow access in a keychain's dialog. */
const helperTimeoutMs = 15_000;
/** The protocol's response for a registry without a login, and its user name for an identity token. */
const notFound = 'credentials not found in native keychain';
const tokenUser = '<token>';

const hostOf = (key: string) => key.replace(/^https?:\/\//, '').split('/', 1)[0];
const stringOf = (value: unknown) => (typeof value === 'string' ? value : '');

/** `registry` is the domain of an image name. Rejects if there may be a login that cannot be read. */
export async function findLogin(
  registry: string,
  env: Environment = process.env,
  timeoutMs = helperTimeoutMs,
): Promise<RegistryLogin | undefined> {
  const serveraddress = registry === 'docker.io' ? dockerHub : registry;
  const { auths, credsStore, credHelpers } = await readConfig(join(configDirectory(env), 'config.json'));
  const entryIn = <T>(entries: Record<string, T> | undefined) =>
    Object.entries(entries ?? {}).find(([key]) => hostOf(key) === hostOf(serveraddress))?.[1];

  // An empty entry in credHelpers selects the file.
  const helper = stringOf(entryIn(credHelpers) ?? credsStore);
  if (helper) return askHelper(`docker-credential-${helper}`, serveraddress, env, timeoutMs);
  const entry = entryIn(auths);
  const identitytoken = stringOf(entry?.identitytoken);
  if (identitytoken) return { identitytoken, serveraddress };
  const [username, ...rest] = Buffer.from(stringOf(entry?.auth), 'base64').toString().split(':');
  return username && rest.length > 0 ? { username, password: rest.join(':'), serveraddress } : undefined;
}

async function readConfig(path: string): Promise<Config> {
  const content = await readFile(path, 'utf8').catch(({ code }: NodeJS.ErrnoException) => {
    if (code === 'ENOENT') return '';
    throw new Error(`cannot read ${path}: ${code}`);
  });
  const config = attempt(() => JSON.parse(content.trim() || '{}') as Config | null);
  if (!config) throw new Error(`${path} is not valid JSON`);
  return config;
}

async function askHelper(
  program: string,
  serveraddress: string,
  env: Environment,
  timeoutMs: number,
): Promise<RegistryLogin | undefined> {
  const { signal, cancel } = timeoutSignal(realClock, timeoutMs);
  const child = spawn(program, ['get'], { env, signal, killSignal: 'SIGKILL', stdio: ['pipe', 'pipe', 'ignore'] });
  // A helper may exit without reading its input.
  child.stdin.on('error', () => {}).end(serveraddress);
  const [output, [exitCode]] = await Promise.all([text(child.stdout), once(child, 'close', { signal })])
    .catch(({ code }: NodeJS.ErrnoException) => {
      // A process that the helper started may still hold the pipe.
      child.stdout.destroy();
      if (signal.aborted) throw new Error(`${program} did not respond within ${timeoutMs / 1000} s`);
      throw new Error(code === 'ENOENT' ? `${program} is not on the PATH` : `${program} does not start: ${code}`);
    })
    .finally(cancel);
  if (output.trim() === notFound) return undefined;
  const response = attempt(() => JSON.parse(output) as { Username?: unknown; Secret?: unknown } | null);
  if (exitCode !== 0 || !response) throw new Error(`${program} failed: see whether "docker pull" works`);
  const [username, secret] = [stringOf(response.Username), stringOf(response.Secret)];
  if (!secret) return undefined;
  return username === tokenUser
    ? { identitytoken: secret, serveraddress }
    : { username, password: secret, serveraddress };
}
