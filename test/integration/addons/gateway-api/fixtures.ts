// Manifest builders and assertions for the Gateway API suites.

import { expect } from 'vitest';
import { type Gateway, group, type HTTPRoute } from '../../../../src/addons/gateway-api/api.ts';
import type { Condition } from '../../../../src/kubernetes/api/generated/types.ts';
import type { AddonCluster } from '../../support/index.ts';

/** `key` is "name" or "namespace/name". */
const metadataOf = (key: string) => ({ name: key.split('/').at(-1), namespace: key.split('/').at(-2) ?? 'default' });

export const object = (kind: string, key: string, spec: object, apiVersion = `${group}/v1`) => ({
  apiVersion,
  kind,
  metadata: metadataOf(key),
  spec,
});

export const http = (more: object = {}) => ({ name: 'http', port: 80, protocol: 'HTTP', ...more });
export const https = (certificate: object, more: object = {}) => ({
  name: 'https',
  port: 443,
  protocol: 'HTTPS',
  tls: { certificateRefs: [certificate] },
  ...more,
});
export const gateway = (key: string, listeners: object[], more: object = {}) =>
  object('Gateway', key, { gatewayClassName: 'drydock', listeners, ...more });

export const route = (key: string, rules: object[], more: object = {}) =>
  object('HTTPRoute', key, { parentRefs: [{ name: 'edge' }], rules, ...more });
export const backend = (key: string, more: object = {}) => ({ ...metadataOf(key), port: 80, ...more });
/** A rule that sends matching requests to one Service. */
export const to = (key: string, ...matches: object[]) => ({
  backendRefs: [backend(key)],
  ...(matches.length > 0 && { matches }),
});
export const prefix = (value: string) => ({ path: { type: 'PathPrefix', value } });
export const exact = (value: string) => ({ path: { type: 'Exact', value } });
export const pairs = (values: Record<string, string>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

export const grant = (key: string, from: object, target: object) =>
  object('ReferenceGrant', key, { from: [{ group, namespace: 'default', ...from }], to: [{ group: '', ...target }] });

export const tlsSecret = (name: string, { cert, key }: { cert: string; key: string }) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: metadataOf(name),
  type: 'kubernetes.io/tls',
  stringData: { 'tls.crt': cert, 'tls.key': key },
});

export const service = (key: string, spec: object) =>
  object('Service', key, { ports: [{ name: 'http', port: 80, targetPort: 3000 }], ...spec }, 'v1');

/** A pod that describes each request, and its Service. */
export function echo(key: string): object[] {
  const { name = '', namespace } = metadataOf(key);
  const containers = [
    { name: 'echo', image: 'registry.k8s.io/gateway-api/echo-basic', env: pairs({ POD_NAME: name }) },
  ];
  return [
    { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace, labels: { app: name } }, spec: { containers } },
    service(key, { selector: { app: name } }),
  ];
}

/** Conditions as `{ Accepted: 'False NoMatchingParent' }`. They must be based on the given generation. */
export function summary(conditions: Condition[] | undefined, generation: number | undefined): Record<string, string> {
  expect(new Set(conditions?.map((each) => each.observedGeneration))).toEqual(new Set([generation]));
  return Object.fromEntries(
    (conditions ?? []).map(({ type, status, reason }) => [type, reason === type ? status : `${status} ${reason}`]),
  );
}

function pathOf(plural: string, key: string): string {
  const { namespace, name } = metadataOf(key);
  return `/apis/${group}/v1/namespaces/${namespace}/${plural}/${name}`;
}

/** Waits for a Gateway's conditions and, under their names, those of its listeners. */
export const expectGateway = (c: AddonCluster, key: string, expected: object) =>
  c.eventually(async () => {
    const { metadata, status } = await c.get<Gateway>(pathOf('gateways', key));
    const listeners = (status?.listeners ?? []).map(({ name, conditions, attachedRoutes, supportedKinds }) => [
      name,
      { ...summary(conditions, metadata.generation), attachedRoutes, kinds: supportedKinds.map(({ kind }) => kind) },
    ]);
    const names = listeners.map(([name]) => name);
    expect({
      ...summary(status?.conditions, metadata.generation),
      ...Object.fromEntries(listeners),
      names,
    }).toMatchObject(expected);
    return { generation: metadata.generation ?? 0, address: status?.addresses?.[0]?.value ?? '' };
  });

/** Waits for the conditions of each of a route's parents. */
export const expectRoute = (c: AddonCluster, key: string, ...expected: object[]) =>
  c.eventually(async () => {
    const found = await c.get<HTTPRoute>(pathOf('httproutes', key));
    expect(found.status?.parents.map(({ conditions }) => summary(conditions, found.metadata.generation))).toMatchObject(
      expected,
    );
    return found;
  });

export const accepted = { Accepted: 'True', ResolvedRefs: 'True' };

/** Sends "[METHOD] [HOST]/PATH [HEADER=VALUE...]" to port 80. */
export function send(c: AddonCluster, address: string, line: string) {
  const [, method, host, path, rest = ''] = /^(?:([A-Z]+) )?([^/]*)(\S*)(.*)$/.exec(line) ?? [];
  const headers = Object.fromEntries(
    rest
      .split(' ')
      .filter(Boolean)
      .map((pair) => pair.split('=')),
  );
  return c.request(address, 80, { method, path, headers: { ...headers, ...(host && { host }) } });
}

/** The pod that responded, or the status if it is not 200. */
export async function outcome(c: AddonCluster, address: string, line: string): Promise<string | number> {
  const { status, body } = await send(c, address, line);
  return status === 200 ? JSON.parse(body).pod : status;
}

/** Waits until all requests have their expected outcomes in the same round. */
export const expectTraffic = (c: AddonCluster, address: string, expected: Record<string, string | number>) =>
  c.eventually(async () => {
    for (const [line, result] of Object.entries(expected)) expect(await outcome(c, address, line), line).toBe(result);
  });
