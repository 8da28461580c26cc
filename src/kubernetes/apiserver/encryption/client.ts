// An etcd client that encrypts the values of transactions, and decrypts all that it reads.

import type { Env } from '../../../base/env/env.ts';
import type { Random } from '../../../base/env/random.ts';
import { isEncrypted, prefixRangeEnd } from '../../etcd/bytes.ts';
import { createEtcdClient } from '../../etcd/client/index.ts';
import { type EtcdClient, EtcdError, type KeyValue } from '../../etcd/client/types.ts';
import { grpc } from '../../etcd/errors.ts';
import type { StoredValue } from '../storage/decode.ts';
import { retryTransient } from '../storage/retry.ts';
import type { EncryptionSettings } from './rules.ts';
import { decrypt, encrypt } from './transformer.ts';

type EncryptingClient = EtcdClient & { reload(settings: EncryptionSettings): void };

export function encryptingClient(etcd: EtcdClient, initial: EncryptionSettings, random: Random): EncryptingClient {
  let settings = initial;
  let reloaded = new AbortController();

  function decryptResponse<T extends { kvs: KeyValue[] }>(response: T) {
    return { ...response, kvs: response.kvs.map((kv) => decrypt(settings, kv)) };
  }

  const overrides: Partial<EncryptingClient> = {
    range: async (request, signal) => decryptResponse(await etcd.range(request, signal)),
    async txn(request, signal) {
      const success = request.success.map((op) =>
        op.type === 'put' ? { ...op, value: encrypt(settings, op.key, op.value, random) } : op,
      );
      const response = await etcd.txn({ ...request, success }, signal);
      return { ...response, responses: response.responses.map(decryptResponse) };
    },
    async *watch(request, signal) {
      if (reloaded.signal.aborted) {
        reloaded = new AbortController();
        // As after a compaction, the watcher lists again, and so finds which values are now stale or unreadable.
        throw new EtcdError(grpc.outOfRange, 'the encryption configuration has changed');
      }
      const untilReload = AbortSignal.any([signal, reloaded.signal]);
      for await (const response of etcd.watch(request, untilReload)) {
        const events = response.events.map((event) => ({ ...event, kv: decrypt(settings, event.kv) }));
        yield { ...response, events };
      }
    },
    reload(next) {
      settings = next;
      reloaded.abort();
    },
  };
  // All other methods are inherited from the plain client.
  return Object.assign(Object.create(etcd), overrides);
}

/** Rewrites the values that only the retained keys can read, so that the rules can read them. */
export function rewriteUnreadable(env: Env, endpoints: string[], settings: EncryptionSettings, signal: AbortSignal) {
  const { clock, random, network } = env;
  const plainClient = createEtcdClient({ endpoints, fetch: network.fetch, clock, random });
  const etcd = encryptingClient(plainClient, settings, random);
  return retryTransient(clock, async () => {
    signal.throwIfAborted();
    const { kvs } = await etcd.range({ key: '/registry/', rangeEnd: prefixRangeEnd('/registry/') }, signal);
    for (const { key, value, modRevision, error } of kvs as StoredValue[]) {
      const wasReadWithRetainedKey = error && !isEncrypted(value);
      if (!wasReadWithRetainedKey) continue;
      const unchanged = { target: 'modRevision', key, result: 'equal', value: modRevision } as const;
      await etcd.txn({ compare: [unchanged], success: [{ type: 'put', key, value }] });
    }
  });
}
