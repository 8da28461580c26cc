// The library's clients of the API server. Each is a user with a token, and has `fetch`, `kubectl` and a kubeconfig.

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ServedClient } from '../../../../types/cluster.d.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { toFetchArguments } from '../../../base/lib/http/http-link.ts';
import type { UserInfo } from '../../../kubernetes/apiserver/request/context.ts';
import { kubeconfig } from '../headless/kubeconfig.ts';
import type { LocalKubectl } from '../headless/kubectl.ts';
import type { TimeMode } from './time-mode.ts';

export const notServed = "a cluster in virtual time has no socket: use its fetch, or leave out time: 'virtual'";

const serviceAccount = /^system:serviceaccount:(?<namespace>[^:]+):[^:]+$/;

/** Those that the user's real credentials would have. */
function impliedGroups(user: string): string[] {
  const namespace = serviceAccount.exec(user)?.groups?.['namespace'];
  const ofAccount = namespace ? ['system:serviceaccounts', `system:serviceaccounts:${namespace}`] : [];
  return [...ofAccount, 'system:authenticated'];
}

/** Throws for a URL of another server. */
function pathOf(input: string, url: string | undefined): string {
  if (input.startsWith('/')) return input;
  if (url !== undefined && input.startsWith(`${url}/`)) return input.slice(url.length);
  throw new TypeError(`fetch takes a path, such as /api/v1/pods, not ${input}`);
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

  /** Throws for a name that nobody here can have, because faults for it would never occur. */
  checkUser(user: string): void {
    const added = new Set([...this.#users.values()].map(({ name }) => name));
    if (!added.has(user) && !String(user).startsWith('system:'))
      throw new Error(
        `unknown user ${JSON.stringify(user)}: call addUser first, or use ${[...added].join(', ')} or a name that begins with system:`,
      );
  }

  add(
    mode: TimeMode,
    user: string,
    groups: readonly string[],
  ): { client: ServedClient; kubectl(): Promise<LocalKubectl> } {
    const token = randomBytes(16).toString('hex');
    this.#users.set(token, { name: user, uid: '', groups: [...groups, ...impliedGroups(user)], extra: {} });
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
        const request = input instanceof Request ? await toFetchArguments(input) : { url: String(input), init: {} };
        const path = pathOf(request.url, mode.served?.url);
        const response = await mode.during(async () => {
          await mode.latency?.();
          return send(path, { ...request.init, ...init });
        });
        // The cluster's own responses only imitate the class.
        return new Response(response.body, response);
      },
      kubectl: async (line, { stdin } = {}) => {
        this.#stopped.throwIfAborted();
        return mode.during(async (signal) =>
          (await kubectl()).run(typeof line === 'string' ? line : [...line], { stdin, signal }),
        );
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
