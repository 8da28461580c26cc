// Validates the kinds of serving.knative.dev. A spec that has not changed is not validated again, so that stricter
// settings never block updates to the metadata of existing objects.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { ObjectMeta } from '../../../kubernetes/api/generated/types.ts';
import { isDns1035Label, isDns1123Subdomain, isQualifiedName } from '../../../kubernetes/api/names.ts';
import { createMergePatch } from '../../../kubernetes/api/patch/index.ts';
import { annotationKeys, ingressClass, labelKeys } from '../api/names.ts';
import type { Configuration, DomainMapping, KnativeObject, Revision, Route } from '../api/types.ts';
import { validateAutoscalingAnnotations } from '../autoscaler/annotations.ts';
import type { Config } from '../config/config.ts';
import {
  disallowed,
  exactlyOne,
  type Findings,
  fieldError,
  inBounds,
  indexed,
  invalidKey,
  invalidValue,
  missing,
} from './field-errors.ts';
import { validateRevisionSpec } from './revision-spec.ts';

const ignoredAnnotation =
  /^(serving\.knative\.dev\/rollout-?duration$|(queue\.sidecar\.serving|features|kourier)\.knative\.dev\/)/i;

function* validateName(name: string, path: string): Findings {
  const problems = isDns1035Label(name);
  if (problems.length) yield fieldError(`not a DNS 1035 label: [${problems.join(' ')}]`, path);
}

export function* checkIngressClass(name: string | undefined): Generator<string> {
  if (name && name !== ingressClass)
    yield `Drydock implements only the ingress class ${ingressClass}; Routes of class ${name} need a controller of your own to become ready`;
}

function* warnAboutAnnotations(annotations: Record<string, string>): Findings {
  for (const key of Object.keys(annotations))
    if (ignoredAnnotation.test(key)) yield `the annotation ${key} has no effect in Drydock`;
  yield* checkIngressClass(annotations[annotationKeys.ingressClass]);
}

function* validateMetadata({ name, annotations = {}, labels = {} }: ObjectMeta): Findings {
  yield* validateName(name, 'metadata.name');
  yield* warnAboutAnnotations(annotations);
  for (const key of Object.keys(annotations))
    if (key.startsWith('autoscaling.knative.dev/'))
      yield invalidKey(
        key,
        'metadata.annotations',
        'autoscaling annotations must be put under "spec.template.metadata.annotations" to work',
      );
  const visibility = labels[labelKeys.visibility];
  if (visibility && visibility !== 'cluster-local')
    yield invalidValue(visibility, `metadata.labels.${labelKeys.visibility}`);
}

function* validateRevisionAnnotations(
  { annotations = {} }: Partial<ObjectMeta>,
  path: string,
  config: Config,
): Findings {
  yield* warnAboutAnnotations(annotations);
  for (const error of validateAutoscalingAnnotations(annotations, config.autoscaler))
    yield { ...error, paths: error.paths.map((key) => (key ? `${path}.${key}` : path)) };
  const text = annotations[annotationKeys.progressDeadline];
  if (!text) return;
  const deadline = parseDuration(text);
  const at = `${path}.${annotationKeys.progressDeadline}`;
  if (deadline === undefined) yield invalidValue(text, at);
  else if (deadline % 1000) yield fieldError(`progress-deadline=${text} is not at second precision`, at);
  else if (deadline <= 0) yield fieldError(`progress-deadline=${text} must be positive`, at);
}

const describeChange = (from: unknown, to: unknown) =>
  `-: ${JSON.stringify(createMergePatch(to, from))}\n+: ${JSON.stringify(createMergePatch(from, to))}`;

function* validateTemplate(object: Configuration, old: Configuration | undefined, config: Config): Findings {
  const { template } = object.spec;
  if (deepEqual(template, old?.spec.template)) return;
  const { metadata = {} } = template;
  yield* validateRevisionSpec(template.spec, 'spec.template.spec', config);
  yield* validateRevisionAnnotations(metadata, 'spec.template.metadata.annotations', config);
  if (metadata.labels?.[labelKeys.visibility] && !object.metadata.labels?.[labelKeys.visibility])
    yield `the label ${labelKeys.visibility} has no effect on a template; put it under metadata.labels`;
  if (!metadata.name) return;
  const prefix = `${object.metadata.name}-`;
  const at = 'spec.template.metadata.name';
  yield* validateName(metadata.name, at);
  if (!metadata.name.startsWith(prefix)) yield invalidValue(`"${metadata.name}" must have prefix "${prefix}"`, at);
  if (metadata.name === old?.spec.template.metadata?.name)
    yield fieldError(
      'Saw the following changes without a name change (-old +new)',
      at,
      describeChange(old.spec.template, template),
    );
}

function* validateTraffic({ kind, spec: { traffic = [] } }: Route): Findings {
  const tags = new Map<string, string>();
  for (const [target, at] of indexed(traffic, 'spec.traffic')) {
    const { tag, revisionName = '', latestRevision } = target;
    const isPinned = Boolean(revisionName);
    // Exactly one of the two must be set.
    if (latestRevision === isPinned)
      yield fieldError(
        `may not set revisionName "${revisionName}" when latestRevision is ${latestRevision}`,
        `${at}.latestRevision`,
      );
    if (kind === 'Route') yield* exactlyOne(target, ['revisionName', 'configurationName'], at);
    else if (target.configurationName) yield disallowed(`${at}.configurationName`);
    for (const field of ['revisionName', 'configurationName'] as const) {
      const name = target[field];
      if (name && isQualifiedName(name).length)
        yield invalidKey(name, `${at}.${field}`, isQualifiedName(name).join(', '));
    }
    yield* inBounds(target.percent, 0, 100, `${at}.percent`);
    if (target.url) yield disallowed(`${at}.url`);
    if (!tag) continue;
    const problems = isDns1035Label(tag);
    if (problems.length) yield invalidValue(`not a DNS 1035 label: [${problems.join(' ')}]`, at.replace('[', '.tag['));
    if (tags.has(tag))
      yield { message: `Multiple definitions for "${tag}"`, paths: [`${tags.get(tag)}.tag`, `${at}.tag`] };
    else tags.set(tag, at);
  }
  const sum = traffic.reduce((total, { percent = 0 }) => total + percent, 0);
  if (sum !== 100) yield fieldError(`Traffic targets sum to ${sum}, want 100`, 'spec.traffic');
}

function* validateRevision({ metadata, spec }: Revision, old: KnativeObject | undefined, config: Config): Findings {
  const scaling = ({ annotations = {} }: ObjectMeta) =>
    Object.entries(annotations).filter(
      ([key]) => key.startsWith('autoscaling.') || key === annotationKeys.progressDeadline,
    );
  yield* validateName(metadata.name, 'metadata.name');
  if (!old || !deepEqual(scaling(old.metadata), scaling(metadata)))
    yield* validateRevisionAnnotations(metadata, 'metadata.annotations', config);
  if (!old) yield* validateRevisionSpec(spec, 'spec', config);
  else if (!deepEqual(spec, old.spec))
    yield fieldError('Immutable fields changed (-old +new)', 'spec', describeChange(old.spec, spec));
}

function* validateDomainMapping({ metadata, spec: { ref } }: DomainMapping): Findings {
  const { name, namespace, generateName, annotations = {} } = metadata;
  yield* warnAboutAnnotations(annotations);
  if (generateName) yield disallowed('metadata.generateName');
  if (!name.includes('.') || isDns1123Subdomain(name).length)
    yield fieldError(
      `invalid name "${name}": should be a domain with at least two segments separated by dots`,
      'metadata.name',
    );
  if (name.endsWith('.cluster.local'))
    yield fieldError(
      `invalid name "${name}": must not be a subdomain of cluster local domain "cluster.local"`,
      'metadata.name',
    );
  for (const field of ['apiVersion', 'kind', 'name'] as const) if (!ref[field]) yield missing(`spec.ref.${field}`);
  if (ref.namespace && ref.namespace !== namespace)
    yield fieldError(
      'mismatched namespaces',
      'spec.ref.namespace',
      `parent namespace: "${namespace}" does not match ref: "${ref.namespace}"`,
    );
}

/** Expects an object that has been defaulted and matches its schema. */
export function* validate(object: KnativeObject, old: KnativeObject | undefined, config: Config): Findings {
  const { kind, metadata } = object;
  if (kind === 'Revision') return yield* validateRevision(object as Revision, old, config);
  const creator = old?.metadata.annotations?.[annotationKeys.creator];
  if (creator && !metadata.ownerReferences && creator !== metadata.annotations?.[annotationKeys.creator])
    yield fieldError('annotation value is immutable', `metadata.annotations.${annotationKeys.creator}`);
  if (kind === 'DomainMapping') return yield* validateDomainMapping(object as DomainMapping);
  yield* validateMetadata(metadata);
  if (kind !== 'Route') yield* validateTemplate(object as Configuration, old as Configuration | undefined, config);
  if (kind !== 'Configuration') yield* validateTraffic(object as Route);
}
