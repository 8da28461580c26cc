import type { LabelSelector, PodAffinityTerm, PodSpec } from '../../src/kubernetes/api/generated/types.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { deployed, goal, selectsComponent, serves } from '../_helpers/checkpoint.ts';
import { budgetOf } from '../_helpers/control-plane.ts';
import { all, fileAt, keyIn, must, portNumber, probesHttp, read, same, sameQuantity } from '../_helpers/criteria.ts';
import { count } from '../_helpers/queries.ts';
import { survivesDrain, survivesNodeLoss, survivesRollout } from '../_helpers/survival.ts';
import { completedDrain, keptEndpoints, wasEvicted } from './drain.ts';

type Labels = Record<string, string>;

const components = ['storefront', 'catalog'] as const;

/** A request or limit of a running pod, whose requests have their defaults. A pod-level amount takes precedence. */
const amountOf = ({ resources, containers }: PodSpec, kind: 'requests' | 'limits', name: string) =>
  resources?.[kind]?.[name] ?? containers.map((each) => each.resources?.[kind]?.[name]).find(Boolean);

/** The pods that a placement rule of a pod with these labels counts. */
function selectorOf({ labelSelector, matchLabelKeys = [] }: PodAffinityTerm, labels: Labels): LabelSelector {
  const own = Object.entries(labels).filter(([key]) => matchLabelKeys.includes(key));
  return { ...labelSelector, matchLabels: { ...labelSelector?.matchLabels, ...Object.fromEntries(own) } };
}

/** Whether a rule counts the pods in the namespace default. One that names no namespace counts those in its own. */
function coversNamespace({ namespaces = [], namespaceSelector }: PodAffinityTerm): boolean {
  if (namespaces.includes('default')) return true;
  if (namespaceSelector) return matches(namespaceSelector, { 'kubernetes.io/metadata.name': 'default' });
  return namespaces.length === 0;
}

async function keepsReplicasApart(look: Look): Promise<void> {
  const { metadata, spec } = (await read(look, 'Deployment', 'storefront')).spec.template;
  const labels = metadata?.labels ?? {};
  const terms = spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const constraints = spec?.topologySpreadConstraints?.filter((each) => each.whenUnsatisfiable === 'DoNotSchedule');
  const rules: (PodAffinityTerm & { maxSkew?: number })[] = [...terms, ...(constraints ?? [])];
  must(rules.length > 0, 'The pod template has no rule about other pods that the scheduler must obey.');
  for (const rule of rules) {
    must(rule.labelSelector, 'The rule has no selector, so it counts no pods.');
    selectsComponent('The rule', selectorOf(rule, labels), 'storefront');
  }
  const perNode = rules.filter(({ topologyKey }) => topologyKey === 'kubernetes.io/hostname');
  must(perNode.length > 0, `The rule separates pods by ${rules[0]?.topologyKey}, which does not identify a node.`);
  const counting = perNode.filter((rule) => coversNamespace(rule) && matches(rule.labelSelector, labels));
  must(counting.length > 0, "The rule does not count the storefront's pods.");
  must(
    counting.some(({ maxSkew = 1 }) => maxSkew === 1),
    `The rule allows a skew of ${counting[0]?.maxSkew}, so both replicas can share a node.`,
  );
  const [first, second] = (await deployed(look, 'storefront', 2)).pods.map((pod) => pod.spec.nodeName);
  must(first !== second, `Both replicas run on ${first}. The rule counted old pods when they were scheduled.`);
}

async function allowsOneEviction(look: Look): Promise<void> {
  const { spec } = await read(look, 'PodDisruptionBudget', 'storefront');
  await deployed(look, 'storefront', 2);
  const { metadata, status } = await budgetOf(look, 'storefront');
  same("The budget that selects the storefront's pods", metadata.name, 'storefront');
  selectsComponent('The budget', spec?.selector, 'storefront');
  const allowed = status?.disruptionsAllowed ?? 0;
  must(allowed === 1, `The budget allows ${count(allowed, 'eviction')} while both replicas are ready.`);
}

export const checks: Record<string, Check> = {
  storefront: goal(async (look) => {
    const { pod, container, pods } = await deployed(look, 'storefront', 2);
    for (const file of ['index.html', 'open.html']) {
      const { source } = fileAt(pod, container, '/usr/share/nginx/html', file, 'shop-pages');
      same(`The source of ${file}`, source, keyIn('ConfigMap', 'shop-pages', file));
    }
    for (const { spec } of pods) {
      const cpuLimit = amountOf(spec, 'limits', 'cpu');
      must(!cpuLimit, `The storefront is throttled at ${cpuLimit} CPU.`);
      sameQuantity('The reserved CPU', amountOf(spec, 'requests', 'cpu'), '50m');
      sameQuantity('The reserved memory', amountOf(spec, 'requests', 'memory'), '32Mi');
      sameQuantity('The most memory that a pod may use', amountOf(spec, 'limits', 'memory'), '64Mi');
    }
    await serves(look, pods);
  }),

  probes: goal(async (look) => {
    const { container } = await deployed(look, 'storefront', 2);
    const { readinessProbe, livenessProbe, startupProbe } = container;
    must(readinessProbe, 'A storefront pod gets customers as soon as its container runs.');
    must(readinessProbe.httpGet, 'The readiness probe requests no page.');
    probesHttp(container, 'readinessProbe', '/open.html', 80);
    for (const probe of [livenessProbe, startupProbe])
      must(!JSON.stringify(probe ?? {}).includes('open.html'), 'A missing /open.html would restart the container.');
    must(livenessProbe, 'Nothing restarts a container that no longer accepts connections.');
    const { tcpSocket, periodSeconds, failureThreshold } = livenessProbe;
    must(tcpSocket, 'The liveness probe does more than open a connection.');
    must(!tcpSocket.host, `The liveness probe connects to ${tcpSocket.host} instead of the pod's IP address.`);
    same('The port of the liveness probe', portNumber(container, tcpSocket.port), 80);
    must(
      periodSeconds === 5 && failureThreshold === 6,
      `The liveness probe runs every ${periodSeconds} s, and restarts the container at failure ${failureThreshold}.`,
    );
  }),

  apart: goal(keepsReplicasApart),

  budget: goal(allowsOneEviction),

  autoscaler: goal(async (look) => {
    const { spec } = await read(look, 'HorizontalPodAutoscaler', 'catalog');
    const { scaleTargetRef, minReplicas, maxReplicas, metrics = [], behavior } = spec!;
    const { apiVersion = 'no API version', kind, name } = scaleTargetRef;
    same("The autoscaler's target", `${kind} ${name} (${apiVersion})`, 'Deployment catalog (apps/v1)');
    for (const other of await all(look, 'HorizontalPodAutoscaler'))
      must(
        other.metadata.name === 'catalog' || other.spec?.scaleTargetRef.name !== 'catalog',
        `The autoscaler ${other.metadata.name} also scales catalog.`,
      );
    must(minReplicas === 2 && maxReplicas === 5, `The autoscaler keeps ${minReplicas} to ${maxReplicas} pods.`);

    const { container, pods } = await deployed(look, 'catalog');
    for (const pod of pods) sameQuantity("A catalog pod's reserved CPU", amountOf(pod.spec, 'requests', 'cpu'), '100m');
    const { resource, containerResource } = metrics[0] ?? {};
    const metric = resource ?? containerResource;
    must(metrics.length === 1 && metric?.name === 'cpu', 'The autoscaler follows a metric other than one for CPU.');
    if (containerResource) same('The measured container', containerResource.container, container.name);
    // A percentage of 100m is that many millicores.
    const { averageValue, averageUtilization } = metric.target;
    sameQuantity('The target per pod', averageValue ?? `${averageUtilization ?? 0}m`, '60m');

    const { stabilizationWindowSeconds = 300, selectPolicy } = behavior?.scaleDown ?? {};
    must(selectPolicy !== 'Disabled', 'The autoscaler never removes pods.');
    must(stabilizationWindowSeconds === 120, `The autoscaler removes pods after ${stabilizationWindowSeconds} s.`);
    must(pods.length >= 2, 'The autoscaler has not added the second pod yet.');
  }),

  survives: goal(async (look) => {
    await keepsReplicasApart(look);
    await allowsOneEviction(look);
    for (const name of components) {
      survivesNodeLoss(name, (await deployed(look, name)).pods);
      const deployment = await read(look, 'Deployment', name);
      survivesRollout(deployment);
      await survivesDrain(look, deployment);
    }
  }),

  drained: goal(async (look) => {
    const drain = await completedDrain(look);
    must(wasEvicted(look, drain, 'storefront'), `No storefront pod was evicted since ${drain.node} was cordoned.`);
    await deployed(look, 'storefront', 2);
    await deployed(look, 'catalog');
    await keptEndpoints(look, drain, components);
  }),
};
