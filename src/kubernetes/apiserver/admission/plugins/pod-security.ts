// PodSecurity applies the Pod Security Standards selected by namespace labels. The enforce mode rejects pods; audit and
// warn also cover pod templates (pod-security-admission/admission).

import { deepEqual } from '../../../../base/lib/deep-equal.ts';
import { pushTo } from '../../../../base/lib/maps.ts';
import type { Namespace, ObjectMeta, Pod, PodSpec } from '../../../api/generated/types.ts';
import { newForbidden, newInvalid } from '../../../api/status.ts';
import type { Catalog } from '../../registry/catalog.ts';
import { templatePath, workloadResources } from '../../strategies/pod-warnings.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../admission.ts';
import { namespaceOf } from '../matching.ts';
import { type Violation, violations } from './pod-security-checks.ts';
import {
  defaultConfiguration,
  exemptionWarning,
  isPrivileged,
  labelPrefix,
  type PodSecurityConfiguration,
  type Policy,
  policyOf,
  type Standard,
  shown,
  stricter,
} from './pod-security-policy.ts';

const ignoredSubresources = ['exec', 'attach', 'binding', 'eviction', 'log', 'portforward', 'proxy', 'status'];
const maxPods = 3000;

interface Environment {
  catalog: Catalog;
  configuration: PodSecurityConfiguration;
}

export function podSecurity(catalog: Catalog, configured: () => PodSecurityConfiguration | undefined): AdmissionPlugin {
  return {
    name: 'PodSecurity',
    resources: ['namespaces', 'pods', ...workloadResources],
    async validate(attributes) {
      const { operation, resource, subresource, object } = attributes;
      if (!object || operation === 'DELETE' || operation === 'CONNECT') return;
      const key = resource.group === '' ? resource.resource : `${resource.resource}.${resource.group}`;
      const environment = { catalog, configuration: configured() ?? defaultConfiguration };
      if (key === 'namespaces' && subresource === '') await validateNamespace(environment, attributes);
      else if (key === 'pods' && !ignoredSubresources.includes(subresource)) await validatePod(environment, attributes);
      else if (templatePath(key) && subresource === '')
        await validateTemplate(environment, attributes, templatePath(key) as string[]);
    },
  };
}

async function validateNamespace(environment: Environment, attributes: AdmissionAttributes): Promise<void> {
  const { object, old, resource, context } = attributes;
  const { defaults, exemptions } = environment.configuration;
  const { metadata } = object as unknown as Namespace;
  const labels = metadata.labels ?? {};
  const { policy, errors } = policyOf(labels, defaults);
  const before = old && policyOf(old.metadata.labels ?? {}, defaults);
  if (errors.length > 0 && !(before && deepEqual(before.errors, errors)))
    throw newInvalid(resource.groupKind, metadata.name, errors);
  const newEnforce = policy.enforce;
  const oldEnforce = before?.policy.enforce;
  if (oldEnforce && newEnforce.level === 'privileged') return;
  if (oldEnforce && newEnforce.version === oldEnforce.version && !stricter(newEnforce, oldEnforce)) return;

  if (exemptions.namespaces.includes(metadata.name)) {
    const warning = exemptionWarning(metadata.name, labels, policy, defaults);
    if (warning) context.warnings.add(warning);
  } else if (oldEnforce) {
    for (const warning of existingPodWarnings(environment, metadata.name, newEnforce)) context.warnings.add(warning);
  }
}

/** Warnings about existing pods that violate the new standard. */
function existingPodWarnings({ catalog, configuration }: Environment, namespace: string, standard: Standard): string[] {
  const registry = catalog.registry('', 'pods');
  const entries = registry.store.cache.collection(registry.resource.storagePrefix).list(registry.prefixOf(namespace));
  const pods = entries.map(({ object }) => object as unknown as Pod);
  const all = prioritizePods(pods.filter(({ spec }) => !isExemptClass(configuration, spec)));
  const podsByReasons = new Map<string, string[]>();
  for (const { metadata, spec } of all.slice(0, maxPods)) {
    const reasons = violations(standard.level, standard.version, metadata, spec).map(({ reason }) => reason);
    if (reasons.length === 0) continue;
    pushTo(podsByReasons, reasons.join(', '), metadata.name);
  }
  const out: string[] = [];
  if (all.length > maxPods)
    out.push(`new PodSecurity enforce level only checked against the first ${maxPods} of ${all.length} existing pods`);
  if (podsByReasons.size > 0) {
    out.push(
      `existing pods in namespace ${JSON.stringify(namespace)} violate the new PodSecurity enforce level ${JSON.stringify(shown(standard))}`,
    );
  }
  const lines = [...podsByReasons].map(([reasons, names]) => {
    const others = names.length - 1;
    const [firstName] = names.sort();
    if (others === 0) return `${firstName}: ${reasons}`;
    const noun = others === 1 ? 'pod' : 'pods';
    return `${firstName} (and ${others} other ${noun}): ${reasons}`;
  });
  return [...out, ...lines.sort()];
}

/** Moves one pod per controller ahead of the other replicas (prioritizePods). */
function prioritizePods(pods: readonly Pod[]): Pod[] {
  const seen = new Set<string>();
  const others: Pod[] = [];
  const first: Pod[] = [];
  for (const pod of pods) {
    const uid = pod.metadata.ownerReferences?.find(({ controller }) => controller)?.uid;
    if (uid !== undefined && seen.has(uid)) others.push(pod);
    else first.push(pod);
    if (uid !== undefined) seen.add(uid);
  }
  return [...first, ...others];
}

const isExemptClass = ({ exemptions }: PodSecurityConfiguration, { runtimeClassName }: PodSpec): boolean =>
  runtimeClassName !== undefined && exemptions.runtimeClasses.includes(runtimeClassName);

/** The namespace's policy. For an exempt namespace or user, adds an audit annotation and returns undefined. */
async function policyFor(
  { catalog, configuration }: Environment,
  { namespace, user, context }: AdmissionAttributes,
): Promise<Policy | undefined> {
  const { defaults, exemptions } = configuration;
  const isExemptNamespace = exemptions.namespaces.includes(namespace);
  if (isExemptNamespace || exemptions.usernames.includes(user.name)) {
    context.annotations?.set(`${labelPrefix}exempt`, isExemptNamespace ? 'namespace' : 'user');
    return undefined;
  }
  const namespaceObject = await namespaceOf(catalog, namespace, context);
  return policyOf(namespaceObject?.metadata.labels ?? {}, defaults).policy;
}

/** Whether the pod's RuntimeClass is exempt. If so, adds an audit annotation. */
function exemptByRuntimeClass(
  { configuration }: Environment,
  { context }: AdmissionAttributes,
  spec: PodSpec,
): boolean {
  if (!isExemptClass(configuration, spec)) return false;
  context.annotations?.set(`${labelPrefix}exempt`, 'runtimeClass');
  return true;
}

/** An update is re-evaluated only if it adds or removes containers or changes their images. */
function isSignificantUpdate(now: PodSpec, before: PodSpec): boolean {
  const images = ({ containers, initContainers, ephemeralContainers }: PodSpec) =>
    [containers, initContainers, ephemeralContainers].map((list) => (list ?? []).map(({ image }) => image));
  return !deepEqual(images(now), images(before));
}

function describeViolations(standard: Standard, failures: readonly Violation[]): string {
  const details = failures.map(({ detail }) => detail).join(', ');
  return `${JSON.stringify(shown(standard))}: ${details}`;
}

async function validatePod(environment: Environment, attributes: AdmissionAttributes): Promise<void> {
  const { object, old, operation, resource, context } = attributes;
  const { metadata, spec } = object as unknown as Pod;
  if (!spec) return;
  const policy = await policyFor(environment, attributes);
  if (!policy) return;
  const { enforce } = policy;
  const annotateEnforcement = () => context.annotations?.set(`${labelPrefix}enforce-policy`, shown(enforce));
  if (isPrivileged(policy)) {
    annotateEnforcement();
    return;
  }
  if (operation === 'UPDATE' && old && !isSignificantUpdate(spec, (old as unknown as Pod).spec)) return;
  if (exemptByRuntimeClass(environment, attributes, spec)) return;
  annotateEnforcement();
  const failures = violations(enforce.level, enforce.version, metadata, spec);
  auditAndWarn(attributes, policy, metadata, spec, { isAdmitted: failures.length === 0 });
  if (failures.length > 0) {
    throw newForbidden(
      resource.groupResource,
      metadata.name,
      `violates PodSecurity ${describeViolations(enforce, failures)}`,
    );
  }
}

async function validateTemplate(
  environment: Environment,
  attributes: AdmissionAttributes,
  where: readonly string[],
): Promise<void> {
  const policy = await policyFor(environment, attributes);
  if (!policy || (policy.warn.level === 'privileged' && policy.audit.level === 'privileged')) return;
  let at: unknown = attributes.object;
  for (const field of where) at = (at as Record<string, unknown> | undefined)?.[field];
  const { metadata = {}, spec } = (at ?? {}) as { metadata?: Partial<ObjectMeta>; spec?: PodSpec };
  if (spec && !exemptByRuntimeClass(environment, attributes, spec))
    auditAndWarn(attributes, policy, metadata, spec, { isAdmitted: true });
}

/** Adds the audit annotation and, unless the pod is being rejected, the warning. */
function auditAndWarn(
  { context }: AdmissionAttributes,
  { audit, warn }: Policy,
  metadata: Partial<ObjectMeta>,
  spec: PodSpec,
  { isAdmitted }: { isAdmitted: boolean },
): void {
  const text = (standard: Standard): string | undefined => {
    const failures = violations(standard.level, standard.version, metadata, spec);
    if (failures.length === 0) return undefined;
    return `would violate PodSecurity ${describeViolations(standard, failures)}`;
  };
  const auditViolations = text(audit);
  if (auditViolations) context.annotations?.set(`${labelPrefix}audit-violations`, auditViolations);
  const warningText = isAdmitted ? text(warn) : undefined;
  if (warningText) context.warnings.add(warningText);
}
