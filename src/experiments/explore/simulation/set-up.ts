// The cluster from which every run of a scenario starts: one node, the storage classes and the user's definitions.

import { messageOf } from '../../../base/lib/errors.ts';
import {
  discoverResources,
  type KubernetesObject,
  namespaces,
  nodes,
  type RestClient,
  serviceAccounts,
} from '../../../kubernetes/client/index.ts';
import { readControllerList } from '../../../kubernetes/controllers/controller-list.ts';
import { installDrivers } from '../../../kubernetes/controllers/diskdriver/install.ts';
import { startServer } from '../../assignments/simulation/server.ts';
import { type Change, describeChange, type Scenario } from '../scenario.ts';
import { applyObject, type Plan, targetOf } from './user.ts';

export interface SetUp extends Plan {
  entries: readonly { key: string; value: string }[];
  /** The entries that are objects, by key. */
  objects: ReadonlyMap<string, KubernetesObject>;
  /** The built-in controllers that may run. */
  controllers: ReadonlySet<string>;
}

const limits = { changes: 20, objects: 200 };
/** For the API server to serve a new definition. */
const establishMs = 1000;
/** No run may have this seed, or it would give the same UIDs to its own objects. */
const setUpSeed = 100;
const merge = 'application/merge-patch+json';

function checkLimits(changes: readonly Change[]): void {
  const objects = changes.flatMap((change) => ('apply' in change ? change.apply : []));
  if (changes.length > limits.changes)
    throw new Error(`too many changes: ${changes.length}, and the limit is ${limits.changes}`);
  if (objects.length > limits.objects)
    throw new Error(`too many objects: ${objects.length}, and the limit is ${limits.objects}`);
}

/** Takes the first version of each definition out of the changes. */
function splitDefinitions(all: readonly Change[]): { definitions: Change[]; changes: Change[] } {
  const names = new Set<string>();
  const isNewDefinition = ({ kind, metadata: { name } }: KubernetesObject) =>
    kind === 'CustomResourceDefinition' && !names.has(name) && Boolean(names.add(name));
  const definitions: Change[] = [];
  const changes = all.flatMap((change): Change[] => {
    if (!('apply' in change)) return [change];
    const taken = change.apply.filter(isNewDefinition);
    const apply = change.apply.filter((object) => !taken.includes(object));
    definitions.push({ ...change, apply: taken });
    return apply.length > 0 ? [{ ...change, apply }] : [];
  });
  return { definitions, changes };
}

async function createBasics(client: RestClient, namespace: string): Promise<void> {
  if (!['default', 'kube-system'].includes(namespace))
    await client.create(namespaces, { metadata: { name: namespace }, spec: {} });
  for (const each of new Set([namespace, 'default', 'kube-system']))
    await client.create(serviceAccounts, { metadata: { name: 'default', namespace: each } });
  const name = 'node-1';
  const labels = { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' };
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  await client.create(nodes, { metadata: { name, labels }, spec: {}, status });
  // Admission gives every new node the taint not-ready.
  await client.patch(nodes, { name }, merge, { spec: { taints: null } });
  await installDrivers(client);
}

async function install(client: RestClient, definitions: Change[], namespace: string): Promise<void> {
  const { resources } = await discoverResources(client);
  for (const change of definitions) {
    try {
      if ('apply' in change)
        for (const object of change.apply) await applyObject(client, object, { resources, namespace });
    } catch (error) {
      throw new Error(`cannot ${describeChange(change)}: ${messageOf(error)}`);
    }
  }
}

function objectsIn(entries: SetUp['entries']): SetUp['objects'] {
  const parsed = entries.map(({ key, value }): [string, KubernetesObject] => [key, JSON.parse(value)]);
  return new Map(parsed.filter(([, object]) => object.metadata?.uid));
}

/** Rejects for bad input. */
export async function setUpCluster(scenario: Scenario): Promise<SetUp> {
  const { namespace = 'default', controllers: list = ['*'] } = scenario;
  checkLimits(scenario.changes);
  const controllers = new Set(readControllerList(list));
  const { definitions, changes } = splitDefinitions(scenario.changes);
  if (changes.length === 0) throw new Error('there is no change to explore: apply an object that the program watches');
  const server = await startServer(setUpSeed, { state: {}, minimal: true });
  const { simulation, client } = server;
  try {
    await simulation.finish(createBasics(client, namespace));
    await simulation.finish(install(client, definitions, namespace));
    await simulation.run(establishMs);
    const { resources } = await simulation.finish(discoverResources(client));
    const entries = server.entries();
    const setUp = { changes, namespace, resources, controllers, entries, objects: objectsIn(entries) };
    for (const change of changes) if ('delete' in change) targetOf(change, setUp);
    return setUp;
  } finally {
    await server.stop();
  }
}
