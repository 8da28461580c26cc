// Runs the pods whose manifests are in staticPodPath, with or without an API server. Upstream:
// pkg/kubelet/config/file.go.
// Invariant: a pod starts only after its predecessor of the same name has been removed from the runtime.

import { type Cancel, rfc3339 } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod } from '../../api/generated/types.ts';
import { defaultStaticPodPath } from '../config.ts';
import { podKey } from '../pods/pod.ts';
import { isStaticRuntimePod } from '../pods/runtime-pod.ts';
import { MirrorPods, type StaticPodsParts } from './mirror-pods.ts';

const terminationPollMs = 250;

export class StaticPods {
  readonly mirrors: MirrorPods;
  readonly #parts: StaticPodsParts;
  /** The valid manifests, and the pods that were given to the kubelet, by "namespace/name". */
  #desired = new Map<string, Pod>();
  readonly #running = new Map<string, Pod>();
  /** "namespace/name" by UID. */
  readonly #terminating = new Map<string, string>();
  #poll: Cancel | undefined;

  constructor(parts: StaticPodsParts) {
    this.#parts = parts;
    this.mirrors = new MirrorPods(parts);
  }

  /** The runtime's pods must have been listed. */
  start(): void {
    const { options, signal } = this.#parts;
    const { os, staticPodPath: path = defaultStaticPodPath, log } = options;
    if (!path || !os.watchFiles) {
      this.#sync();
      return;
    }
    log?.('I', 'kubelet.go', 'Adding static pod path', { path });
    const reads = new Serial();
    const fail = (error: unknown) =>
      log?.('E', 'file.go', 'Unable to read config path', { err: messageOf(error), path });
    os.watchFiles(path, signal, (files) => void reads.run(() => this.#read(path, files)).catch(fail)).catch(fail);
  }

  get(namespace: string, name: string): Pod | undefined {
    const pod = this.#running.get(`${namespace}/${name}`);
    return pod && { ...pod, status: this.#parts.kubelet.statuses.get(pod.metadata.uid ?? '') ?? {} };
  }

  async #read(directory: string, files: ReadonlyMap<string, Uint8Array>): Promise<void> {
    const { env, options, network, warn } = this.#parts;
    const desired = new Map<string, Pod>();
    for (const [name, content] of [...files].sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (name.startsWith('.')) continue;
      const { parseManifest } = await loadModule(() => import('./manifest.ts'));
      const path = `${directory}/${name}`;
      try {
        const pod = parseManifest(path, content, options.nodeName);
        if (desired.has(podKey(pod))) throw new Error(`duplicate pod name "${podKey(pod)}"`);
        Object.assign(pod.metadata.annotations ?? {}, { 'kubernetes.io/config.seen': rfc3339(env.clock.now()) });
        desired.set(podKey(pod), pod);
      } catch (error) {
        const err = messageOf(error);
        options.log?.('E', 'file.go', 'Could not process manifest file', { err, path });
        warn(err.startsWith(path) ? err : `${path}: ${err}`);
      }
    }
    if (desired.size > 0) await network.configureHost();
    this.#desired = desired;
    this.#sync();
  }

  #sync({ changed = true } = {}): void {
    const { env, kubelet, signal } = this.#parts;
    this.#poll?.();
    if (signal.aborted) return;
    this.#stopObsolete();
    const blocked = new Set(this.#terminating.values());
    for (const [key, pod] of this.#desired) {
      if (this.#running.has(key) || blocked.has(key)) continue;
      this.#running.set(key, pod);
      kubelet.onPodAdded(pod);
      changed = true;
    }
    if (changed) this.mirrors.update(this.#running);
    if (blocked.size > 0) this.#poll = env.clock.after(terminationPollMs, () => this.#sync({ changed: false }));
  }

  #stopObsolete(): void {
    const { workers, cache, statuses } = this.#parts.kubelet;
    for (const [key, pod] of this.#running) {
      const { uid = '' } = pod.metadata;
      if (this.#desired.get(key)?.metadata.uid === uid) continue;
      this.#running.delete(key);
      this.#terminating.set(uid, key);
      statuses.setMirror(uid, undefined);
      workers.remove(pod);
    }
    // Manifests may have changed while no kubelet was running.
    for (const { uid, namespace, name } of cache.all().filter(isStaticRuntimePod)) {
      const key = `${namespace}/${name}`;
      if (this.#desired.get(key)?.metadata.uid !== uid) this.#terminating.set(uid, key);
    }
    for (const uid of this.#terminating.keys()) {
      if (workers.has(uid)) continue;
      statuses.forget(uid);
      if (cache.get(uid)) workers.killOrphan(uid);
      else this.#terminating.delete(uid);
    }
  }
}
