// The etcd of a simulated cluster: one member in memory, without Raft. Its data survives when its process is killed.

import type { KubernetesObject } from '../../client/index.ts';
import { Mirror } from '../../cluster/in-process/mirror.ts';
import type { Env } from '../../env/env.ts';
import { createDirectEtcdClient } from '../../etcd/client/direct.ts';
import type { EtcdClient } from '../../etcd/client/types.ts';
import { etcdError } from '../../etcd/errors.ts';
import { type StandaloneEtcd, startStandaloneEtcd } from '../../etcd/standalone.ts';

export interface StoredObject {
  key: string;
  value: string;
  /** `value`, parsed once for all the stores that start from it. */
  object: KubernetesObject;
}

export const isApiObject = ({ key }: { key: string }): boolean => key.startsWith('/registry/');

export class Store {
  readonly mirror = new Mirror();
  /** While false, the API server's calls fail. */
  isRunning = true;
  readonly #etcd: StandaloneEtcd;
  readonly #stopped = new AbortController();

  constructor(env: Env, contents: readonly StoredObject[]) {
    this.#etcd = startStandaloneEtcd(env);
    const { store } = this.#etcd.state;
    for (const { key, value, object } of contents) {
      store.write(() => store.put(key, value, '0'));
      if (isApiObject({ key })) this.mirror.add(key, object);
    }
    const { signal } = this.#stopped;
    const observer = createDirectEtcdClient({ member: () => this.#etcd, clock: env.clock, defer: (work) => work() });
    this.mirror.follow(observer, store.currentRevision + 1, signal).catch((error) => {
      if (!signal.aborted) throw error;
    });
  }

  connect({ clock }: Env): EtcdClient {
    const refuse = () => Promise.reject(etcdError('stopped'));
    const stopped = {
      backend: Object.assign(Object.create(this.#etcd.backend), { propose: refuse, readIndex: refuse }),
    };
    const member = () => (this.isRunning ? this.#etcd : stopped);
    return createDirectEtcdClient({ member, clock, defer: (work) => work() });
  }

  contents(): StoredObject[] {
    const { kvs } = this.#etcd.state.store.read('\0', '\0');
    return kvs.map(({ key, value }) => ({ key, value, object: JSON.parse(value) }));
  }

  stop(): void {
    this.#stopped.abort();
  }
}
