import type { PersistentVolumeClaim, Pod, Service, StatefulSet } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, labelled, type Verdict } from '../../src/lessons/check.ts';
import { criterion, must, same, sameQuantity } from '../_helpers/criteria.ts';
import { count, eventsOf, podNamed, podsOf } from '../_helpers/queries.ts';

const statefulSet = (look: Look) => look.get<StatefulSet>('/apis/apps/v1/namespaces/default/statefulsets/kv');
const noStatefulSet = 'There is no StatefulSet named kv. Apply statefulset-kv.yaml.';
const podNames = ['kv-0', 'kv-1', 'kv-2'];
const serviceDnsName = /^kv(\.|$)/;
const thirdPodDnsName = /^kv-2\.kv(\.default(\.svc(\.cluster\.local\.?)?)?)?$/;
const newImage = 'busybox:1.37';
const isUpdated = (pod: Pod | undefined) => pod?.spec.containers[0]?.image === newImage;

async function allReady(look: Look): Promise<Verdict> {
  const set = await statefulSet(look);
  if (!set) return noStatefulSet;
  const replicas = set.spec?.replicas ?? 1;
  if (replicas < 3) return `The StatefulSet kv has ${count(replicas, 'replica')}. Scale it to 3.`;
  const ready = (await podsOf(look, 'kv')).filter(isReady).map(({ metadata }) => metadata.name);
  const waiting = podNames.filter((name) => !ready.includes(name));
  return waiting.length === 0 || `Not ready yet: ${waiting.join(', ')}.`;
}

export const checks: Record<string, Check> = {
  seated: allReady,

  'same-drawer': async (look) => {
    if (!isReady(await podNamed(look, 'kv-1'))) return 'kv-1 is not ready.';
    const creations = (await eventsOf(look, await statefulSet(look)))
      .filter(({ message }) => message?.startsWith('create Pod kv-1 '))
      .reduce((sum, event) => sum + (event.count ?? 1), 0);
    return creations >= 2 || 'This is still the original kv-1. Delete it.';
  },

  'drawers-left': async (look) => {
    const set = await statefulSet(look);
    if (!set) return noStatefulSet;
    if (set.spec?.replicas !== 1) return `The StatefulSet kv has ${set.spec?.replicas} replicas. Scale it to 1.`;
    const pods = await podsOf(look, 'kv');
    if (pods.length > 1) return `${pods.length} pods remain. They are terminated one at a time.`;
    const pvcs = await labelled<PersistentVolumeClaim>(look, '/api/v1/namespaces/default/persistentvolumeclaims', {
      app: 'kv',
    });
    return pvcs.length >= 3 || `Found ${pvcs.length} of the 3 PVCs. Scale up to recreate the others, then down again.`;
  },

  third: async (look) => {
    const name = (look.answer ?? '').toLowerCase();
    if (serviceDnsName.test(name))
      return "The Service's name resolves to all ready replicas. Put the pod's name before it.";
    if (!thirdPodDnsName.test(name))
      return `${name} is not a DNS name of kv-2. Start with the pod's name, then the Service's name.`;
    const ready = await allReady(look);
    return ready === true || `The name is correct. ${ready}`;
  },

  'one-tries': async (look) => {
    const set = await statefulSet(look);
    if (!set) return noStatefulSet;
    const image = set.spec?.template.spec?.containers[0]?.image;
    if (image !== newImage) return `The pod template has the image ${image}.`;
    const [first, second, canary] = await Promise.all(podNames.map((name) => podNamed(look, name)));
    const updated = [first, second].find(isUpdated);
    if (updated)
      return `${updated.metadata.name} was updated too. Roll all pods back to busybox:1.36, and limit the update before you start it.`;
    const strategy = set.spec?.updateStrategy;
    if (strategy?.type !== 'OnDelete' && (strategy?.rollingUpdate?.partition ?? 0) < 2)
      return 'With this update strategy, the controller will also update kv-1.';
    return (isUpdated(canary) && isReady(canary)) || `kv-2 is not running ${newImage} yet.`;
  },

  'own-statefulset': criterion(async (look) => {
    const set = await look.get<StatefulSet>('/apis/apps/v1/namespaces/default/statefulsets/leaderboard');
    must(set?.spec, 'There is no StatefulSet named leaderboard yet.');
    const { replicas, serviceName, template, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy } = set.spec;
    same('The number of replicas', replicas, 2);
    const redis = template.spec?.containers.find(({ image }) => image?.includes('redis'));
    must(redis, 'No container has the image redis.');
    const mount = redis.volumeMounts?.find(({ mountPath }) => /^\/data\/?$/.test(mountPath));
    must(mount, `The container ${redis.name} mounts nothing at /data.`);
    const claim = volumeClaimTemplates?.find(({ metadata }) => metadata?.name === mount.name);
    must(claim, `No volume claim template is named ${mount.name}, so the replicas do not get a PVC each.`);
    sameQuantity('The size of each volume', claim.spec?.resources?.requests?.['storage'], '10Mi');

    same('serviceName', serviceName, 'leaderboard');
    const service = await look.get<Service>('/api/v1/namespaces/default/services/leaderboard');
    must(service, 'There is no Service named leaderboard, so the pods have no DNS names.');
    must(
      service.spec?.clusterIP === 'None',
      'The Service is not headless. Delete it, and create it with clusterIP: None.',
    );
    const selector = Object.entries(service.spec.selector ?? {});
    must(
      selector.length > 0 && selector.every(([key, value]) => template.metadata?.labels?.[key] === value),
      "The Service's selector does not match the labels of the pod template.",
    );

    const { whenDeleted, whenScaled } = persistentVolumeClaimRetentionPolicy ?? {};
    must(whenDeleted === 'Delete', 'The PVCs would outlive the StatefulSet. Set a retention policy.');
    must(whenScaled !== 'Delete', 'A scale-down would delete PVCs.');
    for (const name of ['leaderboard-0', 'leaderboard-1'])
      must(
        isReady(await podNamed(look, name)),
        `${name} is not ready. If you have corrected the template, delete the pod.`,
      );
  }),
};
