// One reconcile of a StatefulSet: decides which pod to create, delete or wait for. Upstream:
// pkg/controller/statefulset/stateful_set_control.go updateStatefulSet.
// Invariants (OrderedReady): a pod is created only when all its predecessors are available; scale-down removes the
// highest ordinal first, and only while the others are available; scaling precedes updating. With Parallel, scaling
// does not wait. An update deletes pods from the highest ordinal down to the partition.

import type { PlannedWrite } from '../../../base/env/trace-payloads/access.ts';
import type { Instant } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod, StatefulSet } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import { portabilityReason } from '../../api/portability.ts';
import { scaledValue } from '../../api/util/int-or-string.ts';
import {
  hasStatusCause,
  isAlreadyExists,
  isNotFound,
  pods as podResource,
  type ReconcileContext,
  referenceTo,
} from '../../client/index.ts';
import type { CurrentPods } from '../shared/current-pods.ts';
import { slowStartBatch } from '../shared/pod-control.ts';
import { isPodAvailable } from '../shared/pods.ts';
import { applyRetentionPolicy, type ClaimControl, createMissingClaims, hasStaleClaim } from './claims.ts';
import {
  identityMatches,
  inRange,
  ordinalOf,
  podIndexLabel,
  podName,
  podNameLabel,
  startOrdinal,
  storageMatches,
  wantedReplicas,
} from './identity.ts';
import type { Revisions } from './revisions.ts';
import { newStatefulPod, revisionFor, revisionOf, withClaims } from './stateful-pod.ts';

type Control = ClaimControl & { currentPods: CurrentPods };

interface Member {
  ordinal: number;
  /** Undefined if the pod needs to be created. */
  pod?: Pod;
}

export class StatefulSetSync {
  readonly #set: StatefulSet;
  readonly #revisions: Revisions;
  readonly #control: Control;
  readonly #context: ReconcileContext;
  readonly #now: Instant;
  readonly #replicas: Member[];
  /** Pods outside the desired ordinal range, highest first. */
  readonly #condemned: Required<Member>[];
  readonly #ordered: boolean;

  constructor(
    set: StatefulSet,
    pods: readonly Pod[],
    revisions: Revisions,
    control: Control,
    context: ReconcileContext,
    now: Instant,
  ) {
    this.#set = set;
    this.#revisions = revisions;
    this.#control = control;
    this.#context = context;
    this.#now = now;
    this.#ordered = set.spec.podManagementPolicy !== 'Parallel';
    const byOrdinal = new Map(pods.map((pod) => [ordinalOf(set, pod)!, pod]));
    this.#replicas = Array.from({ length: wantedReplicas(set) }, (_, i) => {
      const ordinal = startOrdinal(set) + i;
      return { ordinal, pod: byOrdinal.get(ordinal) };
    });
    this.#condemned = [...byOrdinal]
      .filter(([ordinal]) => !inRange(set, ordinal))
      .map(([ordinal, pod]) => ({ ordinal, pod }))
      .sort((a, b) => b.ordinal - a.ordinal);
  }

  async run(): Promise<void> {
    if (!(await this.#forAll(this.#replicas, (member) => this.#ensureReplica(member)))) return;
    for (const { pod, ordinal } of this.#condemned) await applyRetentionPolicy(this.#control, this.#set, pod, ordinal);
    if (!(await this.#forAll(this.#condemned, (member) => this.#removeCondemned(member)))) return;
    if (this.#set.spec.updateStrategy?.type === 'OnDelete') return;
    const maxUnavailable = this.#set.spec.updateStrategy?.rollingUpdate?.maxUnavailable;
    if (maxUnavailable === undefined) await this.#updateOne();
    else {
      const roundUp = true;
      await this.#updateSome(Math.max(1, scaledValue(maxUnavailable, this.#replicas.length, roundUp)));
    }
  }

  /** Runs `step` in order until one returns false, or on all members if Parallel. Returns whether to continue. */
  async #forAll<M extends Member>(members: readonly M[], step: (member: M) => Promise<boolean>): Promise<boolean> {
    if (this.#ordered) {
      for (const member of members) if (!(await step(member))) return false;
      return true;
    }
    const { error } = await slowStartBatch(members.length, async (index) => {
      await step(members[index]!);
    });
    if (error !== undefined) throw error;
    return true;
  }

  #isAvailable({ pod }: Member): boolean {
    return (
      pod !== undefined &&
      !pod.metadata.deletionTimestamp &&
      isPodAvailable(pod, this.#set.spec.minReadySeconds ?? 0, this.#now)
    );
  }

  /** Ensures that a desired pod exists with the right identity. Returns whether later ordinals may proceed. */
  async #ensureReplica(member: Member): Promise<boolean> {
    const { ordinal, pod } = member;
    if (!pod) {
      if (!hasStaleClaim(this.#control, this.#set, ordinal)) await this.#create(ordinal);
      return false;
    }
    if (isPodTerminal(pod)) {
      // A finished pod is deleted and recreated, regardless of its exit code.
      if (!pod.metadata.deletionTimestamp) await this.#delete(pod, 'ended');
      return false;
    }
    if (pod.status?.phase === 'Pending') await createMissingClaims(this.#control, this.#set, ordinal);
    if (this.#ordered && !this.#isAvailable(member)) return false;
    await this.#repairIdentity(pod, ordinal);
    await applyRetentionPolicy(this.#control, this.#set, pod, ordinal);
    return true;
  }

  async #removeCondemned(member: Required<Member>): Promise<boolean> {
    const { pod } = member;
    if (pod.metadata.deletionTimestamp) return !this.#ordered;
    // An unavailable pod may be deleted if it is the first unavailable one, as there is nothing else to wait for.
    const firstUnavailable = [...this.#replicas, ...this.#condemned.toReversed()].find(
      (each) => !this.#isAvailable(each),
    );
    if (this.#ordered && !this.#isAvailable(member) && member !== firstUnavailable) return false;
    await this.#delete(pod, 'surplus');
    return false;
  }

  /** Deletes the outdated pod with the highest ordinal, once all pods above it are available. */
  async #updateOne(): Promise<void> {
    for (const member of this.#updatable()) {
      if (this.#isOutdated(member)) return this.#delete(member.pod!, 'outdated');
      if (!this.#isAvailable(member)) return;
    }
  }

  /** Updates up to maxUnavailable pods. Unavailable old pods do not block this, since the update may fix them. */
  async #updateSome(maxUnavailable: number): Promise<void> {
    const missing = this.#replicas.filter((member) => !this.#isAvailable(member) && !this.#isOutdated(member)).length;
    const victims = this.#updatable().filter((member) => this.#isOutdated(member));
    const batch = victims.slice(0, Math.max(0, maxUnavailable - missing));
    if (batch.length > 1)
      this.#control.recorder.event(
        this.#set,
        'Warning',
        portabilityReason,
        'maxUnavailable updates several pods at once. A real v1.36 cluster ignores the field and updates one pod at a time. Enable its MaxUnavailableStatefulSet feature gate, or remove the field.',
      );
    for (const { pod } of batch) await this.#delete(pod!, 'outdated');
  }

  /** The replicas that a rolling update may replace: from the highest ordinal down to the partition. */
  #updatable(): Member[] {
    return this.#replicas.slice(this.#set.spec.updateStrategy?.rollingUpdate?.partition ?? 0).reverse();
  }

  #isOutdated({ pod }: Member): boolean {
    return (
      pod !== undefined && !pod.metadata.deletionTimestamp && revisionOf(pod) !== this.#revisions.update.metadata.name
    );
  }

  async #create(ordinal: number): Promise<void> {
    const { client, recorder, trace } = this.#control;
    const set = this.#set;
    const name = podName(set, ordinal);
    const { current } = this.#revisions;
    const atCurrentRevision = this.#replicas.filter(
      ({ pod }) => pod && !pod.metadata.deletionTimestamp && revisionOf(pod) === current.metadata.name,
    );
    await this.#plan('create', name, { inTurn: this.#ordered && ordinal > startOrdinal(set) });
    try {
      await createMissingClaims(this.#control, set, ordinal);
      const revision = revisionFor(set, this.#revisions, ordinal, atCurrentRevision.length);
      await this.#control.currentPods.after(
        set,
        client.create(podResource, newStatefulPod(set, revision, ordinal), { trace }),
      );
      this.#recordSuccess('create', name);
    } catch (error) {
      if (isAlreadyExists(error)) throw error;
      if (hasStatusCause(error, 'NamespaceTerminating')) return;
      const message = `create Pod ${name} in StatefulSet ${set.metadata.name} failed error: ${messageOf(error)}`;
      recorder.event(set, 'Warning', 'FailedCreate', message, { trace });
      throw error;
    }
  }

  async #delete(pod: Pod, why: 'ended' | 'surplus' | 'outdated'): Promise<void> {
    const { client, recorder, trace } = this.#control;
    const { name, uid } = pod.metadata;
    await this.#plan('delete', name, { pod: why });
    try {
      await this.#control.currentPods.after(
        this.#set,
        client.delete(podResource, pod.metadata, { preconditions: { uid } }, { trace }),
      );
      this.#recordSuccess('delete', name);
    } catch (error) {
      if (isNotFound(error)) return;
      const message = `delete Pod ${name} in StatefulSet ${this.#set.metadata.name} failed error: ${messageOf(error)}`;
      recorder.event(this.#set, 'Warning', 'FailedDelete', message, { trace });
      throw error;
    }
  }

  /** Restores the identity of a pod that was adopted or relabelled. */
  async #repairIdentity(pod: Pod, ordinal: number): Promise<void> {
    const { client, recorder, trace } = this.#control;
    const { name } = pod.metadata;
    const hasRightVolumes = storageMatches(this.#set, pod, ordinal);
    if (hasRightVolumes && identityMatches(pod, ordinal)) return;
    await this.#plan('update', name);
    const labels = { ...pod.metadata.labels, [podNameLabel]: name, [podIndexLabel]: String(ordinal) };
    const spec = hasRightVolumes ? pod.spec : withClaims(this.#set, pod.spec, ordinal);
    try {
      if (!hasRightVolumes) await createMissingClaims(this.#control, this.#set, ordinal);
      await client.update(podResource, { ...pod, metadata: { ...pod.metadata, labels }, spec }, { trace });
      this.#recordSuccess('update', name);
    } catch (error) {
      const message = `update Pod ${name} in StatefulSet ${this.#set.metadata.name} failed error: ${messageOf(error)}`;
      recorder.event(this.#set, 'Warning', 'FailedUpdate', message, { trace });
      throw error;
    }
  }

  #recordSuccess(verb: 'create' | 'delete' | 'update', pod: string): void {
    const { recorder, trace } = this.#control;
    const reason = `Successful${verb[0]!.toUpperCase()}${verb.slice(1)}`;
    const message = `${verb} Pod ${pod} in StatefulSet ${this.#set.metadata.name} successful`;
    recorder.event(this.#set, 'Normal', reason, message, { trace });
  }

  #plan(verb: PlannedWrite['verb'], name: string, more: Record<string, string | boolean> = {}): Promise<void> {
    const available = this.#replicas.filter((member) => this.#isAvailable(member)).length;
    const saw = { available, wanted: this.#replicas.length, ...more };
    return this.#context.plan({
      subject: referenceTo(this.#set),
      saw,
      intent: { type: verb, kind: 'Pod', name },
      reads: ['Pod'],
      writes: [{ verb, kind: 'Pod', name }],
    });
  }
}
