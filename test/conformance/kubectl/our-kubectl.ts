// Test fixture: an in-process API server, which our kubectl calls directly and the real one over HTTP.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Env } from '../../../src/base/env/env.ts';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { Simulation } from '../../../src/base/env/simulated/simulation.ts';
import { TextFiles } from '../../../src/base/files/testing/text-files.ts';
import { shellSplit } from '../../../src/base/lib/shell-commands.ts';
import { createApiServer } from '../../../src/kubernetes/apiserver/index.ts';
import { startStandaloneEtcd } from '../../../src/kubernetes/etcd/standalone.ts';
import type { ShellIo } from '../../../src/shell/command.ts';
import { createKubeconfig, runKubectl } from '../../../src/tools/kubectl/index.ts';

export interface Ran {
  code: number;
  out: string;
  err: string;
}

const token = 'our-kubectl';

export interface KubectlFixture {
  files: TextFiles;
  /** Our kubectl; the line is split as a shell would. */
  ours(line: string, over?: Partial<ShellIo>): Promise<Ran>;
  io(over?: Partial<ShellIo>): { io: ShellIo; ran: Ran };
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** Serves the API over HTTP for the real kubectl. */
  serve(): Promise<{ url: string; close(): void }>;
  stop(): Promise<void>;
}

/** A fresh API server with in-memory etcd, in real time. */
export async function startFixture(): Promise<KubectlFixture> {
  const clock = new ScaledClock();
  const base = new Simulation({ seed: 1 }).env('kube-apiserver-1');
  const env: Env = {
    name: base.name,
    clock,
    random: base.random,
    network: base.network,
    trace: base.trace,
    blocks: base.blocks,
    get disk() {
      return base.disk;
    },
  };
  const etcd = startStandaloneEtcd(env);
  const server = await createApiServer(env, {
    host: 'kube-apiserver-1:6443',
    etcd: etcd.client,
    tokens: [{ token, user: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] }],
  });
  const fetch = (path: string, init: RequestInit = {}) =>
    server.handle(
      new Request(`http://kube-apiserver:6443${path}`, {
        ...init,
        headers: { ...(init.headers as Record<string, string>), authorization: `Bearer ${token}` },
      }),
    );
  const files = new TextFiles();
  const config = createKubeconfig();
  const text = (data: string | Uint8Array) => (typeof data === 'string' ? data : new TextDecoder().decode(data));
  const io: KubectlFixture['io'] = (over = {}) => {
    const ran: Ran = { code: 0, out: '', err: '' };
    return {
      ran,
      io: {
        fetch,
        stdout: (data) => {
          ran.out += text(data);
        },
        stderr: (data) => {
          ran.err += text(data);
        },
        files: files.io,
        clock,
        config,
        ...over,
      },
    };
  };
  return {
    files,
    io,
    fetch,
    async ours(line, over) {
      const { io: terminal, ran } = io(over);
      ran.code = await runKubectl(shellSplit(line), terminal);
      return ran;
    },
    serve: () => serveHttp(fetch),
    async stop() {
      await server.stop();
      clock.close();
    },
  };
}

async function serveHttp(fetch: KubectlFixture['fetch']): Promise<{ url: string; close(): void }> {
  const server = http.createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const headers: Record<string, string> = {};
    for (const name of ['accept', 'content-type', 'user-agent', 'impersonate-user', 'impersonate-group']) {
      const value = request.headers[name];
      if (typeof value === 'string') headers[name] = value;
    }
    const body = Buffer.concat(chunks);
    const result = await fetch(request.url ?? '/', {
      method: request.method ?? 'GET',
      headers,
      ...(body.length > 0 ? { body } : {}),
    });
    response.writeHead(result.status, Object.fromEntries(result.headers));
    // A watch sends its headers before any event.
    response.flushHeaders();
    for await (const chunk of (result.body ?? []) as AsyncIterable<Uint8Array>) {
      if (!response.write(chunk) && response.destroyed) break;
    }
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address() as { port: number };
  return {
    url: `http://127.0.0.1:${address.port}`,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}

/** Runs the real kubectl against `url`. With `cwd`, it runs there, with its editor.mjs and a kubeconfig. */
export function runReal(binary: string, url: string, line: string, cwd?: string, stdin = ''): Promise<Ran> {
  const home = join(tmpdir(), 'drydock-kubectl-home');
  const env: NodeJS.ProcessEnv = {
    PATH: process.env['PATH'] ?? '',
    // On by default since 1.35.
    KUBECTL_KYAML: 'true',
    HOME: home,
    // garbage collection is a quarter of kubectl's startup time
    GOGC: '800',
    KUBECONFIG: '/dev/null',
    TZ: 'UTC',
    KUBE_EDITOR: 'node editor.mjs',
  };
  const cache = join(home, encodeURIComponent(url));
  const [command = '', ...rest] = shellSplit(line);
  const args = cwd ? [command, ...rest] : [command, '--server', url, '--cache-dir', cache, ...rest];
  if (cwd) {
    const context = { name: 'c', context: { cluster: 'c', user: '' } };
    const config = { clusters: [{ name: 'c', cluster: { server: url } }], contexts: [context], 'current-context': 'c' };
    env.KUBECONFIG = join(cwd, '.kubeconfig');
    env.KUBECACHEDIR = cache;
    writeFileSync(env.KUBECONFIG, JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...config }));
  }
  return new Promise((resolve) => {
    // Node's own stdin pipe is a socket, which cannot be opened as /dev/stdin.
    const [program, ...prefix] = stdin ? ['sh', '-c', 'cat | "$0" "$@"', binary] : [binary];
    execFile(program!, [...prefix, ...args], { env, cwd, timeout: 20_000 }, (error, out, err) => {
      resolve({ code: error ? (typeof error.code === 'number' ? error.code : 130) : 0, out, err });
    }).stdin?.end(stdin);
  });
}
