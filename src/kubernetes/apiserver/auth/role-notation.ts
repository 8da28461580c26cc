// Shorthand for RBAC rules: "verbs | groups | resources", with "core" for the core group and an optional "= name,..."
// for resourceNames. Non-resource URLs are written "verbs | /path,...".

import type { PolicyRule } from '../../api/generated/types.ts';

export const read = 'get,list,watch';
export const write = 'create,delete,deletecollection,patch,update';
export const all = `${write},${read}`;
/** Permission to record Events (bootstrappolicy.eventsRule). */
export const eventsRule = 'create,patch,update | core, events.k8s.io | events';

export function rule(text: string): PolicyRule {
  const [verbs = '', groupsOrUrls = '', resourcesAndNames] = text.split('|').map((part) => part.trim());
  const list = (part: string) => part.split(',').map((word) => word.trim());
  const sorted = (part: string) => list(part).sort();
  if (resourcesAndNames === undefined) return { verbs: sorted(verbs), nonResourceURLs: sorted(groupsOrUrls) };
  const [resources = '', names] = resourcesAndNames.split('=').map((part) => part.trim());
  return {
    verbs: sorted(verbs),
    apiGroups: list(groupsOrUrls)
      .map((group) => (group === 'core' ? '' : group))
      .sort(),
    resources: sorted(resources),
    ...(names !== undefined && { resourceNames: sorted(names) }),
  };
}
