// Matches a request's host and path against the rules of Ingresses.

import type { Ingress, IngressBackend } from '../../../kubernetes/api/generated/types.ts';

export const matchesRuleHost = (wanted: string, host: string) =>
  wanted === host || wanted === host.replace(/^[^.]+/, '*');

function matchesRulePath(rulePath: string, isExact: boolean, path: string): boolean {
  if (isExact) return path === rulePath;
  const prefix = rulePath.replace(/\/+$/, '');
  return path === prefix || path.startsWith(`${prefix}/`);
}

/**
 * The first Ingress rule matching this host and path: exact paths first, then the longest. For real clusters, whose
 * proxy would not pass the host to the controller.
 */
export function findIngressBackend(ingresses: readonly Ingress[], host: string, path: string) {
  const candidates: { ingress: Ingress; service: IngressBackend['service']; weight: number }[] = [];
  for (const ingress of ingresses) {
    for (const rule of ingress.spec?.rules ?? []) {
      if (rule.host && !matchesRuleHost(rule.host, host)) continue;
      for (const entry of rule.http?.paths ?? []) {
        const isExact = entry.pathType === 'Exact';
        if (!matchesRulePath(entry.path ?? '/', isExact, path)) continue;
        const hostBonus = rule.host ? 1e6 : 0;
        const exactBonus = isExact ? 1e5 : 0;
        const weight = hostBonus + exactBonus + (entry.path ?? '').length;
        candidates.push({ ingress, service: entry.backend.service, weight });
      }
    }
    const fallback = ingress.spec?.defaultBackend;
    if (fallback) candidates.push({ ingress, service: fallback.service, weight: -1 });
  }
  return candidates.sort((a, b) => b.weight - a.weight)[0];
}
