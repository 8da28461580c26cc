// Names a kind unambiguously. A custom resource may have the kind of a built-in one, so its group is appended, as
// kubectl accepts it: "Service", but "Service.serving.knative.dev".

import { resources } from './resources.ts';

export function qualifiedKind({
  apiVersion = '',
  kind = '',
}: {
  apiVersion?: string | undefined;
  kind?: string | undefined;
}): string {
  const group = apiVersion.split('/').at(-2);
  return !group || kind.includes('.') || resources.some((each) => each.group === group) ? kind : `${kind}.${group}`;
}

/** The group is empty for a built-in kind. */
export function splitKind(qualified: string): { kind: string; group: string } {
  const [kind = '', ...group] = qualified.split('.');
  return { kind, group: group.join('.') };
}
