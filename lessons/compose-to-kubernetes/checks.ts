// Hollow nodes run neither Compose nor the application, so containers and responses count only on Linux nodes.

import type { Deployment, Node, PersistentVolumeClaim } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, ownWrites } from '../../src/lessons/check.ts';
import { DaemonClient } from '../../src/tools/docker/client.ts';
import { all, forwards, isHollow, onLinux, podsOf, running } from '../_helpers/queries.ts';

/** The name of the Compose service web, or of its container. */
const webName = /^(visits-)?web(-1)?$/i;
const inDefault = '/api/v1/namespaces/default';
const readyPods = async (look: Look, app: string) => (await podsOf(look, app)).filter(isReady);
const downNodes = async (look: Look) =>
  (await look.list<Node>('/api/v1/nodes')).filter(({ metadata }) => !running(look, 'node').includes(metadata.name));

const isOutOfService = ({ spec }: Node) => spec?.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service');

async function composeContainer({ cluster }: Look, service: string) {
  const containers = await new DaemonClient({ cluster }).call('containers');
  return containers.find(({ name }) => name.startsWith(`visits-${service}-`) && !name.includes('-run-'));
}

const isComposed = (service: string) =>
  onLinux(
    async (look) =>
      (await composeContainer(look, service))?.status.state === 'running' ||
      `Compose is not running ${service}. Run: docker compose -f visits/compose.yaml up -d`,
  );

const countsVisits: Check = async (look) => {
  if (isHollow(look)) return true;
  const response = await look.fetch(`${inDefault}/services/web:8080/proxy/`);
  const text = (await response.text()).trim();
  return text.startsWith('Visits:') || `GET / returns ${response.status}: "${text.slice(0, 120)}".`;
};

const hasTwoReplicas: Check = async (look) => {
  const { length } = await readyPods(look, 'web');
  return length >= 2 || `${length} of 2 pods with the label app=web are ready.`;
};

export const checks: Record<string, Check> = {
  composed: all(
    async ({ answer = '' }) =>
      /^db(:6379)?$/i.test(answer) || 'Look at REDIS_HOST. For web, localhost would be its own container.',
    isComposed('db'),
    isComposed('web'),
  ),

  'not-replaced': all(
    async ({ answer = '' }) =>
      webName.test(answer) || 'A restart policy restarts a container that exits. Which one was removed?',
    onLinux(
      async (look) =>
        !!(await composeContainer(look, 'db'))?.restartCount ||
        'Docker has not restarted db yet. Run: docker exec visits-db-1 redis-cli shutdown',
    ),
  ),

  claim: async (look) => {
    if (!(await look.get<PersistentVolumeClaim>(`${inDefault}/persistentvolumeclaims/data`)))
      return 'There is no PVC named data.';
    const [pod] = await readyPods(look, 'db');
    if (!pod) return 'No db pod is ready. If that lasts, run: why deployment/db';
    const volume = pod.spec.volumes?.find(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === 'data');
    const mount = pod.spec.containers[0]?.volumeMounts?.find(({ name }) => name === volume?.name);
    return mount?.mountPath === '/data' || 'The db pod does not mount the PVC at /data.';
  },

  'db-service': forwards('db', 6379, 6379),

  web: all(async (look) => {
    const deployment = await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/web');
    const container = deployment?.spec?.template.spec?.containers[0];
    if (!container) return 'There is no Deployment named web.';
    if (!/(^|\/)visits:/.test(container.image ?? '')) return 'Use the image that Compose built, visits:1.0.';
    const variable = container.env?.findLast(({ name }) => name === 'REDIS_HOST');
    // A value from a ConfigMap or Secret is judged by the response.
    const mayBeReferenced = variable ? variable.valueFrom : container.envFrom?.length;
    if (mayBeReferenced) return true;
    return /^db(\.|$)/.test(variable?.value ?? '') || 'Set REDIS_HOST to the name of the Service db.';
  }, hasTwoReplicas),

  published: all(forwards('web', 8080, 80), countsVisits),

  replaced: all(
    async (look) => ownWrites(look, { kind: 'Pod', namespace: 'default' }) > 0 || 'Delete a pod of web.',
    onLinux(
      async (look) =>
        (await readyPods(look, 'db')).some(({ status }) => status?.containerStatuses?.[0]?.restartCount) ||
        'The container of db has not restarted yet. Run: kubectl exec deployment/db -- redis-cli shutdown',
    ),
    hasTwoReplicas,
  ),

  evicted: all(async (look) => {
    const down = (await downNodes(look)).map(({ metadata }) => metadata.name);
    if (running(look, 'node').length === 0) return 'Both nodes are down. Start the one on which db did not run.';
    const [pod] = await podsOf(look, 'db');
    const node = pod?.spec.nodeName;
    if (!node) return 'No db pod is scheduled.';
    if (down.includes(node)) return `The pods of ${node} have not been evicted yet. Press +1 min, then +5 min.`;
    const isMoved = down.length > 0 && (!isReady(pod) || (await downNodes(look)).some(isOutOfService));
    return isMoved || `db is running on ${node}. Kill that node, and keep the other one running.`;
  }, hasTwoReplicas),

  recovered: all(async (look) => {
    const down = await downNodes(look);
    if (down.length === 0) return 'Both nodes are running. Kill the node of db, and leave it off.';
    const pods = await readyPods(look, 'db');
    if (pods.some(({ spec }) => running(look, 'node').includes(spec.nodeName ?? ''))) return true;
    return down.some(isOutOfService)
      ? 'The new db pod is not ready yet. If that lasts, run: why deployment/db'
      : `${down[0]?.metadata.name} has no out-of-service taint.`;
  }, countsVisits),
};
