// Why a Service answers nobody: from the selector over the pods to their ports.

import type { EndpointSlice, Pod, Service } from '../api/generated/types.ts';
import { formatLabels, selectorFromSet, selectorMatches } from '../api/labels.ts';
import { isIp } from '../api/names.ts';
import { counted, type Explanation, inNamespace, listed } from './explanation.ts';
import { explainPod } from './pod.ts';
import { find, keyOf, type World } from './world.ts';

type Labels = Record<string, string>;

export async function explainService(world: World, service: Service): Promise<Explanation> {
  const { metadata, spec } = service;
  const namespace = metadata.namespace;
  if (spec?.type === 'ExternalName')
    return isIp(spec.externalName ?? '')
      ? {
          state: 'stuck',
          sentence: `Its externalName \`${spec.externalName}\` is taken for a name, not for an address, and nobody has that name.`,
          mend: { words: 'For an address, use a Service without a selector, and write an EndpointSlice for it.' },
        }
      : { state: 'well', sentence: `It is another name for \`${spec.externalName}\`, and has no pods of its own.` };
  const slices = (await world.list<EndpointSlice>('EndpointSlice', namespace)).filter(
    (slice) => slice.metadata.labels?.['kubernetes.io/service-name'] === metadata.name,
  );
  const endpoints = slices.flatMap((slice) => slice.endpoints ?? []);
  const ready = endpoints.filter(({ conditions }) => conditions?.ready !== false);
  const selector = spec?.selector as Labels | undefined;
  if (!selector || Object.keys(selector).length === 0)
    return ready.length > 0
      ? {
          state: 'well',
          sentence: `It has no selector, and leads to ${counted(ready.length, 'address', 'addresses')} that somebody wrote into its EndpointSlice.`,
        }
      : {
          state: 'stuck',
          sentence:
            'It has no selector, so no pods stand behind it, and nobody has written an EndpointSlice for it by hand.',
          mend: { words: 'Give it a selector that matches the labels of its pods.' },
        };
  const pods = await world.list<Pod>('Pod', namespace);
  const chosen = pods.filter((pod) => selectorMatches(selectorFromSet(selector), pod.metadata.labels));
  if (chosen.length === 0) return explainSelector(service, selector, pods, await world.list<Pod>('Pod'));
  const named = explainPorts(service, chosen);
  if (named) return named;
  if (ready.length > 0) {
    const closed = closedPorts(service, chosen);
    return (
      closed ?? {
        state: 'well',
        sentence: `${counted(ready.length, 'pod')} ${ready.length === 1 ? 'answers' : 'answer'} for it.${withoutAddress(service)}`,
        ...unknownPorts(service, chosen),
      }
    );
  }
  const why = await explainPod(world, chosen[0]!);
  const who =
    chosen.length === 1
      ? `${chosen[0]!.metadata.name}, the only pod it selects, is`
      : `None of the ${chosen.length} pods it selects is`;
  return {
    ...why,
    state: why.state === 'well' ? 'waiting' : why.state,
    sentence:
      chosen.length === 1
        ? `${who} not ready. ${why.sentence}`
        : `${who} ready. ${chosen[0]!.metadata.name}: ${why.sentence}`,
    about: why.about ?? keyOf(chosen[0]!),
  };
}

/** The selector matches nothing: which pods are nearest, and in what they differ. */
function explainSelector(
  service: Service,
  selector: Labels,
  pods: readonly Pod[],
  everywhere: readonly Pod[],
): Explanation {
  const { name, namespace } = service.metadata;
  const wanted = `\`${formatLabels(selector)}\``;
  const command = `kubectl get pods${inNamespace(namespace)} --show-labels`;
  if (pods.length === 0 || !pods.some((pod) => agreeing(pod, selector).length > 0)) {
    const elsewhere = everywhere.find((pod) => selectorMatches(selectorFromSet(selector), pod.metadata.labels));
    if (elsewhere)
      return {
        state: 'stuck',
        sentence: `It selects ${wanted} in its own namespace ${namespace}, where no pod matches; such pods are in ${elsewhere.metadata.namespace}.`,
        mend: { words: `Create the Service in the namespace ${elsewhere.metadata.namespace}.` },
      };
  }
  if (pods.length === 0)
    return {
      state: 'stuck',
      sentence: `It selects ${wanted}, and there are no pods in the namespace ${namespace}.`,
      mend: { words: 'Create the pods, for example with a Deployment.' },
    };
  const best = Math.max(...pods.map((pod) => agreeing(pod, selector).length));
  const near = pods.filter((pod) => agreeing(pod, selector).length === best);
  const example = near[0]!.metadata.labels ?? {};
  const differ = Object.entries(selector).filter(([key, value]) => example[key] !== value);
  const how = differ.map(([key, value]) =>
    example[key] === undefined ? `have no label \`${key}\`` : `have \`${key}=${example[key]}\` instead of \`${value}\``,
  );
  const same = best > 0 || differ.some(([key]) => example[key] !== undefined);
  const first = differ.find(([key]) => example[key] !== undefined);
  const patch =
    first &&
    `kubectl patch service ${name} -n ${namespace} -p '{"spec":{"selector":{"${first[0]}":"${example[first[0]]}"}}}'`;
  return {
    state: 'stuck',
    sentence: `Its selector ${wanted} matches 0 of ${counted(pods.length, 'pod')}${
      same
        ? `; the nearest (${listed(
            near.map((pod) => pod.metadata.name),
            2,
          )}) ${listed(how)}`
        : ''
    }.`,
    mend: { words: "Make the selector match the pods' labels.", command: patch ?? command },
  };
}

const agreeing = (pod: Pod, selector: Labels) =>
  Object.entries(selector).filter(([key, value]) => pod.metadata.labels?.[key] === value);

export const portsOf = (pod: Pod) =>
  [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].flatMap(({ ports }) => ports ?? []);

/** A targetPort by a name that no container port has. */
function explainPorts(service: Service, pods: readonly Pod[]): Explanation | undefined {
  for (const port of service.spec?.ports ?? []) {
    const target = port.targetPort;
    if (typeof target !== 'string' || /^\d*$/.test(target)) continue;
    if (pods.some((pod) => portsOf(pod).some(({ name }) => name === target))) continue;
    const names = [
      ...new Set(
        pods
          .flatMap(portsOf)
          .flatMap(({ name, containerPort }) => (name ? [`\`${name}\` (${containerPort})`] : [String(containerPort)])),
      ),
    ];
    return {
      state: 'stuck',
      sentence: `Its port ${port.port} leads to the container port named \`${target}\`, and its pods have none of that name${names.length > 0 ? `; they have ${listed(names)}` : ''}.`,
      mend: { words: 'Correct targetPort of the Service, or name the port in the pods.' },
    };
  }
  return undefined;
}

/** Endpoints are there, but no container says that it listens on the port they are reached at. */
function closedPorts(service: Service, pods: readonly Pod[]): Explanation | undefined {
  for (const port of service.spec?.ports ?? []) {
    const target = Number(port.targetPort ?? port.port);
    const open = [...new Set(pods.flatMap(portsOf).map(({ containerPort }) => containerPort))];
    if (!Number.isInteger(target) || target === 0 || open.length === 0 || open.includes(target)) continue;
    return {
      state: 'stuck',
      sentence: `It has endpoints, but sends to port ${target}, and its pods say that they listen on ${listed(open.map(String))}: connections are probably refused.`,
      mend: {
        words: `Set targetPort to ${open[0]}.`,
        command: `kubectl patch service ${service.metadata.name} -n ${service.metadata.namespace} --type=json -p '[{"op":"replace","path":"/spec/ports/${service.spec?.ports?.indexOf(port)}/targetPort","value":${open[0]}}]'`,
      },
    };
  }
  return undefined;
}

/** The Service that an Ingress or a webhook names, or why it does not serve. */
export async function explainBackend(
  world: World,
  namespace: string | undefined,
  name: string,
  port?: { name?: string; number?: number },
): Promise<Explanation | undefined> {
  const service = await find<Service>(world, { kind: 'Service', namespace, name });
  if (!service)
    return {
      state: 'stuck',
      sentence: `It sends to the Service \`${name}\`, and there is none of that name in the namespace ${namespace}.`,
      mend: { words: 'Create the Service, or correct the name.', command: `kubectl get services -n ${namespace}` },
    };
  const wanted = port?.name ?? port?.number;
  const ports = service.spec.ports ?? [];
  if (wanted !== undefined && ports.length > 0 && !ports.some((each) => each.name === wanted || each.port === wanted))
    return {
      state: 'stuck',
      sentence: `It sends to port ${wanted} of the Service \`${name}\`, which has only ${listed(ports.map((each) => String(each.port)))}.`,
      mend: { words: 'Name the port of the Service there, not that of its pods.' },
      about: keyOf(service),
    };
  const why = await explainService(world, service);
  return why.state === 'well'
    ? undefined
    : { ...why, sentence: `It sends to the Service \`${name}\`. ${why.sentence}`, about: why.about ?? keyOf(service) };
}

/** Pods need not name their ports, and then a wrong targetPort cannot be seen in any object. */
function unknownPorts({ spec }: Service, pods: readonly Pod[]): Pick<Explanation, 'facts'> {
  if (pods.some((pod) => pod.spec.containers.some(({ ports }) => ports?.length)) || !spec?.ports?.length) return {};
  const targets = listed(spec.ports.map(({ port, targetPort }) => String(targetPort ?? port)));
  return { facts: [`Its pods name no ports: whether they listen on ${targets} shows only when somebody asks.`] };
}

/** Why the EXTERNAL-IP of a LoadBalancer is <pending>. */
function withoutAddress({ spec, status }: Service): string {
  if (spec.type !== 'LoadBalancer' || status?.loadBalancer?.ingress?.length) return '';
  const why = spec.loadBalancerClass
    ? `: it waits for a load balancer of the class \`${spec.loadBalancerClass}\``
    : spec.loadBalancerIP
      ? `: it asks for ${spec.loadBalancerIP}, which the load balancer has not given it. Without loadBalancerIP any will do`
      : ' yet';
  return ` It has no address for the outside${why}.`;
}
