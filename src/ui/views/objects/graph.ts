// Builds the graph of owner references, selectors and references by name.
//
// Invariant: a workload's pods are one node, which exists even when empty, so pods do not change the graph's shape.

import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type { EndpointSlice, Pod, PodTemplateSpec } from '../../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { formatSelector, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import { objectKey } from '../../../tools/manifests/object.ts';
import { objectReferences, podDataReferences, podOf } from '../../../tools/manifests/references/rules.ts';
import { Field } from '../../../tools/manifests/rules/field.ts';
import { lacksPart, type NameReference, type SelectorReference } from '../../../tools/manifests/rules/reference.ts';
import type { KubeObject } from '../../state/kube.ts';
import { groupSimilar } from './grouping.ts';
import { podOwnerKinds } from './summary.ts';
import { type GraphEdge, type GraphNode, idOf, type ObjectGraph, type Objects } from './types.ts';
import { valuesAt } from './values-at.ts';

/** Edge states in increasing precedence. If several edges join two nodes, the one with the highest is kept. */
const precedence: readonly GraphEdge['state'][] = ['reserved', 'idle', 'ok', 'broken'];

function templateOf({ owner, objects }: GraphNode): PodTemplateSpec | undefined {
  const workload = owner ?? objects[0];
  if (!workload || !['CronJob', 'Deployment', ...podOwnerKinds].includes(qualifiedKind(workload))) return undefined;
  return podOf(workload)?.value as PodTemplateSpec | undefined;
}

const podsOf = ({ kind, objects }: GraphNode) => (kind === 'Pod' ? (objects as Pod[]) : []);

class Builder {
  readonly #objects: Objects;
  readonly #byId = new Map<string, KubeObject>();
  readonly #byUid = new Map<string | undefined, KubeObject>();
  readonly #nodeOf = new Map<KubeObject | undefined, GraphNode>();
  readonly #nodes = new Map<string, GraphNode>();
  readonly #edges = new Map<string, GraphEdge>();

  constructor(objects: Objects) {
    this.#objects = objects;
    for (const [kind, list] of objects)
      for (const object of list) {
        const { namespace, name, uid } = object.metadata;
        this.#byUid.set(uid, object);
        if (kind !== 'Pod') this.#byId.set(idOf({ kind, namespace, name }), object);
      }
  }

  build(shown: readonly KubeObject[]): ObjectGraph {
    for (const object of shown) this.#add(object);
    const nodes = [...this.#nodes.values()];
    for (const node of nodes) this.#linkOwners(node);
    // A Deployment or CronJob stands in for its pods until it has a dependent.
    const owners = new Set([...this.#edges.values()].map(({ from }) => from));
    const podNodes = nodes.filter((node) => node.kind === 'Pod' || (!owners.has(node.id) && templateOf(node)));
    const byNamespace = Map.groupBy(podNodes, ({ namespace }) => namespace);
    for (const node of podNodes) this.#linkPodReferences(node);
    for (const node of nodes) {
      const [object] = node.objects;
      if (!object || node.kind === 'Pod') continue;
      for (const reference of objectReferences(object)) {
        if (reference.by === 'name') this.#linkReference(node, reference, true);
        if (reference.by === 'selector') this.#linkSelector(node, reference, byNamespace.get(node.namespace) ?? []);
      }
      if (node.kind === 'EndpointSlice') this.#linkEndpoints(node);
    }
    return { nodes: [...this.#nodes.values()], edges: [...this.#edges.values()] };
  }

  #ensure(node: Omit<GraphNode, 'objects'>): GraphNode {
    if (!this.#nodes.has(node.id)) this.#nodes.set(node.id, { ...node, objects: [] });
    return this.#nodes.get(node.id)!;
  }

  #link(from: GraphNode, to: GraphNode, type: GraphEdge['type'], state: GraphEdge['state'] = 'ok'): void {
    const id = `${from.id}>${to.id}`;
    const known = this.#edges.get(id);
    if (!known || precedence.indexOf(state) > precedence.indexOf(known.state))
      this.#edges.set(id, { from: from.id, to: to.id, type, state });
  }

  #podGroup(owner: KubeObject, namespace: string | undefined): GraphNode {
    const id = `Pods of ${idOf({ ...objectKey(owner), namespace })}`;
    return this.#ensure({ id, type: 'group', kind: 'Pod', namespace, name: owner.metadata.name, owner });
  }

  #add(object: KubeObject): GraphNode {
    let node = this.#nodeOf.get(object);
    if (node) return node;
    const key = objectKey(object);
    const { ownerReferences = [], labels } = object.metadata;
    const reference = ownerReferences.find(({ controller }) => controller) ?? ownerReferences[0];
    const owner = key.kind === 'Pod' && reference && this.#byUid.get(reference.uid);
    const service = key.kind === 'EndpointSlice' && labels?.['kubernetes.io/service-name'];
    const id = service ? `EndpointSlices of ${idOf({ ...key, kind: 'Service', name: service })}` : idOf(key);
    node = owner ? this.#podGroup(owner, key.namespace) : this.#ensure({ ...key, id, type: 'object' });
    node.objects.push(object);
    this.#nodeOf.set(object, node);
    if (podOwnerKinds.includes(key.kind)) this.#link(node, this.#podGroup(object, key.namespace), 'owns');
    return node;
  }

  #linkOwners(node: GraphNode): void {
    const references = node.objects.flatMap(({ metadata }) => metadata.ownerReferences ?? []);
    for (const [uid, reference] of new Map(references.map((each) => [each.uid, each]))) {
      // A mirrored EndpointSlice is joined directly to its Service.
      if (reference.kind === 'Endpoints') continue;
      const owner = this.#byUid.get(uid);
      // An object of the same name with another UID is not the owner.
      const key = {
        id: `Owner ${uid}`,
        kind: qualifiedKind(reference),
        namespace: node.namespace,
        name: reference.name,
      };
      if (owner) this.#link(this.#add(owner), node, 'owns');
      else if (!this.#objects.has(key.kind)) this.#link(this.#ensure({ ...key, type: 'unloaded' }), node, 'owns');
      else this.#link(this.#ensure({ ...key, type: 'missing', problem: 'owner not found' }), node, 'owns', 'broken');
    }
  }

  #linkPodReferences(node: GraphNode): void {
    const pods = podsOf(node);
    for (const pod of pods)
      for (const reference of podDataReferences(pod)) this.#linkReference(node, reference, !isPodTerminal(pod));
    const workload = node.owner ?? node.objects[0];
    if (!workload || pods.length > 0) return;
    const needed = valuesAt(workload, 'spec.replicas')[0] !== 0;
    for (const reference of podDataReferences(workload)) this.#linkReference(node, reference, needed);
  }

  /** A reference that no current or future pod needs cannot be broken. */
  #linkReference(node: GraphNode, reference: NameReference, needed: boolean): void {
    const { kind, name, edge: type, optional, reversed, parts } = reference;
    if (!type || !name) return;
    const namespace = (reference.namespace ?? node.namespace) || undefined;
    const id = idOf({ kind, namespace, name });
    const object = this.#byId.get(id);
    if (!needed) {
      if (object) this.#link(node, this.#add(object), type, node.objects.length > 0 ? 'idle' : 'reserved');
      return;
    }
    const absent = this.#objects.has(kind) ? 'missing' : 'unloaded';
    const target = object ? this.#add(object) : this.#ensure({ id, kind, namespace, name, type: absent });
    const missingPart = object && parts?.find((part) => lacksPart(new Field(object), part));
    let problem: string | undefined;
    if (!optional && missingPart) problem = `no ${missingPart.noun} ${missingPart.field.text}`;
    else if (!optional && !object && absent === 'missing') problem = 'not found';
    if (problem) target.problem = problem;
    let state: GraphEdge['state'] = 'ok';
    if (problem) state = 'broken';
    else if (target.type === 'missing') state = 'idle';
    this.#link(reversed ? target : node, reversed ? node : target, type, state);
  }

  #linkEndpoints(node: GraphNode): void {
    // A slice that was written by hand belongs to its Service by label alone.
    const service = this.#nodes.get(node.id.replace('EndpointSlices of ', ''));
    if (service && service !== node) this.#link(service, node, 'selects');
    for (const { endpoints } of node.objects as EndpointSlice[])
      for (const { targetRef, conditions } of endpoints ?? []) {
        const pods = targetRef?.uid && this.#nodeOf.get(this.#byUid.get(targetRef.uid));
        if (pods) this.#link(node, pods, 'lists', conditions?.ready === false ? 'idle' : 'ok');
      }
  }

  #linkSelector(node: GraphNode, { selector, edge: type }: SelectorReference, candidates: readonly GraphNode[]): void {
    if (!selector || !type) return;
    const slices = this.#nodes.get(`EndpointSlices of ${node.id}`);
    let matched = selector.length === 0 || !this.#objects.has('Pod');
    for (const candidate of candidates) {
      const template = templateOf(candidate);
      const hasPods = podsOf(candidate).some(({ metadata }) => selectorMatches(selector, metadata.labels));
      if (!hasPods && !(template && selectorMatches(selector, template.metadata?.labels))) continue;
      matched = true;
      this.#link(slices ?? node, candidate, type, hasPods && !slices ? 'ok' : 'reserved');
    }
    if (matched) return;
    const missing = this.#ensure({
      id: `Pods selected by ${node.id}`,
      type: 'missing',
      kind: 'Pod',
      namespace: node.namespace,
      name: formatSelector(selector),
      problem: 'selector matches no pods',
    });
    this.#link(slices ?? node, missing, type, 'broken');
  }
}

/** The graph of the `shown` objects, and of any other `objects` that they refer to. */
export const buildGraph = (objects: Objects, shown: readonly KubeObject[]): ObjectGraph =>
  groupSimilar(new Builder(objects).build(shown));
