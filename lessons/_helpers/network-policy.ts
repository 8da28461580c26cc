// Compares the sets of connections that NetworkPolicies allow. A rule tests only the labels and ports that it names, so
// those values, and one that it does not name, represent all pods and ports. A search over them is therefore exhaustive.

import { limits } from '../../src/explain/diagnose/network/isolation.ts';
import { rulesOf } from '../../src/explain/diagnose/network/network-policy.ts';
import { describePeer } from '../../src/explain/diagnose/network/policy-causes.ts';
import type * as api from '../../src/kubernetes/api/generated/types.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';

type Value = string | number | undefined;
type Rule = ReturnType<typeof rulesOf>[number];
type Example = Map<string, Value>;

/** A condition on one variable: `peer`, `protocol`, `port`, or a label as `OWNER:KEY`. */
interface Constraint {
  variable: string;
  /** A value from each class that `holds` distinguishes. */
  values: Value[];
  holds(value: Value): boolean;
}

export const nameLabel = 'kubernetes.io/metadata.name';
/** Not a valid label value, so no selector names it. */
const other = '<other>';
const maxPort = 65535;

/** Values that meet all of `required`, and violate a constraint in each list of `excluded`. */
function findExample(required: Constraint[], excluded: Constraint[][] = []): Example | undefined {
  const example: Example = new Map();
  for (const variable of new Set(required.map((each) => each.variable))) {
    const own = required.filter((each) => each.variable === variable);
    const possible = own.flatMap(({ values }) => values).filter((value) => own.every(({ holds }) => holds(value)));
    if (possible.length === 0) return undefined;
    example.set(variable, possible[0]);
  }
  // A list that contradicts `required` is violated already. For the others, try violating each constraint in turn.
  const [first, ...rest] = excluded.filter((each) => findExample([...required, ...each]));
  if (!first) return example;
  for (const [index, constraint] of first.entries()) {
    const negated = { ...constraint, holds: (value: Value) => !constraint.holds(value) };
    const found = findExample([...required, ...first.slice(0, index), negated], rest);
    if (found) return found;
  }
  return undefined;
}

function labelConstraints(owner: string, selector: api.LabelSelector = {}): Constraint[] {
  const { matchLabels = {}, matchExpressions = [] } = selector;
  const equalities = Object.entries(matchLabels).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
  return [...equalities, ...matchExpressions].map((expression) => ({
    variable: `${owner}:${expression.key}`,
    values: [undefined, ...(expression.values ?? []), other],
    holds: (value) => {
      const labels = value === undefined ? {} : { [expression.key]: `${value}` };
      return matches({ matchExpressions: [expression] }, labels);
    },
  }));
}

function labelsIn(example: Example, owner: string) {
  const prefix = `${owner}:`;
  return [...example]
    .filter(([variable]) => variable.startsWith(prefix))
    .map(([variable, value]) => ({ key: variable.slice(prefix.length), value }));
}

function withLabels(noun: string, example: Example, owner: string): string {
  const labels = labelsIn(example, owner).map(({ key, value }) =>
    value === undefined ? `no label ${key}` : `${key}=${value}`,
  );
  return labels.length > 0 ? `${noun} with ${labels.join(' and ')}` : noun;
}

/** Describes a possible pod that the first selector matches and the second does not. */
export function podOutside(selector: api.LabelSelector | undefined, excluded: api.LabelSelector | undefined) {
  const example = findExample(labelConstraints('pod', selector), [labelConstraints('pod', excluded)]);
  return example && withLabels('a pod', example, 'pod');
}

/** A named port is a value of its own, since a pod can give the name to any number. */
function portConstraints({ protocol = 'TCP', port, endPort }: api.NetworkPolicyPort): Constraint[] {
  const isNumeric = typeof port === 'number';
  const low = isNumeric ? port : 1;
  const high = isNumeric ? (endPort ?? port) : maxPort;
  const numbers = [low, high, high + 1, low - 1].filter((each) => each >= 1 && each <= maxPort);
  return [
    { variable: 'protocol', values: ['TCP', 'UDP', 'SCTP'], holds: (value) => value === protocol },
    {
      variable: 'port',
      values: typeof port === 'string' ? [port, ...numbers] : numbers,
      holds: (value) => {
        if (isNumeric) return Number(value) >= low && Number(value) <= high;
        return !port || value === port;
      },
    },
  ];
}

/**
 * The labels of each namespace to consider: the existing ones by name, and a hypothetical one for each selector that a
 * future namespace could match. A hypothetical namespace shares no label with an existing one, because labelling a
 * namespace is a valid way to identify it.
 */
function possibleNamespaces(existing: readonly api.Namespace[], peers: readonly api.NetworkPolicyPeer[]) {
  const found = new Map(existing.map(({ metadata }) => [metadata.name ?? '', metadata.labels]));
  const taken = [...found.values()]
    .flatMap((labels) => Object.entries(labels ?? {}))
    .map(([key, value]) => labelConstraints('ns', { matchLabels: { [key]: value } }));
  const named = labelConstraints('ns', { matchExpressions: [{ key: nameLabel, operator: 'Exists' }] });
  for (const { namespaceSelector } of peers) {
    if (!namespaceSelector) continue;
    const required = [...labelConstraints('ns', namespaceSelector), ...named];
    const relevant = taken.filter(([label]) => required.some(({ variable }) => variable === label?.variable));
    const example = findExample(required, relevant);
    if (!example) continue;
    const labels = labelsIn(example, 'ns').filter(({ value }) => value !== undefined);
    found.set(
      withLabels('a namespace', example, 'ns'),
      Object.fromEntries(labels.map(({ key, value }) => [key, `${value}`])),
    );
  }
  return found;
}

interface Comparison {
  /** It must isolate the wanted pods and allow the wanted connections by itself. */
  policy: api.NetworkPolicy;
  /** All policies of its namespace. None may allow those pods anything more. */
  policies: readonly api.NetworkPolicy[];
  namespaces: readonly api.Namespace[];
  /** Without ipBlocks or named ports, and with namespaces selected by name. */
  wanted: api.NetworkPolicy['spec'];
  side: 'Ingress' | 'Egress';
  /** Limits the comparison to some peers. It gets the name of a namespace, or a description of any other peer. */
  includes?: (peer: string) => boolean;
}

/** Describes a connection that is allowed and not wanted, or wanted and not allowed. */
export function policyDifference({ policy, policies, namespaces, wanted, side, includes = () => true }: Comparison) {
  const { name, namespace: home } = policy.metadata;
  const unselected = podOutside(wanted.podSelector, policy.spec.podSelector);
  if (unselected) return `The NetworkPolicy ${name} does not apply to ${unselected}.`;
  if (!limits(policy, side)) return `The NetworkPolicy ${name} does not have ${side} in its policyTypes.`;

  const active = policies.filter((each) => limits(each, side));
  const peers = active.flatMap(({ spec }) => rulesOf(spec, side)).flatMap((rule) => rule.peers);
  const labels = possibleNamespaces(namespaces, peers);
  const blocks = peers.filter(({ ipBlock }) => ipBlock).map((peer) => describePeer(peer, home));
  const values = ['any IP address', ...labels.keys(), ...blocks];
  const peerIs = (holds: (peer: string) => boolean): Constraint => ({
    variable: 'peer',
    values,
    holds: (value) => holds(`${value}`),
  });
  const peerConstraints = (peer: api.NetworkPolicyPeer) => [
    peerIs((value) => {
      if (peer.ipBlock) return value === describePeer(peer, home);
      return peer.namespaceSelector
        ? labels.has(value) && matches(peer.namespaceSelector, labels.get(value))
        : value === home;
    }),
    ...labelConstraints('peer', peer.podSelector),
  ];
  // An empty list of peers or ports allows all of them.
  const orAny = (alternatives: Constraint[][]) => (alternatives.length > 0 ? alternatives : [[]]);
  const ofRule = (rule: Rule) =>
    orAny(rule.peers.map(peerConstraints)).flatMap((peer) =>
      orAny(rule.ports.map(portConstraints)).map((port) => [...peer, ...port]),
    );
  const allowedBy = (spec: typeof wanted) =>
    rulesOf(spec, side)
      .flatMap(ofRule)
      .map((each) => [...labelConstraints('pod', spec.podSelector), ...each]);

  const scope = [...labelConstraints('pod', wanted.podSelector), peerIs(includes)];
  const connectionOutside = (spec: typeof wanted, excluded: typeof wanted) => {
    const example = allowedBy(spec)
      .map((each) => findExample([...scope, ...each], allowedBy(excluded)))
      .find(Boolean);
    if (!example) return undefined;
    const peer = `${example.get('peer')}`;
    const local = withLabels('a pod', example, 'pod');
    const remote = labels.has(peer) ? `${withLabels('a pod', example, 'peer')} in ${peer}` : peer;
    const direction = side === 'Egress' ? `from ${local} to ${remote}` : `from ${remote} to ${local}`;
    const protocol = example.get('protocol') ?? 'any port';
    const port = example.has('port') ? ` port ${example.get('port')}` : '';
    return `Traffic ${direction} on ${protocol}${port}`;
  };
  const missing = connectionOutside(wanted, policy.spec);
  if (missing) return `${missing} is not allowed by the NetworkPolicy ${name}.`;
  for (const { metadata, spec } of active) {
    const excess = connectionOutside(spec, wanted);
    if (excess) return `${excess} is allowed by the NetworkPolicy ${metadata.name}, and must not be.`;
  }
  return undefined;
}
