// The objects and fields that do not count when two runs are compared.

import { findKind } from '../../../cluster/user-code/kinds.ts';
import { type DiscoveredResource, getControllerOf, type KubernetesObject } from '../../../kubernetes/client/index.ts';

/** Another client causes a conflict by changing this annotation. */
export const conflictAnnotation = 'example.com/touched';

/** Records of what happened, and objects that only follow from others. */
const ignoredKinds = new Set([
  'Event',
  'Lease',
  'ControllerRevision',
  'IPAddress',
  'RangeAllocation',
  'VolumeAttachment',
]);

/** Values that depend on the order of events even if every controller is correct. */
const builtIn = [
  '*:metadata.uid',
  '*:metadata.creationTimestamp',
  '*:metadata.name',
  '*:metadata.generateName',
  '*:metadata.deletionGracePeriodSeconds',
  `*:*annotations[${conflictAnnotation}]`,
  '*:metadata.annotations[deployment.kubernetes.io/revision*]',
  'DaemonSet:metadata.annotations[deprecated.daemonset.template.generation]',
  'Deployment:status.conditions[Progressing].reason',
  'Deployment:status.conditions[Progressing].message',
  'Node:status',
  'PersistentVolumeClaim:metadata.annotations[*.kubernetes.io/*]',
  'PersistentVolumeClaim:spec.volumeName',
  'PersistentVolumeClaim:status',
  'Pod:metadata.labels.pod-template-generation',
  'Pod:spec.nodeName',
  'Pod:spec.*[kube-api-access-*]',
  'Pod:status.podIP*',
  'Service:spec.clusterIP*',
  'Service:spec.ports*.nodePort',
];

interface Rule {
  kind: string | undefined;
  name: RegExp | undefined;
  field: RegExp | undefined;
}

const syntax = /^(?<kind>[^/:]+)(?:\/(?<name>[^:]+))?(?::(?<field>.+))?$/;

/** Stands for a dot within a key, where an excluded field cannot end. */
const dotInKey = '\0';

const globSource = (glob: string) => glob.replace(/[.+?^${}()|[\]\\]/g, '\\$&').replaceAll('*', '.*');

function parseRule(text: string, kindOf: (name: string) => string | undefined): Rule {
  const { kind: given = '', name, field } = syntax.exec(text)?.groups ?? {};
  const kind = given === '*' ? undefined : kindOf(given);
  if (given !== '*' && kind === undefined)
    throw new Error(
      `cannot exclude "${text}": it must start with a kind of the cluster or "*", as in "ConfigMap/web:data.count"`,
    );
  if (given === '*' && !name && !field) throw new Error('cannot exclude "*": nothing would be left to compare');
  const source = field?.replace(/^\./, '').split('.').map(globSource).join(`[.${dotInKey}]`);
  return {
    kind,
    name: name ? new RegExp(`^${globSource(name)}$`) : undefined,
    // A field includes those within it.
    field: field ? new RegExp(`^${source}($|[.[])`) : undefined,
  };
}

const builtInRules = builtIn.map((text) => parseRule(text, (kind) => kind));

/** A Deployment keeps an empty ReplicaSet for each template that it happened to see. */
function isOldRevision(object: KubernetesObject): boolean {
  const { spec } = object as { spec?: { replicas?: number } };
  return (
    object.kind === 'ReplicaSet' && spec?.replicas === 0 && getControllerOf(object.metadata)?.kind === 'Deployment'
  );
}

const isProvisioned = ({ kind, metadata }: KubernetesObject) =>
  kind === 'PersistentVolume' && metadata.annotations?.['pv.kubernetes.io/provisioned-by'] !== undefined;

const matches = ({ kind, name }: Rule, object: KubernetesObject) =>
  (kind === undefined || kind === object.kind) && (name?.test(object.metadata.name) ?? true);

/** A user may write a whole key after a dot, instead of in brackets. */
const withDots = (path: string) => path.replace(/\[(.*?)\]/g, (_, key: string) => `.${key.replaceAll('.', dotInKey)}`);

const fieldTest = (rules: Rule[], object: KubernetesObject) => {
  const own = rules.filter((rule) => matches(rule, object));
  return (path: string) => own.some(({ field }) => field?.test(path) || field?.test(withDots(path)));
};

export class Exclusions {
  readonly #given: Rule[];
  readonly #all: Rule[];

  /** Throws for a text that is not "KIND[/NAME][:FIELD]". */
  constructor(texts: readonly string[], resources: readonly DiscoveredResource[]) {
    const kindOf = (name: string) => findKind(resources, name)?.kind;
    this.#given = texts.map((text) => parseRule(text, kindOf));
    this.#all = [...builtInRules, ...this.#given];
  }

  /** Whether its writes do not even count as activity. */
  isIgnored(object: KubernetesObject): boolean {
    return ignoredKinds.has(object.kind ?? '') || this.#given.some((rule) => !rule.field && matches(rule, object));
  }

  isCompared(object: KubernetesObject): boolean {
    return !this.isIgnored(object) && !isOldRevision(object) && !isProvisioned(object);
  }

  /** Tests whether a field of this object is excluded. */
  fieldsOf(object: KubernetesObject): (path: string) => boolean {
    return fieldTest(this.#all, object);
  }

  /** The same for the user's exclusions alone. Undefined if they have no field of this object. */
  givenFieldsOf(object: KubernetesObject): ((path: string) => boolean) | undefined {
    return this.#given.some((rule) => matches(rule, object)) ? fieldTest(this.#given, object) : undefined;
  }
}
