// State shared during one reconcile of a Deployment.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Env, Json } from '../../../base/env/env.ts';
import type { ControllerIntent } from '../../../base/env/intent.ts';
import type { PlannedWrite } from '../../../base/env/trace-payloads/access.ts';
import type { Deployment, DeploymentStatus, Pod, ReplicaSet } from '../../api/generated/types.ts';
import {
  deployments,
  type EventRecorder,
  type OwnWrites,
  type ReconcileContext,
  type RestClient,
  referenceTo,
} from '../../client/index.ts';
import { annotations } from './deployment-math.ts';

export class DeploymentSync {
  readonly env: Env;
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly context: ReconcileContext;
  readonly #writes: OwnWrites;
  /** The cached ReplicaSets, after adoption. Updated ones are replaced by the API server's response. */
  replicaSets: ReplicaSet[];
  /** Its pods, by the uid of their ReplicaSet. */
  readonly podsByReplicaSet: ReadonlyMap<string, Pod[]>;
  /** A copy that is safe to mutate. */
  deployment: Deployment;

  constructor(options: {
    env: Env;
    client: RestClient;
    recorder: EventRecorder;
    writes: OwnWrites;
    context: ReconcileContext;
    deployment: Deployment;
    replicaSets: ReplicaSet[];
    podsByReplicaSet: ReadonlyMap<string, Pod[]>;
  }) {
    this.env = options.env;
    this.client = options.client;
    this.recorder = options.recorder;
    this.#writes = options.writes;
    this.context = options.context;
    this.deployment = options.deployment;
    this.replicaSets = options.replicaSets;
    this.podsByReplicaSet = options.podsByReplicaSet;
  }

  /** The cluster time as a condition timestamp. */
  now(): string {
    return rfc3339(this.env.clock.now());
  }

  /** Records the next action in the trace, and waits if stepping is paused there. */
  plan(intent: ControllerIntent, saw: { [key: string]: Json }, write: Omit<PlannedWrite, 'kind'>): Promise<void> {
    return this.context.plan({
      subject: referenceTo(this.deployment),
      saw,
      intent,
      reads: ['ReplicaSet'],
      writes: [{ kind: 'ReplicaSet', ...write }],
    });
  }

  /** Writes the status, and with it the annotation that carries the revision. */
  async updateStatus(status: DeploymentStatus = this.deployment.status ?? {}): Promise<void> {
    const revision = this.deployment.metadata.annotations?.[annotations.revision];
    const { trace } = this.context;
    let updated = await this.client.updateStatus(deployments, { ...this.deployment, status }, { trace });
    if (revision !== undefined && updated.metadata.annotations?.[annotations.revision] !== revision) {
      const { uid, resourceVersion } = updated.metadata;
      const patch = { metadata: { uid, resourceVersion, annotations: { [annotations.revision]: revision } } };
      updated = await this.client.patch(deployments, updated.metadata, 'application/merge-patch+json', patch, {
        trace,
      });
    }
    this.#writes.note(updated);
    this.deployment = structuredClone(updated);
  }

  replace(replicaSet: ReplicaSet): void {
    const index = this.replicaSets.findIndex((each) => each.metadata.uid === replicaSet.metadata.uid);
    if (index >= 0) this.replicaSets[index] = replicaSet;
    else this.replicaSets.push(replicaSet);
  }
}
