import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';

/** Serves a build without egress. The caller kills the process. */
export async function serve(dist: string, port: number): Promise<{ url: string; server: ChildProcess }> {
  const flags = [`--port=${port}`, `--directory=${dist}`, '--offline'];
  const server = spawn(process.execPath, ['scripts/drydock.mjs', ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(server.stdout, 'readable');
  return { url: `http://127.0.0.1:${port}`, server };
}
