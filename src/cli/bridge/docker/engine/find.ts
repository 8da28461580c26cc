// Finds the Docker engine that the `docker` command would use.
// https://docs.docker.com/engine/manage-resources/contexts/

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { messageOf } from '../../../../base/lib/errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

const defaultSocket = '/var/run/docker.sock';
const defaultEndpoint = process.platform === 'win32' ? 'npipe:////./pipe/docker_engine' : `unix://${defaultSocket}`;

export const configDirectory = (env: Environment): string =>
  env['DOCKER_CONFIG'] || join(env['HOME'] || homedir(), '.docker');

/**
 * Returns the path of the engine's socket, without connecting to it. Throws if it is not a Unix socket.
 * DOCKER_HOST precedes DOCKER_CONTEXT, as in the Docker CLI 28, although its manual says the opposite.
 */
export function findEngine(env: Environment = process.env): string {
  const host = env['DOCKER_HOST']?.trim();
  if (host) return socketOf(host, 'DOCKER_HOST');
  const directory = configDirectory(env);
  const configPath = join(directory, 'config.json');
  const context = env['DOCKER_CONTEXT'] || readJson<{ currentContext?: unknown }>(configPath)?.currentContext;
  if (!context || context === 'default') return socketOf(defaultEndpoint, "Docker's default endpoint");
  const source = env['DOCKER_CONTEXT'] ? 'DOCKER_CONTEXT' : configPath;
  return socketOf(endpointOf(String(context), directory, source), `the endpoint of the Docker context "${context}"`);
}

/** Looks a context up in the context store. `source` is what selected it. */
function endpointOf(context: string, directory: string, source: string): string {
  const id = createHash('sha256').update(context).digest('hex');
  const path = join(directory, 'contexts', 'meta', id, 'meta.json');
  const metadata = readJson<{ Endpoints?: { docker?: { Host?: unknown } } }>(path);
  const host = metadata?.Endpoints?.docker?.Host;
  if (typeof host === 'string' && host !== '') return host;
  const problem = metadata ? 'has no Docker endpoint' : 'does not exist';
  throw new Error(
    `the Docker context "${context}", which ${source} selects, ${problem}: choose one from "docker context ls"`,
  );
}

function socketOf(endpoint: string, source: string): string {
  if (endpoint.startsWith('unix://')) return resolve(endpoint.slice('unix://'.length) || defaultSocket);
  throw new Error(`${source} is ${endpoint}, but Drydock needs an engine with a Unix socket: ${remedyFor(endpoint)}`);
}

function remedyFor(endpoint: string): string {
  if (endpoint.startsWith('npipe://'))
    return "on Windows, run Drydock in WSL 2, with Docker Desktop's WSL integration on";
  if (endpoint.startsWith('/')) return `set DOCKER_HOST=unix://${endpoint}`;
  return `run Drydock on the engine's computer, or select a local engine, as with DOCKER_HOST=unix://${defaultSocket}`;
}

/**
 * Returns undefined if the file is missing or empty. The Docker CLI only warns about a broken config.json, but to go
 * on could create the cluster on the wrong engine.
 */
function readJson<T>(path: string): T | undefined {
  try {
    const text = readFileSync(path, 'utf8').trim();
    return text === '' ? undefined : (JSON.parse(text) as T);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    // A syntax error quotes the file, which may hold registry credentials.
    const reason = error instanceof SyntaxError ? 'it is not valid JSON' : messageOf(error);
    throw new Error(`cannot read ${path}: ${reason}. Fix the file, or name the engine with DOCKER_HOST`);
  }
}
