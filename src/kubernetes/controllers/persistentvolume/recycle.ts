// The deprecated Recycle reclaim policy: a pod scrubs the volume, which then becomes Available again. Upstream:
// pv_controller.go recycleVolumeOperation and pkg/volume/util/recyclerclient. Only hostPath and nfs volumes can be
// recycled.

import type { PersistentVolume, Pod } from '../../api/generated/types.ts';
import { type Draft, ignoreAlreadyExists, ignoreNotFound, pods, type ReconcileResult } from '../../client/index.ts';
import { unbind } from './bind.ts';
import type { BinderParts, BinderStore } from './store.ts';

const namespace = 'default';
const requeue: ReconcileResult = { requeueAfterMs: 2000 };

export async function recycle(
  parts: BinderParts,
  store: BinderStore,
  volume: PersistentVolume,
): Promise<ReconcileResult> {
  const { metadata, spec, status } = volume;
  if (!spec.hostPath && !spec.nfs) {
    if (status?.phase === 'Failed') return {};
    const message = 'No recycler plugin found for the volume!';
    await store.setVolumePhase(volume, 'Failed', message);
    store.event(volume, 'Warning', 'VolumeFailedRecycle', message);
    return {};
  }
  const { client } = parts;
  const name = `recycler-for-${metadata.name}`;
  const pod = await client.get(pods, { namespace, name }).catch(ignoreNotFound);
  if (!pod) {
    if (status?.phase === 'Failed') return {};
    await client.create(pods, recycler(name, volume)).catch(ignoreAlreadyExists);
    store.event(volume, 'Normal', 'RecyclerPod', `Recycler pod: Successfully created ${namespace}/${name}`);
    return requeue;
  }
  const phase = pod.status?.phase;
  if (phase !== 'Succeeded' && phase !== 'Failed') return requeue;
  if (phase === 'Succeeded') {
    store.event(volume, 'Normal', 'VolumeRecycled', 'Volume recycled');
    await unbind(store, volume);
  } else {
    const message = `Recycle failed: ${pod.status?.message ?? 'pod failed, pod.Status.Message unknown.'}`;
    await store.setVolumePhase(volume, 'Failed', message);
    store.event(volume, 'Warning', 'VolumeFailedRecycle', message);
  }
  await client.delete(pods, { namespace, name }, { preconditions: { uid: pod.metadata.uid } });
  return {};
}

function recycler(name: string, { spec }: PersistentVolume): Draft<Pod> {
  const { hostPath, nfs } = spec;
  const required = spec.nodeAffinity?.required;
  return {
    metadata: { name, namespace },
    spec: {
      restartPolicy: 'Never',
      activeDeadlineSeconds: 60,
      volumes: [{ name: 'vol', ...(hostPath ? { hostPath } : { nfs }) }],
      containers: [
        {
          name: 'pv-recycler',
          image: 'busybox:1.37',
          command: ['/bin/sh', '-c', 'find /scrub -mindepth 1 -delete && test -z "$(ls -A /scrub)"'],
          volumeMounts: [{ name: 'vol', mountPath: '/scrub' }],
        },
      ],
      ...(required && { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } }),
    },
  };
}
