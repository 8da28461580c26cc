// The library's clients of the API server. Each is a user with a token, and has `fetch`, `kubectl` and a kubeconfig.

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ServedClient } from '../../../types/cluster.d.ts';
import type { UserInfo } from '../../apiserver/request/context.ts';
import { loadModule } from '../../env/load-module.ts';
import { kubeconfig } from '../headless/kubeconfig.ts';
import type { LocalKubectl } from '../headless/kubectl.ts';
import type { TimeMode } from './time-mode.ts';

export const notServed = "a cluster in virtual time has no socket: use its fetch, or leave out time: 'virtual'";

/** Undefined for a URL of another server. */
function pathOf(input: string, url: string | undefined): string | undefined {
  if (input.startsWith('/')) return input;
  return url !== undefined && input.startsWith(`${url}/`) ? input.slice(url.length) : undefined;
}

export class Clients {
  readonly #stopped: AbortSignal;
  /** By token. */
  readonly #users = new Map<string, UserInfo>();
  /** Has the kubeconfig files. Created with the first of them. */
  #directory: string | undefined;

  constructor(stopped: AbortSignal) {
    this.#stopped = stopped;
    stopped.addEventListener(
      'abort',
      () => this.#directory && rmSync(this.#directory, { recursive: true, force: true }),
    );
  }

  readonly authenticate = async (token: string): Promise<UserInfo | undefined> => this.#users.get(token);

  add(
    mode: TimeMode,
    user: string,
    groups: readonly string[],
  ): { client: ServedClient; kubectl(): Promise<LocalKubectl> } {
    const token = randomBytes(16).toString('hex');
    this.#users.set(token, { name: user, uid: '', groups: [...groups, 'system:authenticated'], extra: {} });
    const index = this.#users.size;

    const send = (path: string, init: RequestInit = {}) => {
      const headers = new Headers(init.headers);
      if (!headers.has('authorization')) headers.set('authorization', `Bearer ${token}`);
      if (!headers.has('content-type') && typeof init.body === 'string')
        headers.set('content-type', 'application/json');
      return mode.cluster.fetch(path, { ...init, method: init.method?.toUpperCase() ?? 'GET', headers });
    };
    let opened: Promise<LocalKubectl> | undefined;
    const kubectl = () => {
      opened ??= loadModule(() => import('../headless/kubectl.ts')).then(({ openKubectl }) =>
        openKubectl(mode.cluster, { fetch: send, clock: mode.kubectlClock, user }),
      );
      return opened;
    };
    let file: string | undefined;
    const kubeconfigFile = () => {
      this.#stopped.throwIfAborted();
      if (!mode.served) throw new Error(notServed);
      const { url: server, caBundle } = mode.served;
      file ??= this.#write(`kubeconfig-${index}`, kubeconfig({ server, caBundle, user, token }));
      return file;
    };

    const client: Omit<ServedClient, 'kubeconfig'> = {
      fetch: async (input, init) => {
        this.#stopped.throwIfAborted();
        const path = pathOf(String(input), mode.served?.url);
        if (path === undefined) throw new TypeError(`fetch takes a path, such as /api/v1/pods, not ${input}`);
        const response = await mode.during(() => send(path, init));
        // The cluster's own responses only imitate the class.
        return new Response(response.body, response);
      },
      kubectl: async (line, { stdin } = {}) => {
        this.#stopped.throwIfAborted();
        return mode.during(async (signal) => (await kubectl()).run(line, { stdin, signal }));
      },
    };
    // Not enumerable, so that printing or copying a client neither writes the file nor throws.
    return { client: Object.defineProperty(client, 'kubeconfig', { get: kubeconfigFile }) as ServedClient, kubectl };
  }

  #write(name: string, text: string): string {
    this.#directory ??= mkdtempSync(join(tmpdir(), 'drydock-cluster-'));
    const path = join(this.#directory, name);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  }
}
