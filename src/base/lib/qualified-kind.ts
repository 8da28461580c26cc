// Names a kind unambiguously. A custom resource may have the kind of a built-in one, so its group is appended, as
// kubectl accepts it: "Service", but "Service.serving.knative.dev".

/**
 * Matches groups such as "apps", "storage.k8s.io" and "flowcontrol.apiserver.k8s.io". Using a pattern keeps the table
 * of resources out of the page's initial bundle.
 */
const builtInGroup = /^(\w+|(\w+|rbac\.authorization|\w+\.apiserver)\.k8s\.io)$/;

export function qualifiedKind({
  apiVersion = '',
  kind = '',
}: {
  apiVersion?: string | undefined;
  kind?: string | undefined;
}): string {
  const group = apiVersion.split('/').at(-2);
  const isQualified = kind.includes('.');
  if (!group || isQualified || builtInGroup.test(group)) return kind;
  return `${kind}.${group}`;
}

/** The group is empty for a built-in kind. */
export function splitKind(qualified: string): { kind: string; group: string } {
  const [kind = '', ...group] = qualified.split('.');
  return { kind, group: group.join('.') };
}
