// Compares field selectors with the real kube-apiserver's: which fields each kind accepts, and what they select.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { groupVersion, resources } from '../../../src/kubernetes/api/resources.ts';
import { findApiServer } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { hasRealEtcd } from '../../support/real-etcd.ts';
import { type ApiServerPair, type Call, startApiServerPair } from './pair.ts';

const found = hasRealEtcd() ? findApiServer() : { missing: 'there is no etcd (Debian package etcd-server)' };

const containers = [{ name: 'main', image: 'busybox' }];
const template = { metadata: { labels: { app: 'a' } }, spec: { containers } };
const job = { spec: { template: { spec: { containers, restartPolicy: 'Never' } } } };
const reference = {
  kind: 'Pod',
  namespace: 'default',
  name: 'web',
  uid: '1',
  apiVersion: 'v1',
  resourceVersion: '2',
  fieldPath: 'spec',
};
const referenceFields = (name: string) => Object.entries(reference).map(([key, value]) => `${name}.${key}=${value}`);
const event = { eventTime: '2026-01-02T03:04:05.000000Z', reportingInstance: 'i', action: 'Pull', type: 'Normal' };
const otherReference = { kind: 'Widget', namespace: 'default' };
const pool = { name: 'pool', resourceSliceCount: 1 };
const request = btoa(`-----BEGIN CERTIFICATE REQUEST-----
MIGLMD8CAQAwDDEKMAgGA1UEAwwBYTAqMAUGAytlcAMhAA94pd7BJz8VwAseQNf7
fGlyWTQrE9O8U05WboHv1DkXoAAwBQYDK2VwA0EAsJphgrL45frEo36wM8KMiL3C
wS1BVl8RfsWw2xLfh/yPRWaGCtVkcgXjXyGwTXU/f4J5AFzOEdtsf5fOQwvYCw==
-----END CERTIFICATE REQUEST-----
`);

/** Each term selects some of the objects, except those that are `unmatched`. */
const rows: { path: string; objects: Record<string, unknown>[]; terms: string[]; unmatched?: string[] }[] = [
  {
    path: '/api/v1/namespaces/default/pods',
    objects: [
      {
        spec: { containers, nodeName: 'n', restartPolicy: 'Never', schedulerName: 's', hostNetwork: true },
        status: { phase: 'Running', podIP: '10.0.0.1', podIPs: [{ ip: '10.0.0.1' }] },
      },
      { spec: { containers, serviceAccountName: 'other' }, status: { nominatedNodeName: 'm' } },
    ],
    terms: [
      'metadata.name=selected-0',
      'metadata.namespace=default',
      'spec.nodeName=n',
      'spec.nodeName=',
      'spec.host=n',
      'spec.restartPolicy=Never',
      'spec.schedulerName=s',
      'spec.serviceAccountName=other',
      'spec.hostNetwork=true',
      'spec.hostNetwork=false',
      'status.phase=Running',
      'status.podIP=10.0.0.1',
      'status.podIPs=',
      'status.nominatedNodeName=m',
    ],
    unmatched: ['status.podIPs=10.0.0.1'],
  },
  {
    path: '/api/v1/namespaces/default/events',
    objects: [
      { involvedObject: reference, reason: 'Pulled', type: 'Warning', source: { component: 'kubelet' } },
      { ...event, involvedObject: otherReference, reason: 'Other', reportingComponent: 'operator' },
      { involvedObject: otherReference, source: { component: 'old' }, reportingComponent: 'new' },
    ],
    terms: [
      ...referenceFields('involvedObject'),
      'reason=Pulled',
      'type=Warning',
      'source=kubelet',
      'source=operator',
      'source=old',
      'reportingComponent=new',
    ],
    unmatched: ['source=new', 'reportingComponent=kubelet'],
  },
  {
    path: '/apis/events.k8s.io/v1/namespaces/default/events',
    objects: [
      { ...event, regarding: reference, reason: 'Pulled', type: 'Warning', reportingController: 'kubelet' },
      { ...event, regarding: otherReference, reason: 'Other', reportingController: 'operator' },
    ],
    terms: [...referenceFields('regarding'), 'reason=Pulled', 'type=Warning', 'reportingController=kubelet'],
  },
  {
    path: '/api/v1/nodes',
    objects: [{ spec: { unschedulable: true } }, {}],
    terms: ['spec.unschedulable=true', 'spec.unschedulable=false'],
  },
  { path: '/api/v1/namespaces', objects: [{}], terms: ['status.phase=Active'] },
  { path: '/api/v1/namespaces/default/secrets', objects: [{ type: 'custom' }, {}], terms: ['type=Opaque'] },
  {
    path: '/api/v1/namespaces/default/services',
    objects: [{ spec: { clusterIP: 'None' } }, { spec: { type: 'ExternalName', externalName: 'example.com' } }],
    terms: ['spec.clusterIP=None', 'spec.clusterIP=', 'spec.type=ExternalName'],
  },
  {
    path: '/api/v1/namespaces/default/replicationcontrollers',
    objects: [{ spec: { template }, status: { replicas: 2 } }, { spec: { template } }],
    terms: ['status.replicas=2', 'status.replicas=0'],
  },
  {
    path: '/apis/batch/v1/namespaces/default/jobs',
    objects: [{ ...job, status: { succeeded: 1 } }, job],
    terms: ['status.successful=1', 'status.successful=0'],
  },
  {
    path: '/apis/certificates.k8s.io/v1/certificatesigningrequests',
    objects: ['a', 'b'].map((name) => ({ spec: { request, signerName: `example.com/${name}`, usages: ['any'] } })),
    terms: ['spec.signerName=example.com/a'],
  },
  {
    path: '/apis/resource.k8s.io/v1/resourceslices',
    objects: [
      { spec: { driver: 'a.example.com', pool, nodeName: 'n' } },
      { spec: { driver: 'b.example.com', pool, allNodes: true } },
    ],
    terms: ['spec.nodeName=n', 'spec.nodeName=', 'spec.driver=a.example.com'],
  },
];

skipIf(found.missing).describe('field selectors', () => {
  let pair: ApiServerPair;
  beforeAll(async () => {
    pair = await startApiServerPair(found.path ?? '');
    for (const name of ['default', 'other'])
      await pair.ask({
        method: 'POST',
        path: '/api/v1/namespaces/default/serviceaccounts',
        body: { metadata: { name } },
      });
  }, 600_000);
  afterAll(() => pair?.stop());

  /** A watch's bookmark has no name. */
  const namesOf = (objects: { metadata: { name?: string } }[]) =>
    objects.map(({ metadata }) => metadata.name ?? '').filter((name) => name.startsWith('selected-'));

  /** The selected names or the error of each server. */
  async function compare(method: string, path: string, selector: string, query = ''): Promise<string[] | string> {
    const call: Call = { method, path: `${path}?fieldSelector=${encodeURIComponent(selector)}${query}` };
    const [ours, real] = await Promise.all(
      pair.servers.map(async (send) => {
        const response = await send(call);
        const lines = (await response.text())
          .split('\n')
          .filter(Boolean)
          .map((line) => JSON.parse(line));
        return response.ok
          ? namesOf(lines.flatMap((line) => line.items ?? line.object ?? [])).sort()
          : `${response.status} ${lines[0].message}`;
      }),
    );
    expect.soft(ours, `${method} ${call.path}`).toEqual(real);
    return ours ?? [];
  }

  test.each(rows)('select the same objects of $path', async ({ path, objects, terms, unmatched = [] }) => {
    for (const [index, { status, ...object }] of objects.entries()) {
      const name = `selected-${index}`;
      const created = await pair.ask({ method: 'POST', path, body: { ...object, metadata: { name } } });
      expect(created).toMatchObject([{ status: 201 }, { status: 201 }]);
      if (!status) continue;
      const headers = { 'content-type': 'application/merge-patch+json' };
      const patched = await pair.ask({ method: 'PATCH', path: `${path}/${name}/status`, body: { status }, headers });
      expect(patched).toMatchObject([{ status: 200 }, { status: 200 }]);
    }
    await Promise.all(
      [...terms, ...unmatched].map(async (term) => {
        expect.soft((await compare('GET', path, term)).length > 0, term).toBe(terms.includes(term));
        await compare('GET', path, term.replace('=', '!='));
        await compare('GET', path, term, '&watch=1&timeoutSeconds=2');
      }),
    );
    for (const term of [...unmatched, ...terms.toReversed()]) {
      await compare('DELETE', path, term, '&gracePeriodSeconds=0');
      await compare('GET', path, '');
    }
    await pair.ask({ method: 'DELETE', path });
  });

  const fields = new Set([
    'unknown',
    'name',
    'spec.pool.name',
    ...rows.flatMap(({ terms }) => terms.map((term) => term.split('=')[0])),
  ]);
  // 1.34 does not serve these by default.
  const newer = /^(MutatingAdmissionPolicy|StorageVersionMigration)/;
  const listable = resources.filter(({ verbs, kind }) => verbs.includes('list') && !newer.test(kind));

  test.each(listable)('$kind of $group/$version accepts the same fields', async (resource) => {
    const path = `/${resource.group ? 'apis' : 'api'}/${groupVersion(resource)}/${resource.plural}`;
    for (const field of fields) await compare('GET', path, `${field}=none`);
  });

  test.each([
    'a',
    'a=b,c',
    'type=a\\b',
    'type=a\\',
    'type=a=b',
    'type==a',
    'type in (a)',
    'z=1,y=2',
    ',',
    '=a',
    ' type=a',
  ])('the selector %j is parsed in the same way', (selector) =>
    compare('GET', '/api/v1/secrets', selector).then(() => {}),
  );
});
