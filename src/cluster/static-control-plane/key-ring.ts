// The encryption keys that a node's API server has been given, stored outside the node's file system. A real cluster has
// no such copy. It keeps past revisions readable after a rotation, and lets a restore or a fork decrypt the data.
//
// Invariant: a key is stored here before it encrypts anything.

import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import {
  type EncryptionSettings,
  type Key,
  keyRingBlob,
  type Rule,
  reloadHost,
} from '../../kubernetes/apiserver/encryption/rules.ts';
import { type ClusterConfig, controlPlaneNodes, processesOn } from '../config/config.ts';

interface Stored {
  keys: Key[];
  /** The settings that an earlier release had accepted and ignored, or null. Missing until the API server first starts. */
  ignoredEncryption?: string | null;
  ignoredAudit?: string | null;
  /** Requests that the objects which the configured keys cannot decrypt are rewritten after the next boot. */
  recover?: boolean;
}

export class KeyRing {
  readonly #env: Env;
  readonly #config: ClusterConfig;
  #stored: Stored | undefined;
  /** Whether a recovery was requested before this boot. A newer one waits, since other nodes may still encrypt. */
  #recovers = false;

  constructor(env: Env, config: ClusterConfig) {
    this.#env = env;
    this.#config = config;
  }

  async open(): Promise<void> {
    const bytes = await this.#env.disk.get(keyRingBlob);
    if (bytes) this.#stored = JSON.parse(new TextDecoder().decode(bytes));
    else if (this.#config.kubeadm?.bare) this.#stored = { keys: [], ignoredEncryption: null, ignoredAudit: null };
    this.#recovers = this.#stored?.recover === true;
  }

  async #update(changes: Partial<Stored>): Promise<void> {
    const next = { keys: [], ...this.#stored, ...changes };
    if (JSON.stringify(next) === JSON.stringify(this.#stored)) return;
    await this.#env.disk.put(keyRingBlob, toBytes(JSON.stringify(next)));
    this.#stored = next;
  }

  /**
   * Whether the configuration file `text` is unchanged since a release that ignored it. Such a file stays ignored,
   * because it may be invalid, or may have no provider for the unencrypted data.
   */
  async ignores(feature: 'Encryption' | 'Audit', text: string | undefined): Promise<boolean> {
    const field = `ignored${feature}` as const;
    const previous = this.#stored?.[field];
    const isFirstStart = previous === undefined;
    const isUnchanged = previous === text;
    const isFromEarlierRelease = isFirstStart || isUnchanged;
    const ignored = isFromEarlierRelease ? (text ?? null) : null;
    // A full disk must not stop an API server that needs no new key.
    await this.#update({ [field]: ignored }).catch(() => {});
    return ignored !== null;
  }

  requestRecovery(): Promise<void> {
    this.#recovers = false;
    return this.#update({ recover: true });
  }

  /** Retains the keys of `rules`, and carries out a requested recovery. Undefined if the server needs no ciphers. */
  async settingsFor(rules: Rule[], signal: AbortSignal): Promise<EncryptionSettings | undefined> {
    const storedKeys = this.#stored?.keys ?? [];
    const configuredKeys = rules.flatMap(({ keys }) => keys).filter((key) => key !== 'identity');
    const distinct = new Map<string, Key>();
    for (const key of [...storedKeys, ...configuredKeys]) distinct.set(JSON.stringify(key), key);
    const retained = [...distinct.values()];

    const needsCiphers = retained.length > 0 || rules.length > 0;
    const settings = needsCiphers ? { rules, retained } : undefined;
    if (settings) await this.#update({ keys: retained });
    if (this.#recovers) {
      await this.recover(rules, signal);
      await this.#update({ recover: false });
    }
    this.#recovers = false;
    return settings;
  }

  /** Rewrites the objects that only the retained keys can decrypt, so that they are readable under `rules`. */
  async recover(rules: Rule[], signal: AbortSignal): Promise<void> {
    const retained = this.#stored?.keys ?? [];
    if (retained.length === 0) return;
    const { rewriteUnreadable } = await loadModule(() => import('../../kubernetes/apiserver/encryption/client.ts'));
    const endpoints = controlPlaneNodes(this.#config).map((_, i) => `http://etcd-${i + 1}:2379`);
    await rewriteUnreadable(this.#env, endpoints, { rules, retained }, signal);
  }

  /** Gives new rules to the running API server. */
  async reload(rules: Rule[], signal: AbortSignal): Promise<void> {
    const process = processesOn(this.#config, this.#env.name).find((name) => name.startsWith('kube-apiserver'));
    const body = JSON.stringify(await this.settingsFor(rules, signal));
    await this.#env.network.fetch(`http://${reloadHost(process!)}`, { method: 'PUT', body, signal });
  }
}
