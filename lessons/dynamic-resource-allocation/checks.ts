import type { Deployment, Pod, ResourceV1ResourceClaim } from '../../src/kubernetes/api/generated/types.ts';
import type { Check } from '../../src/lessons/check.ts';
import { all, podNamed, podsOf } from '../_helpers/queries.ts';

const resources = '/apis/resource.k8s.io/v1/namespaces/default';

/** The only device in start/devices.yaml with more than 40Gi. */
const largeGpu = 'gpu-3';

const schedulerMessage = (pod: Pod | undefined) =>
  pod?.status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message ?? '';

const trainerHasLargeGpu: Check = async (look) => {
  const claim = await look.get<ResourceV1ResourceClaim>(`${resources}/resourceclaims/trainer-gpu`);
  if (!claim) return 'There is no ResourceClaim named trainer-gpu.';
  const pod = await podNamed(look, 'trainer');
  if (!pod) return 'There is no pod named trainer. Apply dra-trainer.yaml.';
  if (!pod.spec.nodeName) return `trainer is not scheduled. ${schedulerMessage(pod)}`;
  const devices = claim.status?.allocation?.devices?.results?.map(({ device }) => device) ?? [];
  const small = devices.find((device) => device !== largeGpu);
  if (small) return `The claim got ${small}, which has too little memory. Correct its selector.`;
  return devices.length > 0 || 'The claim trainer-gpu has no device.';
};

const scheduledReplicas =
  (wanted: number): Check =>
  async (look) => {
    if (!(await look.get(`${resources}/resourceclaimtemplates/inference-gpu`)))
      return 'There is no ResourceClaimTemplate named inference-gpu.';
    const deployment = await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/inference');
    if (!deployment) return 'There is no Deployment named inference. Apply dra-inference.yaml.';
    const claims = deployment.spec?.template.spec?.resourceClaims;
    if (!claims?.some((each) => each.resourceClaimTemplateName === 'inference-gpu'))
      return 'The Deployment does not use the template inference-gpu.';
    const pods = await podsOf(look, 'inference');
    const owners = (await look.list<ResourceV1ResourceClaim>(`${resources}/resourceclaims`))
      .filter(({ status }) => status?.allocation?.devices?.results?.some(({ driver }) => driver === 'gpu.example.com'))
      .map(({ metadata }) => metadata.ownerReferences?.[0]?.uid);
    const scheduled = pods.filter(({ metadata, spec }) => spec.nodeName && owners.includes(metadata.uid)).length;
    const why = schedulerMessage(pods.find(({ spec }) => !spec.nodeName));
    return scheduled >= wanted || `Scheduled inference pods with a GPU of their own: ${scheduled}. ${why}`;
  };

export const checks: Record<string, Check> = {
  large: trainerHasLargeGpu,
  template: scheduledReplicas(2),
  released: all(scheduledReplicas(3), trainerHasLargeGpu),
};
