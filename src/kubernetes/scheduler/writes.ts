// The plugins' API writes: bindings, volumes and evictions. They carry the trace span of their scheduling attempt.

import { type Clock, rfc3339 } from '../../base/env/clock.ts';
import type { TraceContext } from '../../base/env/trace.ts';
import type { Pod } from '../api/generated/types.ts';
import {
  ignoreNotFound,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type RestClient,
  type SeriesRecorder,
} from '../client/index.ts';
import type { PreemptionOptions } from './plugins/defaultpreemption/index.ts';
import { type ClaimWrites, claimWrites } from './plugins/dynamicresources/writes.ts';
import type { VolumeWrites } from './plugins/volumebinding/index.ts';

export interface ProfileWrites extends VolumeWrites, ClaimWrites, Pick<PreemptionOptions, 'evict' | 'withdraw'> {
  bind: (pod: Pod, nodeName: string) => Promise<void>;
}

export interface WritesOptions {
  client: RestClient;
  clock: Clock;
  recorder: SeriesRecorder;
  schedulerName: string;
  /** The spans of attempts in progress, by pod UID. */
  spans: ReadonlyMap<string, TraceContext>;
}

const patchType = 'application/strategic-merge-patch+json';

export function profileWrites({ client, clock, recorder, schedulerName, spans }: WritesOptions): ProfileWrites {
  const traceOf = (pod: Pod) => spans.get(pod.metadata.uid ?? '');
  return {
    ...claimWrites({ client, clock, recorder, traceOf }),
    async bind(pod, nodeName) {
      const { namespace, name, uid } = pod.metadata;
      const body = {
        apiVersion: 'v1',
        kind: 'Binding',
        metadata: { name, namespace, uid },
        target: { kind: 'Node', name: nodeName },
      };
      await client.request('POST', client.path(pods, namespace, name, 'binding'), { body, trace: traceOf(pod) });
    },
    updateVolume: (volume, pod) => client.update(persistentVolumes, volume, { trace: traceOf(pod) }),
    updateClaim: (claim, pod) => client.update(persistentVolumeClaims, claim, { trace: traceOf(pod) }),
    async evict(victim, preemptor, nodeName) {
      const trace = traceOf(preemptor);
      const condition = {
        type: 'DisruptionTarget',
        status: 'True',
        observedGeneration: victim.metadata.generation,
        reason: 'PreemptionByScheduler',
        message: `${schedulerName}: preempting to accommodate a higher priority pod`,
        lastTransitionTime: rfc3339(clock.now()),
      };
      const order = [...(victim.status?.conditions ?? []), condition].map(({ type }) => ({ type }));
      const patch = { status: { '$setElementOrder/conditions': order, conditions: [condition] } };
      await ignoringNotFound(async () => {
        await client.patch(pods, victim.metadata, patchType, patch, { subresource: 'status', trace });
        await client.delete(pods, victim.metadata, {}, { trace });
      });
      const message = `Preempted by pod ${preemptor.metadata.uid} on node ${nodeName}`;
      recorder.event(victim, 'Normal', 'Preempted', 'Preempting', message, { related: preemptor, trace });
    },
    withdraw: (pod) =>
      ignoringNotFound(() =>
        client.patch(pods, pod.metadata, patchType, { status: { nominatedNodeName: null } }, { subresource: 'status' }),
      ),
  };
}

async function ignoringNotFound(write: () => Promise<unknown>): Promise<void> {
  await write().catch(ignoreNotFound);
}
