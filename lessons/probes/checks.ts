import type { Container, Deployment } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { podNamed, podsOf, readyEndpoints } from '../_helpers/queries.ts';

async function backendContainer(look: Look): Promise<Container | undefined> {
  const deployment = await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/backend');
  return deployment?.spec?.template.spec?.containers[0];
}

export const checks: Record<string, Check> = {
  asked: async (look) => {
    const container = await backendContainer(look);
    if (!container) return 'There is no Deployment named backend. Apply probes-backend.yaml.';
    if (!container.readinessProbe) return 'The pod template of backend has no readiness probe.';
    if (!container.readinessProbe.exec?.command?.some((argument) => argument.includes('/health/database')))
      return 'The readiness probe does not read /health/database.';
    const pods = await podsOf(look, 'backend');
    const ready = pods.filter((pod) => isReady(pod) && pod.spec.containers[0]?.readinessProbe).length;
    return ready >= 2 || `${ready} of 2 pods have the probe and are ready.`;
  },

  dark: async (look) => {
    const pods = (await podsOf(look, 'backend')).filter(({ status }) => status?.phase === 'Running');
    if (pods.length < 2) return `${pods.length} of 2 backend pods are running. Keep both replicas.`;
    if (pods.some(isReady))
      return 'A backend pod is still ready. Remove the key "database" from the ConfigMap backend-health, then wait up to a minute.';
    return (await readyEndpoints(look, 'backend')) === 0 || 'The EndpointSlice has not been updated yet.';
  },

  killed: async (look) => {
    if (!(await backendContainer(look))?.livenessProbe) return 'The pod template of backend has no liveness probe yet.';
    const pods = (await podsOf(look, 'backend')).filter(({ spec }) => spec.containers[0]?.livenessProbe);
    return (
      pods.some(({ status }) => status?.containerStatuses?.some(({ restartCount }) => restartCount > 0)) ||
      'No container has been restarted yet. The probe fails only while /health/database is missing.'
    );
  },

  burning: async (look) => {
    const container = await backendContainer(look);
    if (container?.livenessProbe)
      return 'backend still has its liveness probe, so every database outage would restart its containers.';
    if (!container?.readinessProbe) return 'backend must keep its readiness probe.';
    const pods = await podsOf(look, 'backend');
    const ready = pods.filter((pod) => isReady(pod) && !pod.spec.containers[0]?.livenessProbe).length;
    return (
      ready >= 2 || `${ready} of 2 pods are ready. Check that the ConfigMap backend-health has the key "database".`
    );
  },

  steam: async (look) => {
    const pod = await podNamed(look, 'cache');
    if (!pod) return 'There is no pod named cache. Apply probes-cache.yaml.';
    const { livenessProbe, startupProbe } = pod.spec.containers[0] ?? {};
    if (!livenessProbe) return 'cache no longer has a liveness probe, so it would not be restarted if it hung.';
    const { periodSeconds = 10, failureThreshold = 3 } = livenessProbe;
    const detectionSeconds = periodSeconds * failureThreshold;
    if (detectionSeconds > 6)
      return `The liveness probe now takes ${detectionSeconds} seconds to detect a fault. Keep it at 6 seconds.`;
    if (isReady(pod)) return true;
    return startupProbe
      ? 'cache is not ready yet. It takes 30 seconds to load, and the startup probe must allow longer than that.'
      : 'cache is not ready, and has no startup probe.';
  },

  beacon: async (look) => {
    const pod = await podNamed(look, 'status-page');
    if (!pod) return 'There is no pod named status-page yet.';
    const [container] = pod.spec.containers;
    const probe = container?.readinessProbe;
    if (!probe) return 'status-page has no readiness probe.';
    if (probe.httpGet) return 'The probe sends an HTTP request. It should only open a TCP connection.';
    if (!probe.tcpSocket) return 'The probe should only open a TCP connection.';
    const { port } = probe.tcpSocket;
    const namedPort = container?.ports?.find(({ name }) => name === port)?.containerPort;
    if ((namedPort ?? Number(port)) !== 80) return `The probe connects to port ${port}, not 80.`;
    return isReady(pod) || 'status-page is not ready yet.';
  },
};
