// Keeps one mirror pod in the API for each static pod. Deleting a mirror pod has no effect on the containers.
// Upstream: pkg/kubelet/pod/mirror_client.go.

import type { Cancel } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Node, Pod } from '../../api/generated/types.ts';
import { ApiError } from '../../api/status.ts';
import type { Lister } from '../../client/cache/indexer.ts';
import { pods } from '../../client/resources.ts';
import { isAlreadyExists, isConflict, isNotFound } from '../../client/rest/errors.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import type { KubeletOptions } from '../config.ts';
import type { Kubelet } from '../kubelet.ts';
import type { NodeNetwork } from '../node/node-network.ts';
import { isMirrorPod, mirrorAnnotation, podKey } from '../pods/pod.ts';

export interface StaticPodsParts {
  env: Env;
  options: KubeletOptions;
  client: RestClient;
  kubelet: Kubelet;
  network: NodeNetwork;
  lister: Lister<Pod>;
  /** Undefined until the node is registered and its pods are listed. */
  node(): Node | undefined;
  /** Records an Event about the node. */
  warn(message: string): void;
  signal: AbortSignal;
}

const retryMs = 10_000;

export class MirrorPods {
  readonly #parts: StaticPodsParts;
  /** By "namespace/name". Undefined until the manifests have been read. */
  #staticPods: ReadonlyMap<string, Pod> | undefined;
  #working = false;
  #dirty = false;
  #retry: Cancel | undefined;

  constructor(parts: StaticPodsParts) {
    this.#parts = parts;
  }

  update(staticPods = this.#staticPods): void {
    this.#staticPods = staticPods;
    this.#dirty = true;
    if (staticPods && !this.#working) void this.#work(staticPods);
  }

  async #work(staticPods: ReadonlyMap<string, Pod>): Promise<void> {
    const { lister, kubelet, signal } = this.#parts;
    this.#working = true;
    while (this.#dirty && !signal.aborted) {
      this.#dirty = false;
      const node = this.#parts.node();
      if (!node) break;
      for (const mirror of lister.list().filter(isMirrorPod)) {
        const { annotations, deletionTimestamp } = mirror.metadata;
        const uid = staticPods.get(podKey(mirror))?.metadata.uid;
        if (uid && uid === annotations?.[mirrorAnnotation] && !deletionTimestamp)
          kubelet.statuses.setMirror(uid, mirror);
        else await this.#delete(mirror).catch((error) => this.#fail('deleting', mirror, error));
      }
      for (const pod of staticPods.values())
        if (!lister.get(pod.metadata.namespace ?? '', pod.metadata.name))
          await this.#create(pod, node).catch((error) => this.#fail('creating', pod, error));
    }
    this.#working = false;
  }

  async #create({ metadata: { uid = '', ...metadata }, spec }: Pod, node: Node): Promise<void> {
    const { client, kubelet, signal } = this.#parts;
    kubelet.statuses.setMirror(uid, undefined);
    const annotations = { ...metadata.annotations, [mirrorAnnotation]: uid };
    const ownerReferences = [
      { apiVersion: 'v1', kind: 'Node', name: node.metadata.name, uid: node.metadata.uid ?? '', controller: true },
    ];
    await client.create(pods, { metadata: { ...metadata, annotations, ownerReferences }, spec }, { signal });
  }

  async #delete({ metadata: { namespace, name, uid = '' } }: Pod): Promise<void> {
    const { client, signal } = this.#parts;
    try {
      await client.delete(pods, { namespace, name }, { gracePeriodSeconds: 0, preconditions: { uid } }, { signal });
    } catch (error) {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    }
  }

  #fail(action: string, pod: Pod, error: unknown): void {
    const { env, options, warn, signal } = this.#parts;
    if (signal.aborted) return;
    this.#retry?.();
    this.#retry = env.clock.after(retryMs, () => this.update());
    if (isAlreadyExists(error)) return;
    const message = `Failed ${action} a mirror pod`;
    options.log?.('E', 'mirror_client.go', message, { err: messageOf(error), pod: podKey(pod) });
    if (error instanceof ApiError && error.code < 500) warn(`${message} for ${podKey(pod)}: ${messageOf(error)}`);
  }
}
