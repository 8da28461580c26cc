// Runs the same tests on every built-in kind, covering the verbs that discovery advertises.

import { beforeAll, describe, expect, test } from 'vitest';
import type { Json } from '../../base/env/env.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { type Harness, startHarness } from './testing/harness.ts';
import type { TableCase } from './testing/tables/case.ts';
import { cluster } from './testing/tables/cluster.ts';
import { network } from './testing/tables/network.ts';
import { storageKinds } from './testing/tables/storage.ts';
import { workloads } from './testing/tables/workloads.ts';

let api: Harness;
/** The error message, if the response is a Status. */
const refusal = (body: { kind: string; message: string }) => (body.kind === 'Status' ? body.message : undefined);
beforeAll(async () => {
  api = await startHarness();
});

interface KubeObject {
  apiVersion: string;
  kind: string;
  metadata: {
    name: string;
    namespace?: string;
    uid: string;
    resourceVersion: string;
    creationTimestamp: string;
    labels?: Record<string, string>;
    finalizers?: string[];
    managedFields?: { manager: string; operation: string }[];
  };
}
interface DiscoveredResource {
  name: string;
  kind: string;
  namespaced: boolean;
  verbs: string[];
}

const kinds = new Map<string, TableCase>();
for (const each of [...workloads, ...network, ...cluster, ...storageKinds]) {
  const id = each.path.replace('/namespaces/default/', '/');
  if (!kinds.has(id)) kinds.set(id, each);
}
const table: [string, string, object, object | undefined][] = [...kinds].map(([id, { path, object, status }]) => [
  id,
  path,
  object,
  status,
]);
const protobuf = 'application/vnd.kubernetes.protobuf';

// Kinds that have a metadata.generation.
const counted = new Set(
  [
    'Pod PodTemplate ReplicationController ReplicaSet Deployment StatefulSet DaemonSet Job CronJob PodDisruptionBudget',
    'EndpointSlice Ingress IngressClass NetworkPolicy PriorityClass CustomResourceDefinition FlowSchema PriorityLevelConfiguration',
    'ValidatingWebhookConfiguration MutatingWebhookConfiguration ValidatingAdmissionPolicy MutatingAdmissionPolicy',
    'ValidatingAdmissionPolicyBinding MutatingAdmissionPolicyBinding DeviceClass ResourceSlice',
  ].flatMap((line) => line.split(' ')),
);

describe.each(table)('%s', (id, path, object, status) => {
  const { name } = (object as KubeObject).metadata;
  const one = `${path}/${name}`;
  let created: KubeObject;
  let before: string;

  const patched = async (type: string, patch: Json, query = '') => {
    const { code, body } = await api.call('PATCH', one + query, patch as object, { 'content-type': type });
    expect([code, refusal(body)]).toEqual([200, undefined]);
    return body as KubeObject;
  };

  test('supports create, with dry run, and rejects duplicates', async () => {
    before = (await api.call('GET', path)).body.metadata.resourceVersion;
    const dry = await api.call('POST', `${path}?dryRun=All`, object);
    expect([dry.code, refusal(dry.body)]).toEqual([201, undefined]);
    expect((await api.call('GET', one)).code).toBe(404);
    const unknown = await api.call('POST', `${path}?fieldValidation=Strict`, { ...object, noSuchField: 1 });
    expect([unknown.code, unknown.body.message]).toEqual([
      400,
      expect.stringMatching(/strict decoding error: unknown field "noSuchField"$/),
    ]);
    const { code, body } = await api.call('POST', path, object);
    expect([code, refusal(body)]).toEqual([201, undefined]);
    // Let the server's own controllers run. The availability controller takes a second.
    await api.simulation.run(body.kind === 'APIService' ? 1100 : 10);
    created = (await api.call('GET', one)).body;
    expect(created).toMatchObject({
      metadata: {
        name,
        uid: expect.stringMatching(/^[0-9a-f-]{36}$/),
        creationTimestamp: expect.stringMatching(/Z$/),
      },
    });
    expect(body.metadata.generation).toBe(counted.has(created.kind) ? 1 : undefined);
    const again = await api.call('POST', path, object);
    // A Service allocates its cluster IP before the name conflict is detected.
    expect([again.code, again.body.reason]).toEqual(
      created.kind === 'Service' ? [422, 'Invalid'] : [409, 'AlreadyExists'],
    );
  });

  test('can be read in every representation', async () => {
    const read = (accept: string) => api.call('GET', one, undefined, { accept });
    expect((await read('application/json')).body).toEqual(created);
    const yaml = await read('application/yaml');
    expect([yaml.headers.get('content-type'), yaml.body]).toEqual([
      'application/yaml',
      expect.stringContaining(`kind: ${created.kind}\n`),
    ]);
    const partial = await read('application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io');
    expect(partial.body).toEqual({
      kind: 'PartialObjectMetadata',
      apiVersion: 'meta.k8s.io/v1',
      metadata: created.metadata,
    });
    expect((await read('text/html')).code).toBe(406);
    // Protobuf round-trips: a PUT of the response changes nothing.
    const response = await api.raw('GET', one, { headers: { accept: protobuf } });
    expect(response.headers.get('content-type')).toBe(protobuf);
    const bytes = new Uint8Array(await response.arrayBuffer());
    expect([...bytes.slice(0, 4)]).toEqual([0x6b, 0x38, 0x73, 0]);
    const put = await api.raw('PUT', one, { body: bytes, headers: { 'content-type': protobuf } });
    const responseBody = await put.json();
    expect([put.status, refusal(responseBody)]).toEqual([200, undefined]);
    expect(responseBody).toEqual(created);
  });

  test('is listed and watched', async () => {
    const { body } = await api.call('GET', `${path}?fieldSelector=metadata.name=${name}`);
    expect([body.kind, body.apiVersion, body.items.length]).toEqual([`${created.kind}List`, created.apiVersion, 1]);
    const { kind: _kind, apiVersion: _apiVersion, ...item } = created;
    expect(body.items[0]).toEqual(item);
    const watch = await api.raw(
      'GET',
      `${id}?watch=1&resourceVersion=${before}&fieldSelector=metadata.name=${name}&timeoutSeconds=1`,
    );
    const text = watch.text();
    await api.simulation.run(1100);
    const events = (await text)
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(events[0]).toMatchObject({ type: 'ADDED', object: { metadata: { uid: created.metadata.uid } } });
    expect(events.at(-1).object).toEqual(created);
  });

  test('supports update with optimistic concurrency', async () => {
    const changed = {
      ...created,
      metadata: { ...created.metadata, labels: { ...created.metadata.labels, put: 'yes' } },
    };
    const put = await api.call('PUT', one, changed);
    expect([put.code, refusal(put.body), put.body.metadata.labels.put]).toEqual([200, undefined, 'yes']);
    const stale = await api.call('PUT', one, changed);
    expect([stale.code, stale.body.reason]).toEqual([409, 'Conflict']);
    const other = await api.call('PUT', one, {
      ...changed,
      metadata: { ...changed.metadata, resourceVersion: put.body.metadata.resourceVersion, uid: 'other' },
    });
    expect([other.code, other.body.reason]).toEqual([409, 'Conflict']);
  });

  test('supports all four patch types', async () => {
    const json = [{ op: 'add', path: '/metadata/labels/json', value: '1' }];
    expect((await patched('application/json-patch+json', json)).metadata.labels).toMatchObject({
      put: 'yes',
      json: '1',
    });
    const merge = { metadata: { labels: { json: null, merge: '2' } } };
    expect((await patched('application/merge-patch+json', merge)).metadata.labels).toEqual(
      expect.not.objectContaining({ json: '1' }),
    );
    const strategic = { metadata: { labels: { strategic: '3' } } };
    expect((await patched('application/strategic-merge-patch+json', strategic)).metadata.labels).toMatchObject({
      merge: '2',
      strategic: '3',
    });
    const { apiVersion, kind } = created;
    const applied = await patched(
      'application/apply-patch+yaml',
      { apiVersion, kind, metadata: { name, labels: { applied: '4' } } },
      '?fieldManager=tester',
    );
    expect(applied.metadata.labels).toMatchObject({ strategic: '3', applied: '4' });
    expect(applied.metadata.managedFields).toContainEqual(
      expect.objectContaining({ manager: 'tester', operation: 'Apply' }),
    );
    const unknown = await api.call('PATCH', one, {}, { 'content-type': 'application/x-patch' });
    expect([unknown.code, unknown.body.reason]).toEqual([415, 'UnsupportedMediaType']);
  });

  skipIf(!status && 'not applicable: the kind has no status').test('has a status of its own', async () => {
    const through = (where: string, patch: object) =>
      api.call('PATCH', one + where, patch, { 'content-type': 'application/merge-patch+json' });
    const here = await through('', { status });
    expect([here.code, refusal(here.body)]).toEqual([200, undefined]);
    const original = here.body.status;
    const { code, body } = await through('/status', { status, metadata: { labels: { status: 'too' } } });
    expect([code, refusal(body)]).toEqual([200, undefined]);
    expect(body.status).toMatchObject(status as object);
    expect(body.status).not.toEqual(original);
    expect((await api.call('GET', `${one}/status`)).body).toEqual(body);
    const put = await api.call('PUT', `${one}/status`, body);
    expect([put.code, put.body]).toEqual([200, body]);
  });

  test('supports delete and deletecollection', async () => {
    const dry = await api.call('DELETE', `${one}?dryRun=All&gracePeriodSeconds=0`);
    expect([dry.code, (await api.call('GET', one)).code]).toEqual([200, 200]);
    // These kinds get a finalizer, so they are not removed immediately.
    if (
      !/^(Namespace|ReplicationController|Job|CustomResourceDefinition)$/.test(created.kind) &&
      !created.metadata.finalizers
    )
      expect(dry.body.kind).toBe(await documentedResponse(path, created.kind));
    const wrong = await api.call('DELETE', one, { preconditions: { uid: 'other' } });
    expect([wrong.code, wrong.body.reason]).toEqual([409, 'Conflict']);
    await patched('application/merge-patch+json', { metadata: { labels: { mine: 'all' } } });
    const collection = await api.call('DELETE', `${path}?labelSelector=mine=all&gracePeriodSeconds=0`);
    expect(collection.code).toBe(created.kind === 'Namespace' ? 405 : 200);
    if (created.kind === 'Namespace') expect((await api.call('DELETE', one)).code).toBe(200);
    await patched('application/merge-patch+json', { metadata: { finalizers: null } }).catch(() => undefined);
    const left = (await api.call('GET', one)).body as KubeObject;
    // A Namespace or CRD remains until its objects are cleaned up.
    if (created.kind !== 'Namespace' && created.kind !== 'CustomResourceDefinition') expect(left.kind).toBe('Status');
  });
});

/** The response kind of DELETE according to OpenAPI: the object's kind or Status. */
async function documentedResponse(path: string, kind: string): Promise<string> {
  const [root = ''] = /^\/api\/v1|^\/apis\/[^/]+\/[^/]+/.exec(path) ?? [];
  const { body } = await api.call('GET', `/openapi/v3${root}`);
  const item = body.paths[`${path.replace('/namespaces/default/', '/namespaces/{namespace}/')}/{name}`];
  const { $ref } = item.delete.responses['200'].content['application/json'].schema as { $ref: string };
  return $ref.endsWith('.Status') ? 'Status' : kind;
}

test('discovery advertises no untested verbs', async () => {
  const groups = ['/api/v1', ...new Set(table.map(([id]) => id.split('/').slice(0, -1).join('/')))];
  const verbs = new Set(['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'update', 'watch']);
  for (const path of new Set(groups)) {
    const { resources } = (await api.call('GET', path)).body as { resources: DiscoveredResource[] };
    for (const { name, verbs: promised } of resources.filter((each) => !each.name.includes('/'))) {
      if (!kinds.has(`${path}/${name}`)) continue;
      expect([name, new Set(promised)]).toEqual([
        name,
        name === 'namespaces' ? new Set([...verbs].filter((v) => v !== 'deletecollection')) : verbs,
      ]);
    }
  }
});
