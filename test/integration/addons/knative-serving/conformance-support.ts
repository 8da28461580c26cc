// Builders and queries for the tests of Knative's control plane.

import { expect } from 'vitest';
import { conditionOf, isReady } from '../../../../src/addons/knative-serving/api/conditions.ts';
import type { KnativeObject, KnativeService } from '../../../../src/addons/knative-serving/api/types.ts';
import type { Service } from '../../../../src/kubernetes/api/generated/types.ts';
import { startAddonCluster } from '../../support/index.ts';

export const apiVersion = 'serving.knative.dev/v1';

export const greeter = (target: string) => ({
  image: 'ghcr.io/knative/helloworld-go',
  env: [{ name: 'TARGET', value: target }],
});

export const template = (container: object, spec: object = {}, metadata: object = {}) => ({
  template: { metadata, spec: { containers: [container], ...spec } },
});

export const resource = (kind: string, metadata: string | object, spec: object) => ({
  apiVersion: kind === 'DomainMapping' ? `${apiVersion}beta1` : apiVersion,
  kind,
  metadata: typeof metadata === 'string' ? { name: metadata } : metadata,
  spec,
});

export const urlOf = (name: string) => `http://${name}.default.127.0.0.1.sslip.io`;

export type Serving = Awaited<ReturnType<typeof startServing>>;

export async function startServing(nodes: 'hollow' | 'linux') {
  const cluster = await startAddonCluster({ addons: ['knative-serving'], nodes });
  const { items: gateways } = await cluster.get<{ items: Service[] }>('services -n kourier-system');

  /** Sends one request, without retries. */
  function visit(url: string | undefined, { gateway = 'kourier', headers = {} } = {}) {
    const { host, pathname, search } = new URL(url ?? '');
    const ip = gateways.find(({ metadata }) => metadata.name === gateway)?.spec?.clusterIP ?? '';
    return cluster.request(ip, 80, { path: pathname + search, headers: { host, ...headers } });
  }

  async function text(url: string | undefined): Promise<string> {
    const { status, body } = await visit(url);
    expect(status, body).toBe(200);
    return body.trim();
  }

  const patch = (what: string, change: object) =>
    cluster.ok(`kubectl patch ${what} --type merge -p '${JSON.stringify(change)}'`);

  return {
    ...cluster,
    visit,
    text,
    patch,
    /** Returns the name of the new object. */
    create: (object: object) => cluster.ok('kubectl create -f - -o jsonpath={.metadata.name}', JSON.stringify(object)),
    names: async (what: string) =>
      (await cluster.get<{ items: KnativeObject[] }>(what)).items.map(({ metadata }) => metadata.name),
    ready: <T extends KnativeObject = KnativeService>(what: string) =>
      cluster.eventually(async () => {
        const object = await cluster.get<T>(what);
        expect(isReady(object), `${what}: ${JSON.stringify(object.status)}`).toBe(true);
        return object;
      }),
    /** Waits until Ready is False with this reason, and returns its message. */
    failure: (what: string, reason: string) =>
      cluster.eventually(async () => {
        const condition = conditionOf(await cluster.get(what));
        expect(condition).toMatchObject({ status: 'False', reason });
        return condition?.message;
      }),
    /** Counts the responses to `count` requests by body. */
    async sample(url: string | undefined, count: number) {
      const counts: Record<string, number> = {};
      for (let i = 0; i < count; i++) {
        const body = await text(url);
        counts[body] = (counts[body] ?? 0) + 1;
      }
      return counts;
    },
  };
}
