import type { Deployment, Node } from '../../src/kubernetes/api/generated/types.ts';
import { requiredNodeAffinityMatches } from '../../src/kubernetes/client/component-helpers/node-affinity.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { must, same, templateOf } from '../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../_helpers/network.ts';
import { podsOf, readyEndpoints } from '../_helpers/queries.ts';
import { mountsClaim } from '../_helpers/storage.ts';
import { asserting, configuredValue } from '../_helpers/troubleshooting.ts';

const desiredReplicas = { booking: 3, receipts: 1, 'fraud-check': 2, reminders: 2, documents: 1, forecast: 2 };

async function isHealthy(look: Look, name: string, replicas: number): Promise<boolean> {
  const namespace = name === 'forecast' ? 'planning' : 'default';
  const deployment = await look.get<Deployment>(`/apis/apps/v1/namespaces/${namespace}/deployments/${name}`);
  // ready pods of an old template must not hide a fault in the current one
  if (deployment?.status?.observedGeneration !== deployment?.metadata.generation) return false;
  const { replicas: total, updatedReplicas = 0, readyReplicas = 0 } = deployment?.status ?? {};
  if (updatedReplicas !== total || readyReplicas < replicas) return false;
  same(`The number of replicas of ${name}`, deployment?.spec.replicas, replicas);
  const ready = (await podsOf(look, name, namespace)).filter(isReady).length;
  if (ready < replicas) return false;
  return name !== 'booking' || (await readyEndpoints(look, 'booking')) >= replicas;
}

/** Asserts the notes in the lesson's table. They come last, because their messages would give away the faults. */
async function meetsNotes(look: Look): Promise<void> {
  await selectsDeployments(look, 'booking', 'booking');
  await forwards(look, 'booking', 80, 80);

  const { container } = await templateOf(look, 'receipts');
  must(await configuredValue(look, container, 'SENDER'), 'receipts does not get SENDER from a ConfigMap.');

  const { pod: spec } = await templateOf(look, 'fraud-check');
  must(!spec.nodeName, `fraud-check can run only on ${spec.nodeName}.`);
  for (const node of await look.list<Node>('/api/v1/nodes'))
    must(requiredNodeAffinityMatches({ spec }, node), `fraud-check cannot run on ${node.metadata.name}.`);

  await mountsClaim(look, 'documents', 'documents-data', '/data');
}

export const checks: Record<string, Check> = {
  'all-well': asserting(async (look) => {
    const names = Object.entries(desiredReplicas);
    const healthy = await Promise.all(names.map(([name, replicas]) => isHealthy(look, name, replicas)));
    const unhealthy = names.flatMap(([name], at) => (healthy[at] ? [] : [name]));
    must(unhealthy.length === 0, `Unhealthy: ${unhealthy.join(', ')}.`);
    await meetsNotes(look);
  }),
};
