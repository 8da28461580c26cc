import { expect, test } from 'vitest';
import type { HTTPRoute } from '../api.ts';
import { translateRoutes } from './routes.ts';
import { unresolvedReference } from './rules.ts';
import type { Snapshot } from './snapshot.ts';

const service = { metadata: { namespace: 'shop', name: 'web' }, spec: { ports: [{ port: 80, protocol: 'TCP' }] } };
const snapshot = { services: [service], referenceGrants: [], backendTlsPolicies: [] } as unknown as Snapshot;
const web = { group: '', kind: 'Service', name: 'web', port: 80, weight: 1 };
const filters = [{ type: 'ExternalAuth' }];

test.each([
  ['rule', { filters, backendRefs: [web] }, { directResponse: { status: 500 } }],
  ['backend', { backendRefs: [{ ...web, filters }] }, { backends: [{ cluster: undefined }] }],
])(
  "a %s's filter from the experimental CRDs fails its requests, so that no broader rule serves them",
  (_, rule, action) => {
    const rules = [{ matches: [{ path: { type: 'PathPrefix', value: '/admin' } }], ...rule }];
    const route = { metadata: { namespace: 'shop', name: 'web' }, spec: { rules } } as unknown as HTTPRoute;
    expect(translateRoutes(snapshot, [route])).toMatchObject([action]);
    expect(unresolvedReference(snapshot, route)?.message).toContain('ExternalAuth');
  },
);
