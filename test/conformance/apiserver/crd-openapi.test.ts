// Compares the OpenAPI definitions that are published for CRDs with the real kube-apiserver's.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findApiServer } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { hasRealEtcd } from '../../support/real-etcd.ts';
import { type ApiServerPair, startApiServerPair } from './pair.ts';

const found = hasRealEtcd() ? findApiServer() : { missing: 'there is no etcd (Debian package etcd-server)' };

const open = { 'x-kubernetes-preserve-unknown-fields': true };
const embedded = { 'x-kubernetes-embedded-resource': true };
const text = { type: 'string' };
const object = { type: 'object', required: ['name'], properties: { name: text } };
const schemas = {
  Schemaless: { type: 'object', ...open },
  Open: { ...object, ...open },
  Closed: { type: 'object' },
  Mixed: {
    type: 'object',
    required: ['name', 'nullable'],
    properties: {
      metadata: { type: 'object', properties: { name: { ...text, maxLength: 9 } } },
      name: { ...text, default: 'a', enum: ['a'], example: 'a', externalDocs: { url: 'https://example.com' } },
      nullable: { ...object, nullable: true },
      nullableMap: { type: 'object', nullable: true, additionalProperties: text },
      nullableValues: { type: 'object', required: ['a'], additionalProperties: { ...text, nullable: true } },
      openObject: { ...object, ...open },
      openList: { type: 'array', items: text, ...open },
      openText: { ...text, ...open },
      port: { 'x-kubernetes-int-or-string': true },
      resources: { type: 'array', items: { ...object, ...embedded } },
      openResource: { type: 'object', ...embedded, ...open },
    },
  },
};

skipIf(found.missing).describe('the OpenAPI of CRDs', () => {
  let pair: ApiServerPair;
  beforeAll(async () => {
    pair = await startApiServerPair(found.path ?? '');
    for (const [kind, openAPIV3Schema] of Object.entries(schemas)) {
      const plural = `${kind.toLowerCase()}s`;
      const selectableFields = kind === 'Mixed' ? [{ jsonPath: '.name' }] : [];
      const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema }, selectableFields }];
      const spec = { group: 'example.com', scope: 'Namespaced', names: { kind, plural }, versions };
      const body = { metadata: { name: `${plural}.example.com` }, spec };
      const path = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
      expect(await pair.ask({ method: 'POST', path, body })).toMatchObject([{ status: 201 }, { status: 201 }]);
    }
  }, 600_000);
  afterAll(() => pair?.stop());

  test.each(['/openapi/v2', '/openapi/v3/apis/example.com/v1'])('%s has the same definitions', async (path) => {
    type Definitions = Record<string, object>;
    const definitionsOf = ({ body }: { body: unknown }) => {
      const { definitions, components } = body as { definitions?: Definitions; components?: { schemas: Definitions } };
      const all = Object.entries(definitions ?? components?.schemas ?? {});
      return Object.fromEntries(all.filter(([name]) => name.startsWith('com.example.')));
    };
    const both = async () => (await pair.ask({ method: 'GET', path })).map(definitionsOf);
    // Each kind has a list kind too.
    const count = 2 * Object.keys(schemas).length;
    await expect
      .poll(async () => (await both()).map((each) => Object.keys(each).length), { timeout: 60_000, interval: 1000 })
      .toEqual([count, count]);
    const [ours, real] = await both();
    expect(ours).toEqual(real);
  });
});
