// Runs the server of `npm run serve` in its own process and measures its usage. Clients use raw HTTP
// (test/bench/connection.ts), because on two cores a client library would cost as much as the server.

import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Connection } from './connection.ts';

/** Node flags for the server, such as "--cpu-prof --cpu-prof-interval=200" to profile it. */
const nodeFlags = (process.env['DRYDOCK_BENCH_NODE'] ?? '').split(' ').filter((flag) => flag !== '');

export interface Server {
  child: ChildProcess;
  port: number;
  token: string;
  /** Connections that no call is using. */
  idle: Connection[];
}

/** Starts it with these flags of `npm run serve` and of Node; resolves when it answers. */
export async function startServer(flags: readonly string[], ofNode: readonly string[] = []): Promise<Server> {
  const child = spawn('node', [...ofNode, ...nodeFlags, 'scripts/serve.mjs', '--secure-port=0', ...flags], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let text = '';
  for await (const chunk of child.stdout) {
    text += String(chunk);
    const port = /127\.0\.0\.1:(\d+)/.exec(text)?.[1];
    const token = /token of kubernetes-admin: (\w+)/.exec(text)?.[1];
    if (port !== undefined && token !== undefined) return { child, port: Number(port), token, idle: [] };
  }
  throw new Error('the server did not start');
}

/** Resolves when the server has exited. */
export async function stopServer({ child, idle }: Server): Promise<void> {
  for (const connection of idle) connection.close();
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  await ended;
}

/** CPU milliseconds and resident megabytes of the server so far. */
export function usage({ child }: Pick<Server, 'child'>): { cpu: number; memory: number } {
  const stat = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return { cpu: (Number(stat[11]) + Number(stat[12])) * 10, memory: (Number(stat[21]) * 4096) / 2 ** 20 };
}

export async function call(
  { port, token, idle }: Omit<Server, 'child'>,
  method: string,
  path: string,
  body?: string,
  type?: string,
): Promise<{ code: number; text: string }> {
  const connection = idle.pop() ?? (await Connection.open(port));
  const response = await connection.exchange({ method, path, token, body, type });
  idle.push(connection);
  return response;
}
