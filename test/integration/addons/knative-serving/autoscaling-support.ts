// Deploys autoscale-go as a Knative Service, puts load on it through the gateway and observes its scale.

import { expect } from 'vitest';
import {
  type AutoscalerReport,
  autoscalerReportPath,
} from '../../../../src/addons/knative-serving/api/autoscaler-report.ts';
import { conditionOf } from '../../../../src/addons/knative-serving/api/conditions.ts';
import type { KnativeService, PodAutoscaler } from '../../../../src/addons/knative-serving/api/types.ts';
import { messageOf } from '../../../../src/base/lib/errors.ts';
import type { Deployment, Pod, Service } from '../../../../src/kubernetes/api/generated/types.ts';
import type { AddonCluster } from '../../support/index.ts';

export const image = 'ghcr.io/knative/autoscale-go:latest';

export const configureAutoscaler = (cluster: AddonCluster, data: Record<string, string | null>) =>
  cluster.ok(
    `kubectl -n knative-serving patch configmap config-autoscaler --type merge -p '${JSON.stringify({ data })}'`,
  );

/** Resolves once the Service is Ready. `settings` are autoscaling annotations without their prefix. */
export async function deploy(cluster: AddonCluster, name: string, settings: Record<string, string>, spec: object = {}) {
  const annotations = Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [`autoscaling.knative.dev/${key}`, value]),
  );
  await cluster.apply({
    apiVersion: 'serving.knative.dev/v1',
    kind: 'Service',
    metadata: { name },
    spec: { template: { metadata: { annotations }, spec: { containers: [{ image }], ...spec } } },
  });
  const get = <T>(api: string, path: string) => cluster.get<T>(`${api}/namespaces/default/${path}`);
  const { host } = await cluster.eventually(async () => {
    const service = await get<KnativeService>('/apis/serving.knative.dev/v1', `services/${name}`);
    expect(conditionOf(service)?.status, JSON.stringify(service.status)).toBe('True');
    return new URL(service.status!.url!);
  });
  const gateway = await cluster.get<Service>('/api/v1/namespaces/kourier-system/services/kourier');
  const revision = `${name}-00001`;

  /** Resolves with "200", or with the status and body of a failure, or with the connection's error. */
  const request = (sleepMs = 0) =>
    cluster
      .request(gateway.spec!.clusterIP!, 80, { path: `/?sleep=${sleepMs}`, headers: { host } })
      .then(({ status, body }) => (status === 200 ? '200' : `${status} ${body.trim()}`), messageOf);
  const report = async () => (await cluster.get<AutoscalerReport[]>(autoscalerReportPath({ revision })))[0]!;

  return {
    host,
    revision,
    request,
    report,
    replicas: async () => (await get<Deployment>('/apis/apps/v1', `deployments/${revision}-deployment`)).spec?.replicas,
    pods: async () =>
      (await get<{ items: Pod[] }>('/api/v1', `pods?labelSelector=serving.knative.dev/revision=${revision}`)).items,
    scaledTo: (pods: number, timeout?: number) =>
      cluster.eventually(async () => {
        const pa = await get<PodAutoscaler>(
          '/apis/autoscaling.internal.knative.dev/v1alpha1',
          `podautoscalers/${revision}`,
        );
        expect(pa.status).toMatchObject({ desiredScale: pods, actualScale: pods });
      }, timeout),
    blockedBy: (reason: string) =>
      cluster.eventually(async () => expect((await report()).blocker?.reason).toBe(reason)),
    delete: () => cluster.ok(`kubectl delete ksvc ${name}`),

    /** Keeps `clients` requests in flight while `during` runs, and returns the distinct outcomes. */
    async underLoad(clients: number, during: () => Promise<unknown>, sleepMs = 1000): Promise<string[]> {
      const outcomes = new Set<string>();
      let running = true;
      const loops = Array.from({ length: clients }, async () => {
        while (running) {
          const outcome = await request(sleepMs);
          outcomes.add(outcome);
          if (outcome !== '200') await cluster.sleep(sleepMs);
        }
      });
      try {
        await during();
      } finally {
        running = false;
        await Promise.all(loops);
      }
      return [...outcomes];
    },
  };
}

/** Five clients need three pods with these settings. */
export const twoPerPod = { target: '2', 'target-utilization-percentage': '100', window: '6s' };

/** Scales between zero and three pods. One client continues down to one pod, so that pods are removed under load. */
export async function cycle(cluster: AddonCluster, name: string, cycles: number, settings = {}): Promise<void> {
  const app = await deploy(cluster, name, { ...twoPerPod, ...settings });
  await app.scaledTo(0);
  for (let i = 1; i <= cycles; i++) {
    const outcomes = await app.underLoad(1, async () => {
      expect(await app.underLoad(4, () => app.scaledTo(3)), `cycle ${i}`).toEqual(['200']);
      await app.scaledTo(1);
    });
    expect(outcomes, `cycle ${i}`).toEqual(['200']);
    await app.scaledTo(0);
  }
}
