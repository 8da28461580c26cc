// Creates a built-in object on our API server and on the real one, then sends both the same seeded updates and patches.

import { pick, type Random, seededRandom } from '../../../src/base/env/random.ts';
import { patchTypes } from '../../../src/kubernetes/api/patch/index.ts';
import { collectionPath } from '../../../src/kubernetes/api/paths.ts';
import { type Resource, resources } from '../../../src/kubernetes/api/resources.ts';
import type { KubeObject } from '../../../src/kubernetes/apiserver/object.ts';
import { cluster } from '../../../src/kubernetes/apiserver/testing/tables/cluster.ts';
import { network } from '../../../src/kubernetes/apiserver/testing/tables/network.ts';
import { storageKinds } from '../../../src/kubernetes/apiserver/testing/tables/storage.ts';
import { workloads } from '../../../src/kubernetes/apiserver/testing/tables/workloads.ts';
import { compareResponses, type Difference, type Reply } from './compare.ts';
import { chance, type Edit, edited, fieldsOf, generateEdit, jsonPatch, resolve, sparsePatch } from './edits.ts';
import { hasDuplicateManagers, knownDifference } from './known-differences.ts';
import { signingRequest } from './lifecycle-manifests.ts';
import { type ApiServerPair, type Call, warningsOf } from './pair.ts';

/**
 * Kinds that reconfigure the API server or make it open connections, that changed much after 1.34, or that are only
 * stored here.
 */
const excluded =
  /admissionregistration|apiextensions|apiregistration|flowcontrol|storagemigration|resource\.k8s|servicecidrs|ipaddresses|volumeattributesclasses/;

/** Lists with several items, which the table samples lack. */
const podSpec = {
  initContainers: ['first', 'second'].map((name) => ({ name, image: 'busybox' })),
  containers: [
    {
      name: 'web',
      image: 'nginx',
      env: ['a', 'b', 'c'].map((name) => ({ name, value: name })),
      ports: [{ containerPort: 80 }, { containerPort: 80, protocol: 'UDP' }],
      resources: { requests: { cpu: '100m' }, limits: { memory: '1Gi' } },
      readinessProbe: { httpGet: { port: 80 } },
      securityContext: { runAsUser: 1 },
      volumeMounts: [{ name: 'a', mountPath: '/a' }],
    },
  ],
  volumes: [
    { name: 'a', emptyDir: {} },
    { name: 'b', configMap: { name: 'b' } },
  ],
};
const detailed = [
  { path: '/api/v1/namespaces/default/pods', object: { spec: podSpec }, status: undefined },
  { path: '/api/v1/namespaces/default/podtemplates', object: { template: { spec: podSpec } }, status: undefined },
];

export const samples = [...workloads, ...network, ...storageKinds, ...cluster, ...detailed]
  .filter(({ path }) => !excluded.test(path))
  .map(({ path, object, status }, index) => {
    const resource = resources.find((each) => collectionPath(each, 'default') === path) as Resource;
    // Fixed addresses would collide between runs, and the real server parses signing requests.
    const text = JSON.stringify(object, (key, value) => {
      if (key === 'nodePort' || (key === 'clusterIP' && value !== 'None')) return undefined;
      return key === 'request' ? signingRequest : value;
    });
    return { index, resource, object: JSON.parse(text) as KubeObject, status };
  });

/**
 * Builds a request from one server's copy of the object, which has that server's uid, resourceVersion and IP addresses.
 */
type Write = (current: KubeObject) => Call;

const patch = (path: string, type: keyof typeof patchTypes, body: unknown): Call => ({
  method: 'PATCH',
  path,
  body,
  headers: { 'content-type': patchTypes[type] },
});

/** Mostly edits what the endpoint writes, sometimes what it must ignore. */
function editFor(random: Random, type: string, subresource: string, object: KubeObject): Edit {
  const fields = fieldsOf(type).filter(({ name }) => name !== 'kind' && name !== 'apiVersion');
  const written = fields.filter(
    ({ name }) => name !== 'metadata' && (name === 'status') === (subresource === 'status'),
  );
  const field = pick(random, chance(random, 75) ? written : fields);
  const { path, value } = generateEdit(random, field.shape, object[field.name], field);
  if (field.name === 'metadata' && path.length === 0) return editFor(random, type, subresource, object);
  return { path: [{ key: field.name }, ...path], value };
}

function generateWrite(
  random: Random,
  url: string,
  type: string,
  subresource: string,
  live: KubeObject,
  manifest: KubeObject,
): Write {
  const path = `${url}?fieldManager=${pick(random, ['one', 'two'])}`;
  const applyPath = `${path}&force=${chance(random, 70)}`;
  const generated = editFor(random, type, subresource, live);
  const edit = (current: KubeObject) => resolve(current, generated);
  const writes: Write[] = [
    (current) => ({ method: 'PUT', path, body: edited(current, edit(current)) }),
    (current) => patch(path, 'json', jsonPatch(current, edit(current))),
    (current) => patch(path, 'merge', sparsePatch(current, edit(current), 'merge')),
    (current) => patch(path, 'strategic', sparsePatch(current, edit(current), 'strategic')),
    (current) => {
      const { apiVersion, kind, metadata } = current;
      const fields = sparsePatch(current, edit(current), 'apply') as KubeObject;
      return patch(applyPath, 'apply', {
        ...fields,
        apiVersion,
        kind,
        metadata: { ...fields.metadata, name: metadata.name },
      });
    },
  ];
  if (subresource !== '') return pick(random, writes);
  // An edited manifest, as `kubectl apply --server-side`, `replace` and `create` send it.
  const body = edited(manifest, resolve(manifest, editFor(random, type, '', manifest))) as KubeObject;
  return pick(random, [
    ...writes,
    () => patch(applyPath, 'apply', body),
    () => ({ method: 'PUT', path, body }),
    () => ({
      method: 'POST',
      path: `${url.replace(/\/[^/]+$/, '')}?fieldManager=one&dryRun=All`,
      body: { ...body, metadata: { ...body.metadata, name: 'dry-run' } },
    }),
  ]);
}

export interface Exchange {
  call: Call;
  /** The real server's status code. */
  status: number;
  /** Those that are not known. */
  differences: Difference[];
  /** The names of the known ones. */
  known: string[];
}

/** Ends early once the two stored objects differ. */
export async function runUpdates(
  pair: ApiServerPair,
  sample: (typeof samples)[number],
  seed: number,
): Promise<Exchange[]> {
  const { resource, object, status, index } = sample;
  const random = seededRandom(seed * 1000 + index);
  const name = `s${seed}-${index}`;
  // In a namespace of its own, a LimitRange or ResourceQuota does not affect later runs.
  const namespace = /^(Pod|LimitRange|ResourceQuota)$/.test(resource.kind) ? name : 'default';
  const collection = collectionPath(resource, namespace);
  const url = `${collection}/${name}`;
  const apiVersion = [resource.group, resource.version].filter(Boolean).join('/');
  const manifest = { ...object, apiVersion, kind: resource.kind, metadata: { ...object.metadata, name } };
  const exchanges: Exchange[] = [];
  let stored: [Reply, Reply] | undefined;

  const send = (callFor: (side: 0 | 1) => Call) =>
    Promise.all(
      ([0, 1] as const).map(async (side) => {
        const response = await pair.servers[side](callFor(side));
        return { status: response.status, warnings: warningsOf(response), body: await response.json() };
      }),
    ) as Promise<[Reply, Reply]>;
  /** Returns whether the stored objects still agree. */
  async function exchange(callFor: (side: 0 | 1) => Call): Promise<boolean> {
    const [ours, real] = await send(callFor);
    const call = callFor(1);
    const differences = compareResponses(ours, real);
    const context = { kind: resource.kind, type: resource.type, call, before: stored?.[1].body, ours, real };
    const names = differences.map((difference) => knownDifference(difference, context));
    const known = [...new Set(names.filter((name) => name !== undefined))];
    const unknown = differences.filter((_, i) => names[i] === undefined);
    const messages = { path: 'message', ours: ours.body['message'], real: real.body['message'] };
    if (unknown.length > 0 && ours.status >= 400 && real.status >= 400) unknown.push(messages);
    exchanges.push({ call, status: real.status, differences: unknown, known });
    if (call.path.includes('dryRun') || (ours.status >= 400 && real.status >= 400)) return true;
    if (real.status < 400 && hasDuplicateManagers(real.body)) return false;
    stored = [ours, real];
    return ours.status === real.status && differences.every(({ path }) => path === 'warnings');
  }

  if (namespace === name) await pair.ask({ method: 'POST', path: '/api/v1/namespaces', body: { metadata: { name } } });
  if (resource.kind === 'Pod') {
    const body = { metadata: { name: 'default' }, automountServiceAccountToken: false };
    await pair.ask({ method: 'POST', path: `/api/v1/namespaces/${name}/serviceaccounts`, body });
  }
  const create = chance(random, 50)
    ? { method: 'POST', path: `${collection}?fieldManager=one`, body: manifest }
    : patch(`${url}?fieldManager=one`, 'apply', manifest);
  let agree = await exchange(() => create);
  if (exchanges[0]?.status !== 201) throw new Error(`cannot create ${url}`);
  if (agree && status && chance(random, 60))
    agree = await exchange(() => patch(`${url}/status?fieldManager=controller`, 'merge', { status }));

  const subresources = resource.subresources.map((each) => each.name).filter((each) => /^(status|scale)$/.test(each));
  for (let step = 0; agree && step < 20; step++) {
    const subresource = pick(random, ['', '', '', ...subresources]);
    const path = subresource ? `${url}/${subresource}` : url;
    const current = stored && subresource !== 'scale' ? stored : await send(() => ({ method: 'GET', path }));
    const type = subresource === 'scale' ? 'Scale' : resource.type;
    const write = generateWrite(random, path, type, subresource, current[1].body, manifest);
    agree = await exchange((side) => write(current[side].body));
    if (agree && subresource === 'scale') agree = await exchange(() => ({ method: 'GET', path: url }));
  }
  await pair.ask(patch(url, 'merge', { metadata: { finalizers: null } }));
  await pair.ask({ method: 'DELETE', path: `${url}?gracePeriodSeconds=0` });
  return exchanges;
}
