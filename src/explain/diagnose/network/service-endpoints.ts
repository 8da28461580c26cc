// Checks a Service from its selector to its pods' ports. It does not diagnose those pods, so a pod's own diagnosis can
// use it.

import type { EndpointSlice, Endpoints, Pod, Service } from '../../../api/generated/types.ts';
import { isReady } from '../../../api/helpers/readiness.ts';
import { isIp } from '../../../api/names.ts';
import { formatLabels } from '../../../api/selection/labels.ts';
import { attempt } from '../../../lib/errors.ts';
import { pluralize } from '../../../lib/pluralize.ts';
import { argsOf, type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { code, type Explanation, type Finding, finding, formatList, stuckOn } from '../../explanation.ts';
import { checkTargetPort, samplePods, unknownPortName } from './service-ports.ts';
import { selectedPods, selectorMismatch } from './service-selector.ts';
import { describeSelection, mixedApplications } from './service-workloads.ts';

/** If no selected pod is ready, `about` is one of them. */
export async function checkService(reader: ClusterReader, service: Service): Promise<Explanation> {
  const { metadata, spec } = service;
  if (spec.type === 'ExternalName') return checkExternalName(reader, spec.externalName ?? '');
  const slices = (await reader.list<EndpointSlice>('EndpointSlice', metadata.namespace)).filter(
    (slice) => slice.metadata.labels?.['kubernetes.io/service-name'] === metadata.name,
  );
  const ready = slices
    .flatMap((slice) => slice.endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false).length;
  if (Object.keys(spec.selector ?? {}).length === 0) return checkManualEndpoints(service, slices, ready);

  const pods = await selectedPods(reader, service);
  const [first] = pods;
  if (!first) {
    return stuckOn((await replacedEndpoints(reader, service, pods)) ?? (await selectorMismatch(reader, service)));
  }
  const named = unknownPortName(service, pods);
  if (named) return named;
  if (ready > 0) {
    const why = await checkPorts(reader, service, pods.filter(isReady), ready);
    const replaced = await replacedEndpoints(reader, service, pods);
    if (!replaced) return why;
    // A Service that works may have moved from manual endpoints to pods on purpose.
    return why.state === 'ok'
      ? { ...why, facts: [replaced.text, ...(why.facts ?? [])] }
      : { ...stuckOn(replaced), facts: [why.sentence] };
  }
  if (pods.some(isReady)) {
    return { state: 'waiting', sentence: 'It selects a ready pod, but its EndpointSlice lists no ready endpoint yet.' };
  }
  return {
    state: 'waiting',
    sentence:
      pods.length === 1
        ? `${first.metadata.name}, the only pod it selects, is not ready.`
        : `None of the ${pods.length} pods it selects is ready.`,
    fix: { text: 'Check the pod.', command: `kubectl describe pod ${argsOf(first)}` },
    about: keyOf({ ...first, kind: 'Pod' }),
  };
}

/** The endpoints controller overwrites the addresses of an applied Endpoints object, but keeps its annotations. */
async function replacedEndpoints(
  reader: ClusterReader,
  service: Service,
  pods: readonly Pod[],
): Promise<Finding | undefined> {
  const endpoints = await find(reader, { ...keyOf(service), kind: 'Endpoints' });
  const applied = endpoints?.metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'] ?? '{}';
  const ips = attempt(() =>
    (JSON.parse(applied) as Endpoints).subsets?.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip)),
  );
  if (!ips?.length || pods.some(({ status }) => ips.includes(status?.podIP ?? ''))) return undefined;
  const selector = formatLabels(service.spec.selector ?? {});
  const matching = formatList(pods.map(({ metadata }) => metadata.name)) || 'none';
  return finding(
    `Its Endpoints object was applied with ${formatList(ips)}. But the Service has the selector ${code(selector)}, so Kubernetes replaced that with the pods that match: ${matching}.`,
    "To use the applied addresses, remove the selector and apply the Endpoints again. Kustomize's commonLabels adds a selector to every Service; `labels` without includeSelectors does not.",
    `kubectl edit service ${argsOf(service)}`,
  );
}

async function checkPorts(
  reader: ClusterReader,
  service: Service,
  pods: readonly Pod[],
  ready: number,
): Promise<Explanation> {
  const { ports = [], clusterIP } = service.spec;
  const checks = await Promise.all(ports.map((port) => checkTargetPort(reader, service, port, pods)));
  const passed = checks.filter(({ state }) => state === 'ok');
  const fault = checks.find(({ state }) => state !== 'ok');
  // A headless Service may exist only for its DNS records.
  if (fault && passed.length === 0 && clusterIP !== 'None') return fault;

  const remapped = ports.find(({ port, targetPort }) => typeof targetPort === 'number' && targetPort !== port);
  const mixed = fault ? undefined : await mixedApplications(reader, service, samplePods(pods));
  const showsSelection = !fault && !mixed && pods.length > 0;
  const selection = showsSelection ? [await describeSelection(reader, service, pods)] : [];
  const fix = (fault ?? mixed)?.fix;
  const pending = pendingAddress(service);

  const warnings: string[] = [];
  if (fault) warnings.push(fault.sentence);
  if (clusterIP === 'None' && remapped) {
    warnings.push(
      `It is headless, so ports are not translated: clients must use ${remapped.targetPort}, not ${remapped.port}.`,
    );
  }
  if (mixed) warnings.push(mixed.text);
  if (pending) warnings.push(pending);
  return {
    state: 'ok',
    warning: warnings.length > 0,
    sentence: [`It has ${pluralize(ready, 'ready endpoint')}.`, ...warnings].join(' '),
    facts: [...passed.map(({ sentence }) => sentence), ...exposure(service, pods), ...selection],
    ...(fix && { fix }),
  };
}

function exposure({ spec }: Service, pods: readonly Pod[]): string[] {
  const nodePorts = (spec.ports ?? [])
    .filter(({ nodePort }) => nodePort)
    .map(({ port, nodePort }) => `${nodePort} (for port ${port})`);
  if (spec.type === 'ClusterIP' && !spec.externalIPs?.length) {
    return ['Its type is ClusterIP, so it opens no port on the nodes and has no external IP address.'];
  }
  if (nodePorts.length === 0) return [];
  const nodeNames = [...new Set(pods.map((pod) => pod.spec.nodeName ?? ''))];
  const nodes =
    spec.externalTrafficPolicy === 'Local'
      ? `With externalTrafficPolicy Local, only on ${formatList(nodeNames)}`
      : "On a node's IP address";
  return [`${nodes}, use the nodePort ${formatList(nodePorts)}.`];
}

async function checkExternalName(reader: ClusterReader, name: string): Promise<Explanation> {
  if (isIp(name)) {
    return stuckOn(
      finding(
        `Its externalName ${code(name)} is treated as a DNS name, not as an IP address.`,
        'For an IP address, use a Service without a selector and create an EndpointSlice for it.',
      ),
    );
  }

  const suggestion = (await reader.list('Service'))
    .map(({ metadata }) => `${metadata.name}.${metadata.namespace}.svc.cluster.local`)
    .find((full) => full.startsWith(`${name}.`));
  if (suggestion) {
    return stuckOn(
      finding(
        `Its externalName ${code(name)} is not fully qualified, and search domains do not apply to a CNAME.`,
        `Use ${suggestion}.`,
      ),
    );
  }
  return {
    state: 'ok',
    sentence: `It is a DNS alias (CNAME) for ${code(name)}: it selects no pods and translates no ports.`,
  };
}

function checkManualEndpoints({ spec }: Service, slices: readonly EndpointSlice[], ready: number): Explanation {
  if (ready === 0) {
    return stuckOn(
      finding(
        'It has no selector, and no EndpointSlice or Endpoints object of its name lists a ready endpoint.',
        'Give it a selector that matches the labels of its pods, or create an EndpointSlice for it.',
      ),
    );
  }

  const names = slices.flatMap(({ ports }) => ports ?? []).map(({ name }) => name ?? '');
  const unmatched = spec.ports?.find(({ name = '' }) => !names.includes(name));
  if (unmatched && spec.clusterIP !== 'None') {
    const naming = unmatched.name ? `is named ${code(unmatched.name)}` : 'has no name';
    return stuckOn(
      finding(
        `Its port ${unmatched.port} ${naming}, unlike any port of its endpoints. They are matched by name.`,
        'Give both ports the same name.',
      ),
    );
  }
  return {
    state: 'ok',
    sentence: `It has no selector; its EndpointSlices list ${pluralize(ready, 'ready endpoint')}.`,
  };
}

/** Why the EXTERNAL-IP of a LoadBalancer is <pending>. */
function pendingAddress({ spec, status }: Service): string | undefined {
  if (spec.type !== 'LoadBalancer' || status?.loadBalancer?.ingress?.length) return undefined;
  if (spec.loadBalancerClass) {
    return `It has no external IP address: it waits for a load balancer of the class ${code(spec.loadBalancerClass)}.`;
  }
  if (spec.loadBalancerIP) {
    return `It has no external IP address: the load balancer has not assigned the requested loadBalancerIP ${spec.loadBalancerIP}.`;
  }
  return 'It has no external IP address yet.';
}
