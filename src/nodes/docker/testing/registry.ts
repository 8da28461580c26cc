// A real registry in the network namespace of a test engine.

import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { followProgress } from '../client/progress.ts';
import type { TestEngine } from './engine.ts';

const program = '/usr/bin/docker-registry';

export const noRegistry = !existsSync(program) && 'docker-registry is not installed';

/** `address` is "127.0.0.1:5000". Returns the function that stops the registry. */
export function startRegistry({ enter }: TestEngine, address: string, htpasswd = ''): () => void {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-registry-'));
  const [configuration, users] = [join(directory, 'config.yml'), join(directory, 'users')];
  const storage = `storage: { filesystem: { rootdirectory: ${directory}/data } }`;
  const auth = htpasswd && `auth: { htpasswd: { realm: test, path: ${users} } }`;
  writeFileSync(users, htpasswd);
  writeFileSync(configuration, `version: 0.1\n${storage}\nhttp: { addr: ${address} }\n${auth}`);
  const registry = spawn('nsenter', [...enter, program, 'serve', configuration], { stdio: 'ignore' });
  return () => {
    registry.kill();
    rmSync(directory, { recursive: true, force: true });
  };
}

/** Retries until the registry is up. */
export function push({ docker }: TestEngine, repository: string, tag: string, login = {}): Promise<void> {
  const headers = { 'X-Registry-Auth': btoa(JSON.stringify(login)).replaceAll('+', '-').replaceAll('/', '_') };
  const attempt = () => docker.open('POST', `/images/${repository}/push`, { query: { tag }, headers });
  return vi.waitFor(async () => followProgress(await attempt()), 60_000);
}
