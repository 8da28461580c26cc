import type { Node, PersistentVolumeClaim, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { count, eventsOf, podsOf, readyEndpoints, running } from '../_helpers/queries.ts';

const zoneLabel = 'topology.kubernetes.io/zone';
const nodes = (look: Look) => look.list<Node>('/api/v1/nodes');

/** The zones in which the application has a ready pod. */
async function zonesOf(look: Look, app: string): Promise<string[]> {
  const used = (await podsOf(look, app)).filter(isReady).map(({ spec }) => spec.nodeName);
  const usedNodes = (await nodes(look)).filter(({ metadata }) => used.includes(metadata.name));
  const zones = usedNodes.flatMap(({ metadata }) => metadata.labels?.[zoneLabel] ?? []);
  return [...new Set(zones)];
}

async function isInBothZones(look: Look, app: string) {
  const zones = await zonesOf(look, app);
  if (zones.length === 0) return `No ${app} pod is ready yet.`;
  return zones.length > 1 || `${app} has ready pods only in ${zones[0]}. If no rollout is in progress, restart it.`;
}

async function hasMultiAttachError(look: Look, app: string): Promise<boolean> {
  const events = await Promise.all((await podsOf(look, app)).map((pod) => eventsOf(look, pod)));
  return events.flat().some(({ message }) => message?.includes('Multi-Attach'));
}

const spreadsByZone = ({ spec }: Pod) =>
  JSON.stringify([spec.topologySpreadConstraints, spec.affinity?.podAntiAffinity]).includes(zoneLabel);

const isRackOff = (look: Look) => !running(look, 'node').some((name) => name === 'node-1' || name === 'node-2');
const notOff = 'rack-a has a running node. Choose Power off in its menu in the cluster view.';

/** The node monitor grace period and the default toleration. */
const outageSeconds = 50 + 300;
/** `whatif` adds the wait for the monitor's next pass and the pod's start, and may subtract a heartbeat. */
const outageMarginSeconds = 15;

export const checks: Record<string, Check> = {
  downtime: async ({ answer = '' }) => {
    const seconds = Number(/\d+/.exec(answer)?.[0]);
    if (Number.isNaN(seconds)) return 'Enter a number of seconds.';
    return (
      Math.abs(seconds - outageSeconds) <= outageMarginSeconds ||
      `${seconds} s is not how long web has no working pod. Look for a cell that says "down".`
    );
  },

  outage: async (look) => {
    if (!look.cluster.faults.cuts.some(({ a, b }) => a === 'rack-a' || b === 'rack-a'))
      return 'rack-a is connected. Choose Cut off in its menu in the cluster view.';
    const ready = await readyEndpoints(look, 'web');
    return ready === 0 || `web still has ${count(ready, 'ready endpoint')}. Wait, or press +1 min.`;
  },

  reconnected: async (look) => {
    const isUsable = (node: Node) =>
      isReady(node) && !node.spec?.taints?.some(({ key }) => key.endsWith('/unreachable'));
    const down = (await nodes(look)).find((node) => !isUsable(node));
    return !down || `${down.metadata.name} is not Ready. Choose Reconnect in the menu of its rack, and wait.`;
  },

  spread: async (look) =>
    (await podsOf(look, 'web')).every(spreadsByZone)
      ? isInBothZones(look, 'web')
      : `A web pod has no rule that spreads by ${zoneLabel}.`,

  'multi-attach': async (look) => {
    const { length } = await podsOf(look, 'uploads');
    if (length < 2)
      return `uploads has ${count(length, 'pod')}, and needs one in each zone. Apply domains-uploads.yaml.`;
    return (await hasMultiAttachError(look, 'uploads')) || 'No uploads pod has a Multi-Attach error yet.';
  },

  shared: async (look) => {
    const [pod] = await podsOf(look, 'uploads');
    const name = pod?.spec.volumes?.find((volume) => volume.persistentVolumeClaim)?.persistentVolumeClaim?.claimName;
    const claim =
      name && (await look.get<PersistentVolumeClaim>(`/api/v1/namespaces/default/persistentvolumeclaims/${name}`));
    if (!claim) return 'No uploads pod uses a PVC. Edit domains-uploads.yaml and apply it.';
    if (!claim.spec?.accessModes?.includes('ReadWriteMany'))
      return `The PVC ${name} is not ReadWriteMany. Delete it with the Deployment, and create both again.`;
    return isInBothZones(look, 'uploads');
  },

  db: async (look) => {
    const [zone] = await zonesOf(look, 'db');
    if (!zone) return 'No db pod is ready. Apply domains-db.yaml while rack-a is running.';
    return zone === 'zone-a' || `db runs in ${zone}. Delete its pod while the nodes of rack-a are Ready.`;
  },

  lost: async (look) => {
    if (!isRackOff(look)) return notOff;
    return (await hasMultiAttachError(look, 'db')) || 'No db pod has a Multi-Attach error yet. Wait, or press +1 min.';
  },

  recovered: async (look) => {
    if (!isRackOff(look)) return notOff;
    if ((await zonesOf(look, 'db')).includes('zone-b')) return true;
    return 'db is not ready on node-3. It cannot start while its disk is attached to a node in rack-a.';
  },
};
