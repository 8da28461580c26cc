// Hostname patterns: a name, "*.suffix" (one or more labels), or "*" for an omitted hostname.

export const anyHost = '*';

/** Whether `pattern` matches every host that `other` matches. */
export const covers = (pattern: string, other: string): boolean =>
  pattern === other || (pattern.startsWith('*') && other.endsWith(pattern.slice(1)));

/** The patterns for the hosts that match both a listener's hostname and one of a route's. */
export function intersect(listener = anyHost, route: readonly string[] = []): string[] {
  if (route.length === 0) return [listener];
  const common = new Set<string>();
  for (const hostname of route) {
    if (covers(listener, hostname)) common.add(hostname);
    else if (covers(hostname, listener)) common.add(listener);
  }
  return [...common];
}

/** Sorts the most specific first: names, then wildcards by length. */
export function bySpecificity(a: string, b: string): number {
  if (a.startsWith('*') === b.startsWith('*')) return b.length - a.length;
  return a.startsWith('*') ? 1 : -1;
}
