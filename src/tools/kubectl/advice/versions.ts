// Infers the intended built-in kind despite wrong capitalization, a wrong group or a removed API version.

import { groupVersion, type Resource, resources } from '../../../kubernetes/api/resources.ts';
import { compareApiVersions } from '../../../kubernetes/api/util/compare-api-versions.ts';
import { closest } from './finding.ts';

/** The release that removed each version, by "apiVersion" or "apiVersion Kind". */
const removedIn: Record<string, string> = {
  'extensions/v1beta1': '1.16',
  'extensions/v1beta1 Ingress': '1.22',
  'apps/v1beta1': '1.16',
  'apps/v1beta2': '1.16',
  'networking.k8s.io/v1beta1': '1.22',
  'batch/v1beta1': '1.25',
  'batch/v2alpha1': '1.21',
  'policy/v1beta1': '1.25',
  'autoscaling/v2beta1': '1.25',
  'autoscaling/v2beta2': '1.26',
  'rbac.authorization.k8s.io/v1alpha1': '1.22',
  'rbac.authorization.k8s.io/v1beta1': '1.22',
  'apiextensions.k8s.io/v1beta1': '1.22',
  'admissionregistration.k8s.io/v1beta1': '1.22',
  'apiregistration.k8s.io/v1beta1': '1.22',
  'certificates.k8s.io/v1beta1': '1.22',
  'coordination.k8s.io/v1beta1': '1.22',
  'scheduling.k8s.io/v1alpha1': '1.22',
  'scheduling.k8s.io/v1beta1': '1.22',
  'storage.k8s.io/v1beta1': '1.22',
  'storage.k8s.io/v1beta1 CSIStorageCapacity': '1.27',
  'discovery.k8s.io/v1beta1': '1.25',
  'events.k8s.io/v1beta1': '1.25',
  'node.k8s.io/v1beta1': '1.25',
  'flowcontrol.apiserver.k8s.io/v1beta1': '1.26',
  'flowcontrol.apiserver.k8s.io/v1beta2': '1.29',
  'flowcontrol.apiserver.k8s.io/v1beta3': '1.32',
};

const kinds = resources.filter((resource) => resource.verbs.includes('create'));
const byKind = (kind: string) => kinds.filter((resource) => resource.kind === kind);
const groupOf = (apiVersion: string) => (apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '');

const newest = (versions: Resource[]): Resource | undefined =>
  versions.toSorted((a, b) => compareApiVersions(a.version, b.version))[0];

export interface Meant {
  resource?: Resource | undefined;
  /** The error in `kind` or `apiVersion`, and the correct value. */
  kind?: { message: string; right?: string };
  apiVersion?: { message: string; right?: string };
}

/** Undefined for custom kinds, whose schemas only the server has. */
export function meantBy(apiVersion: string, kind: string): Meant | undefined {
  const exact = kinds.find((each) => groupVersion(each) === apiVersion && each.kind === kind);
  if (exact) return { resource: exact };
  const group = groupOf(apiVersion);
  const isBuiltInGroup = resources.some((each) => each.group === group) || group === 'extensions';
  const removed = removedIn[`${apiVersion} ${kind}`] ?? removedIn[apiVersion];
  if (kind === 'PodSecurityPolicy' && isBuiltInGroup)
    return {
      kind: {
        message:
          'PodSecurityPolicy was removed in Kubernetes 1.25. Pod Security Admission replaces it, with a namespace label: pod-security.kubernetes.io/enforce.',
      },
    };
  const named = byKind(kind);
  if (named.length > 0) {
    const isCustomGroup = !isBuiltInGroup && group.includes('.') && !group.endsWith('.k8s.io');
    if (isCustomGroup) return undefined;
    const resource = newest(named.filter((each) => each.group === group)) ?? named[0]!;
    const right = groupVersion(resource);
    let message = `A ${kind} is in \`${right}\`, not in \`${apiVersion}\`.`;
    if (removed) message = `Kubernetes ${removed} removed ${kind} from \`${apiVersion}\`. It is in \`${right}\` now.`;
    else if (apiVersion === '') message = `\`apiVersion\` is missing. For a ${kind} it is \`${right}\`.`;
    return { resource, apiVersion: { message, right } };
  }
  if (!isBuiltInGroup) return undefined;
  const word = kind.toLowerCase();
  const alias = kinds.find(
    (each) => each.kind.toLowerCase() === word || each.plural === word || each.shortNames.includes(word),
  );
  const near = alias?.kind ?? closest(kind, [...new Set(kinds.map((each) => each.kind))]);
  if (!near) return { kind: { message: `There is no kind \`${kind}\` in \`${apiVersion}\`.` } };
  const corrected = meantBy(apiVersion, near);
  const why =
    near.toLowerCase() === word
      ? `Kinds are case-sensitive: \`${near}\`.`
      : `There is no kind \`${kind}\`. Did you mean \`${near}\`?`;
  return { ...corrected, kind: { message: why, right: near } };
}
