// Why can't this pod reach that one? From the Service over the NetworkPolicies on both sides to DNS.

import type { Namespace, NetworkPolicy, NetworkPolicyPort, Pod, Service } from '../api/generated/types.ts';
import { formatLabels, selectorFromSet, selectorMatches } from '../api/labels.ts';
import { type Explanation, listed, type ObjectKey } from './explanation.ts';
import { peerInWords, portInWords } from './network-policy.ts';
import { explainPod } from './pod.ts';
import { keptApart, limits } from './policies.ts';
import { explainService, portsOf } from './service.ts';
import { find, keyOf, type World } from './world.ts';

/** Where a pod is spoken to. */
interface Door {
  port: number;
  name?: string | undefined;
  protocol: string;
}

/** Which policies stand between two pods, and on whose side. */
interface Bar {
  side: 'Ingress' | 'Egress';
  policies: readonly NetworkPolicy[];
}

const dnsDoor: Door = { port: 53, name: 'dns', protocol: 'UDP' };

/** The ports of a pod that a Service leads to; of a pod alone, those that it names. */
function doorsOf(pod: Pod, service?: Service): Door[] {
  const own = portsOf(pod).map(({ containerPort, name, protocol = 'TCP' }) => ({
    port: containerPort,
    name,
    protocol,
  }));
  if (!service) return own;
  return (service.spec.ports ?? []).flatMap(({ port, targetPort = port, protocol = 'TCP' }) => {
    const found = own.filter((each) => each.protocol === protocol && [each.port, each.name].includes(targetPort));
    return found.length > 0 || typeof targetPort === 'string' ? found : [{ port: targetPort, protocol }];
  });
}

const isOpen = ({ port, endPort, protocol = 'TCP' }: NetworkPolicyPort, door: Door): boolean =>
  protocol === door.protocol &&
  (port === undefined ||
    port === door.name ||
    port === door.port ||
    (endPort !== undefined && Number(port) <= door.port && door.port <= endPort));

/** A policy with those of its rules that open one of the doors; with all of them if no door is known. */
function rulesFor(policy: NetworkPolicy, doors: readonly Door[]): NetworkPolicy {
  const opens = ({ ports = [] }: { ports?: NetworkPolicyPort[] }) =>
    doors.length === 0 || ports.length === 0 || ports.some((each) => doors.some((door) => isOpen(each, door)));
  const { ingress, egress } = policy.spec;
  return {
    ...policy,
    spec: {
      ...policy.spec,
      ...(ingress && { ingress: ingress.filter(opens) }),
      ...(egress && { egress: egress.filter(opens) }),
    },
  };
}

const named = ({ metadata }: Pod | Service, home: string | undefined) =>
  metadata.namespace === home ? metadata.name : `${metadata.name} in ${metadata.namespace}`;

/** @param to a Pod or a Service */
export async function explainReach(world: World, from: ObjectKey, to: ObjectKey): Promise<Explanation | undefined> {
  const [caller, called] = [await find<Pod>(world, from), await find<Pod | Service>(world, to)];
  if (!caller || !called) return undefined;
  const home = caller.metadata.namespace;
  const service = to.kind === 'Service' ? (called as Service) : undefined;
  let targets: Pod[] = [called as Pod];
  if (service) {
    const why = await explainService(world, service);
    if (why.state !== 'well')
      return { ...why, sentence: `${to.name} answers nobody. ${why.sentence}`, about: why.about ?? to };
    const { selector } = service.spec;
    targets = (await world.list<Pod>('Pod', to.namespace)).filter(
      ({ metadata }) => selector && selectorMatches(selectorFromSet(selector), metadata.labels),
    );
  } else {
    const why = await explainPod(world, called as Pod);
    if (why.state !== 'well')
      return { ...why, sentence: `${to.name} is not ready. ${why.sentence}`, about: why.about ?? to };
  }
  const policies = await world.list<NetworkPolicy>('NetworkPolicy');
  const namespaces = await world.list<Namespace>('Namespace');
  const barFor = (other: Pod, doors: readonly Door[]): Bar | undefined => {
    if (other.metadata.name === from.name && other.metadata.namespace === home) return undefined;
    const open = policies.map((policy) => rulesFor(policy, doors));
    for (const side of ['Ingress', 'Egress'] as const) {
      const closing = policies.filter((_, i) => {
        const policy = open[i]!;
        if (!limits(policy, side)) return false;
        const alone = { ...policy, spec: { ...policy.spec, policyTypes: [side] } };
        const apart = keptApart(alone, open, [caller, other], namespaces);
        return apart.some(({ from: one }) => one === `${home}/${from.name}`);
      });
      if (closing.length > 0) return { side, policies: closing };
    }
    return undefined;
  };
  const bars = targets.map((target) => barFor(target, doorsOf(target, service)));
  const [target] = targets;
  const [bar] = bars;
  if (target && bar && bars.every(Boolean)) {
    const apart = barFor(target, []);
    return apart ? forbidden(caller, target, apart) : closed(caller, target, bar, doorsOf(target, service));
  }
  const dns = (await world.list<Pod>('Pod', 'kube-system')).filter(
    ({ metadata }) => metadata.labels?.['k8s-app'] === 'kube-dns',
  );
  const silent = service ? dns.map((each) => barFor(each, [dnsDoor])) : [];
  const closing = silent[0]?.policies;
  if (closing && silent.every(Boolean))
    return {
      state: 'stuck',
      sentence: `It may connect to ${named(called, home)}, but cannot look up its name: ${policiesInWords(closing)} ${closing.length === 1 ? 'does' : 'do'} not let it ask the pods of DNS.`,
      mend: { words: 'Allow egress to kube-system on port 53, UDP and TCP.' },
      about: keyOf({ ...closing[0]!, kind: 'NetworkPolicy' }),
    };
  return { state: 'well', sentence: `Nothing keeps it from ${named(called, home)}: no NetworkPolicy forbids it.` };
}

const policiesInWords = (policies: readonly NetworkPolicy[]) =>
  `the NetworkPolic${policies.length === 1 ? 'y' : 'ies'} ${listed(policies.map(({ metadata }) => `\`${metadata.name}\``))}`;

const rulesOf = ({ side, policies }: Bar) =>
  policies.flatMap(
    ({ spec }): { ports?: NetworkPolicyPort[] }[] => (side === 'Ingress' ? spec.ingress : spec.egress) ?? [],
  );

/** They may speak to each other, but not on these ports. */
function closed(caller: Pod, target: Pod, bar: Bar, doors: readonly Door[]): Explanation {
  const { side, policies } = bar;
  const open = rulesOf(bar)
    .flatMap(({ ports = [] }) => ports)
    .map(portInWords);
  const one = side === 'Ingress' ? target : caller;
  return {
    state: 'stuck',
    sentence: `${policiesInWords(policies).replace(/^t/, 'T')} ${policies.length === 1 ? 'lets' : 'let'} ${one.metadata.name} ${side === 'Ingress' ? 'be called' : 'call'} only on ${listed([...new Set(open)])}; ${target.metadata.name} listens on ${listed(doors.map(({ port, protocol }) => `${protocol} ${port}`))}.`,
    mend: {
      words: `Add the port to a rule for ${side === 'Ingress' ? caller.metadata.name : target.metadata.name}.`,
      command: describing(policies),
    },
    about: keyOf({ ...policies[0]!, kind: 'NetworkPolicy' }),
  };
}

const describing = ([first]: readonly NetworkPolicy[]) =>
  `kubectl describe networkpolicy ${first?.metadata.name} -n ${first?.metadata.namespace}`;

function forbidden(caller: Pod, target: Pod, { side, policies: closing }: Bar): Explanation {
  const peers = closing.flatMap(({ spec }) =>
    side === 'Ingress'
      ? (spec.ingress ?? []).flatMap(({ from = [] }) => from)
      : (spec.egress ?? []).flatMap(({ to = [] }) => to),
  );
  const [one, other] = side === 'Ingress' ? [target, caller] : [caller, target];
  const only = peers.length === 0 ? 'nobody' : `only ${listed([...new Set(peers.map(peerInWords))])}`;
  const own = (other.metadata.labels ?? {}) as Record<string, string>;
  const labels = Object.keys(own).length > 0 && formatLabels(own);
  return {
    state: 'stuck',
    sentence: `${policiesInWords(closing).replace(/^t/, 'T')} ${closing.length === 1 ? 'lets' : 'let'} ${one.metadata.name} ${side === 'Ingress' ? 'be called by' : 'call'} ${only}; ${other.metadata.name} has ${labels ? `the labels \`${labels}\`` : 'no labels'}${other.metadata.namespace === one.metadata.namespace ? '' : ` and is in the namespace ${other.metadata.namespace}`}.`,
    mend: {
      words: `Add a rule for ${other.metadata.name} to the policy, or give it the labels that are allowed.`,
      command: describing(closing),
    },
    about: keyOf({ ...closing[0]!, kind: 'NetworkPolicy' }),
  };
}
