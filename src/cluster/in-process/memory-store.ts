// A store in memory: one etcd member, without Raft or a disk. Its data survives when its process is killed.

import type { Env } from '../../base/env/env.ts';
import { createDirectEtcdClient } from '../../kubernetes/etcd/client/direct.ts';
import type { Backend } from '../../kubernetes/etcd/server/backend.ts';
import { type StandaloneEtcd, type StandaloneOptions, startStandaloneEtcd } from '../../kubernetes/etcd/standalone.ts';
import type { Store, StoreContext } from '../assembly/assemble.ts';
import type { ConnectEtcd, StartProcess } from '../processes/process.ts';
import { connectDirectly } from './direct-etcd.ts';
import type { Mirror } from './mirror.ts';

const atOnce = (work: () => void) => work();

export class MemoryStore implements Store<StartProcess> {
  readonly #quotaBytes: number | undefined;
  #cluster: StoreContext | undefined;
  #etcd: StandaloneEtcd | undefined;

  constructor({ quotaBytes }: Pick<StandaloneOptions, 'quotaBytes'> = {}) {
    this.#quotaBytes = quotaBytes;
  }

  readonly member: StartProcess = async (env) => {
    const server = env.network.serve(`${env.name}:2379`, this.#started(env).handler);
    return { stop: async () => server.close() };
  };

  open(cluster: StoreContext): ConnectEtcd {
    this.#cluster = cluster;
    const backends = () => (this.#etcd ? [this.#etcd.backend] : []);
    const connect = connectDirectly(cluster, { member: () => this.#etcd!, backends, defer: atOnce });
    return (env, openNetworkClient) => {
      this.#started(env);
      return connect(env, openNetworkClient);
    };
  }

  /** Every key and its value. */
  entries(): { key: string; value: string }[] {
    return this.#started().state.store.read('\0', '\0').kvs;
  }

  /** Passes every later revision to `mirror`, whatever the faults. */
  feed(mirror: Mirror, signal: AbortSignal): void {
    const etcd = this.#started();
    // A fault ends the watches in the backend's own `streams`.
    const backend: Backend = Object.create(etcd.backend, { streams: { value: new Set() } });
    const observer = createDirectEtcdClient({ member: () => ({ backend }), clock: backend.clock, defer: atOnce });
    mirror.follow(observer, etcd.state.store.currentRevision + 1, signal).catch((error) => {
      if (!signal.aborted) throw error;
    });
  }

  /** Starts at its first use, on timers that outlive that user. */
  #started(user?: Pick<Env, 'random'>): StandaloneEtcd {
    if (this.#etcd) return this.#etcd;
    const { host, faults, entries = [] } = this.#cluster!;
    this.#etcd = startStandaloneEtcd(
      { clock: host.timers, random: (user ?? host).random },
      { quotaBytes: this.#quotaBytes, isDiskFull: () => faults.troubles?.get('etcd-1')?.diskFull === true },
    );
    const { store } = this.#etcd.state;
    for (const { key, value } of entries) store.write(() => store.put(key, value, '0'));
    return this.#etcd;
  }
}
