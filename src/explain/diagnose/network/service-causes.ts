// The causes that are in a Service. Unless their words name it, they call it "it".

import { pluralize } from '../../../base/lib/pluralize.ts';
import type { ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, formatList, joinSentences, namespaceFlag, type ObjectKey } from '../../explanation.ts';
import { netstatCommand } from '../../observation-text.ts';
import { type SimilarObjects, withSimilar } from '../../similar-objects.ts';
import { startingSlowly } from '../pods/slowness.ts';
import { argsAt, showLabels } from './observations.ts';

type Labels = Record<string, string>;
type Located = { object: ObjectKey };
type Selecting = Located & { selector: Labels };

/** A selector, and the workloads or bare pods that it covers. */
export type Selection = { selector: Labels; workloads: ObjectKey[] };

/** `serving` is set if the other pods are unrelated to these workloads. */
type PartlyServed = { pod: string; port: number; serving?: ObjectKey[] };

export const maxNamedPods = 2;

const labelsOf = (labels: Labels) => code(formatLabels(labels));

const describeWorkloads = (workloads: readonly ObjectKey[]) =>
  formatList(workloads.map(({ kind, name }) => `the ${kind === 'Pod' ? 'pod' : kind} ${code(name)}`));

const describeSelection = ({ selector, workloads }: Selection) =>
  `Its selector ${labelsOf(selector)} covers ${describeWorkloads(workloads)}.`;

const narrowSelector = ({ object }: Located) => ({
  text: 'Select a label that only the intended pods have.',
  command: showLabels(object),
});

export const serviceCauses = defineCauses({
  /** `elsewhere` and `namesake` are what a DNS name may have meant. */
  serviceMissing(
    cause: Located & { similar: SimilarObjects; elsewhere?: string | undefined; namesake?: string | undefined },
  ) {
    const { object, elsewhere, namesake } = cause;
    let hint = '';
    let advice = `Correct the name, or create the Service in the namespace ${object.namespace}.`;
    if (namesake === 'container') {
      hint = 'That is a container of this pod, and container names are not host names.';
      advice = 'The containers of a pod reach each other on localhost.';
    } else if (elsewhere) {
      hint = `There is one in ${elsewhere}, whose name from here is \`${object.name}.${elsewhere}\`.`;
    } else if (namesake) {
      hint = `There is a ${namesake} of that name, but that creates no DNS record.`;
      advice = 'Connect through a Service.';
    }
    const command = `kubectl get services${elsewhere ? ' -A' : namespaceFlag(object.namespace)}`;
    return {
      text: joinSentences(
        `There is no Service ${code(object.name)} in the namespace ${object.namespace}.`,
        hint,
        withSimilar('', cause.similar),
      ),
      advice: namesake === 'container' ? advice : { text: advice, command },
    };
  },
  serviceLacksPort({
    object,
    wanted,
    protocol,
    ports,
  }: Located & { wanted: number | string; protocol: string; ports: ServicePort[] }) {
    const mistaken = (['targetPort', 'nodePort'] as const).find((key) =>
      ports.some((each) => each[key] === wanted && each.port !== wanted),
    );
    const isName = typeof wanted === 'string';
    const offered = ports.map(
      ({ protocol = 'TCP', port, name }) => `${protocol} ${port}${isName && name ? ` (${name})` : ''}`,
    );
    const port = isName ? `port named ${code(wanted)}` : `${protocol} port ${wanted}`;
    return {
      text: `The Service ${code(object.name)} has no ${port}${mistaken ? ` (that is its ${mistaken})` : ''}; it has ${formatList(offered)}.`,
      advice: {
        text: `Use the Service's port, or give the Service port ${wanted}.`,
        command: `kubectl get service ${argsAt(object)}`,
      },
    };
  },
  clusterIpIgnoresPing: ({ object, ports }: Located & { ports: number[] }) =>
    `The ClusterIP of the Service ${code(object.name)} is virtual: it forwards only its ports (${formatList(ports.map(String))}) and does not respond to ping.`,

  // Its selector
  serviceSelectsEmptyWorkload: ({ object, selector, replicas }: Selecting & { replicas: number | undefined }) => ({
    text: `Its selector ${labelsOf(selector)} matches the pod template of the ${object.kind} ${code(object.name)}, which has no such pods.`,
    advice: {
      text:
        replicas === 0
          ? `Scale the ${object.kind} up: it has 0 replicas.`
          : `Find out why the ${object.kind} has no pods.`,
      command: `why ${object.kind.toLowerCase()} ${argsAt(object)}`,
    },
  }),
  serviceInOtherNamespace: ({ object, selector, elsewhere }: Selecting & { elsewhere: string }) => ({
    text: `It selects ${labelsOf(selector)} in its own namespace ${object.namespace}, where no pod matches; such pods are in ${elsewhere}.`,
    advice: `If it is meant for those, create the Service in the namespace ${elsewhere}.`,
  }),
  /** `nearest` are the pods that it may be meant for, which have `labels`. */
  serviceSelectsNoPod(cause: Selecting & { total: number; nearest: string[]; labels: Labels }) {
    const { object, selector, total, nearest, labels } = cause;
    if (total === 0) {
      return {
        text: `It selects ${labelsOf(selector)}, and there are no pods in the namespace ${object.namespace}.`,
        advice: 'Create the pods, for example with a Deployment.',
      };
    }
    const summary = `Its selector ${labelsOf(selector)} matches 0 of ${pluralize(total, 'pod')}`;
    if (Object.keys(labels).length === 0) {
      return {
        text: nearest[0] ? `${summary}; ${nearest[0]} has no labels.` : `${summary}.`,
        advice: { text: "Make the selector match the pods' labels, or label the pods.", command: showLabels(object) },
      };
    }
    const differences = Object.entries(selector)
      .filter(([key, value]) => labels[key] !== value)
      .map(([key, value]) =>
        key in labels ? `\`${key}=${labels[key]}\` instead of ${code(value)}` : `no label ${code(key)}`,
      );
    const instead = Object.keys(selector).some((key) => key in labels) ? '' : `, but ${labelsOf(labels)}`;
    return {
      text: `${summary}; the nearest (${formatList(nearest, maxNamedPods)}) ${nearest.length === 1 ? 'has' : 'have'} ${formatList(differences)}${instead}.`,
      advice: 'If the Service is meant for those pods, make the selector match their labels, or change the labels.',
    };
  },
  serviceSelectsSeparateData: (cause: Located & Selection & { claims: string[] }) => ({
    text: `${describeSelection(cause)} They have separate PVCs (${formatList(cause.claims.map(code))}), so unless they replicate, the data that a client sees depends on the pod that it reaches.`,
    advice: narrowSelector(cause),
  }),
  serviceSelectsOtherImages: (cause: Located & Selection & { images: string[] }) => ({
    text: `${describeSelection(cause)} They run different images (${formatList(cause.images.map(code))}), and connections are spread over all of them.`,
    advice: narrowSelector(cause),
  }),
  servicePartlyServed(cause: Located & Selection & PartlyServed) {
    const { object, pod, port, serving } = cause;
    const text = `${describeSelection(cause)} The pod ${pod} listens on targetPort ${port}, but not every pod does, so some connections are refused.`;
    const advice = serving && {
      text: `If the Service is only for ${describeWorkloads(serving)}, select a label that only those pods have. Otherwise, make the other pods listen on port ${port}.`,
      command: `kubectl edit service ${argsAt(object)}`,
    };
    return advice ? { text, advice } : text;
  },

  // Its endpoints
  serviceHasNoReadyPod: ({ pod, total }: { pod: ObjectKey; total: number }) => ({
    text:
      total === 1
        ? `${pod.name}, the only pod it selects, is not ready.`
        : `None of the ${total} pods it selects is ready.`,
    advice: { text: 'Find out why the pod is not ready.', command: `why pod ${argsAt(pod)}` },
  }),
  servicePodStartsSlowly: ({ pod }: { pod: string }) => ({
    text: `Its pod ${pod} ${startingSlowly}.`,
    advice: 'Wait, and try again.',
  }),
  serviceEndpointsLag: () => 'It selects a ready pod, but its EndpointSlice lists no ready endpoint yet.',
  serviceReplacedEndpoints: ({
    object,
    selector,
    applied,
    pods,
  }: Selecting & { applied: string[]; pods: string[] }) => ({
    text: `Its Endpoints object was applied with ${formatList(applied)}. But the Service has the selector ${labelsOf(selector)}, so Kubernetes replaced that with the pods that match: ${formatList(pods) || 'none'}.`,
    advice: {
      text: "To use the applied addresses, remove the selector and apply the Endpoints again. Kustomize's commonLabels adds a selector to every Service; `labels` without includeSelectors does not.",
      command: `kubectl edit service ${argsAt(object)}`,
    },
  }),
  serviceHasNoEndpoints: () => ({
    text: 'It has no selector, and no EndpointSlice or Endpoints object of its name lists a ready endpoint.',
    advice: 'Give it a selector that matches the labels of its pods, or create an EndpointSlice for it.',
  }),

  // Its ports
  endpointPortNameDiffers: ({ port }: { port: ServicePort }) => ({
    text: `Its port ${port.port} ${port.name ? `is named ${code(port.name)}` : 'has no name'}, unlike any port of its endpoints. They are matched by name.`,
    advice: 'Give both ports the same name.',
  }),
  targetPortNameUnknown({
    port,
    declared,
  }: {
    port: ServicePort;
    declared: { name?: string; containerPort: number }[];
  }) {
    const names = declared.map(({ name, containerPort }) =>
      name ? `${code(name)} (${containerPort})` : String(containerPort),
    );
    const existing = names.length > 0 ? `; they have ${formatList([...new Set(names)])}` : '';
    return {
      text: `Its port ${port.port} forwards to the container port named \`${port.targetPort}\`, and its pods have none of that name${existing}.`,
      advice: 'Correct targetPort of the Service, or name the port in the pods.',
    };
  },
  /** Without a `pod`, nothing is known about the ports of its pods. */
  targetPortUnconfirmed({
    object,
    port,
    pod,
    declared = [],
  }: Located & { port: ServicePort; pod?: ObjectKey; declared?: number[] }) {
    const text = `It forwards port ${port.port} to targetPort ${port.targetPort ?? port.port}, on which its pods may not listen`;
    if (!pod) return `${text}. To check them: why service ${argsAt(object)}`;
    return {
      text: `${text}: they declare ${formatList(declared.map(String))}.`,
      advice: {
        text: 'Set targetPort to the port that the program listens on, which netstat shows.',
        command: netstatCommand(argsAt(pod)),
      },
    };
  },
  headlessPortUntranslated: ({ port }: { port: ServicePort }) =>
    `It is headless, so ports are not translated: clients must use ${port.targetPort}, not ${port.port}.`,

  // Its type
  externalNameIsAddress: ({ value }: { value: string }) => ({
    text: `Its externalName ${code(value)} is treated as a DNS name, not as an IP address.`,
    advice: 'For an IP address, use a Service without a selector and create an EndpointSlice for it.',
  }),
  externalNameUnqualified: ({ value, full }: { value: string; full: string }) => ({
    text: `Its externalName ${code(value)} is not fully qualified, and search domains do not apply to a CNAME.`,
    advice: `Use ${full}.`,
  }),
  loadBalancerPending({ className, ip }: { className: string | undefined; ip: string | undefined }) {
    const text = 'It has no external IP address';
    if (className) return `${text}: it waits for a load balancer of the class ${code(className)}.`;
    return ip ? `${text}: the load balancer has not assigned the requested loadBalancerIP ${ip}.` : `${text} yet.`;
  },
});
