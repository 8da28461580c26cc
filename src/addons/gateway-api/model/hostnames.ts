// Hostname patterns: a name, "*.suffix" (one or more labels), or "*" for an omitted hostname.

export const anyHost = '*';

/** Whether `pattern` matches every host that `other` matches. */
export const covers = (pattern: string, other: string): boolean =>
  pattern === other || (pattern.startsWith('*') && other.endsWith(pattern.slice(1)));

/** The patterns for the hosts that match both a listener's hostname and one of a route's. */
export function intersect(listener = anyHost, route: readonly string[] = []): string[] {
  if (route.length === 0) return [listener];
  return [
    ...new Set(route.flatMap((each) => (covers(listener, each) ? each : covers(each, listener) ? listener : []))),
  ];
}

/** Sorts the most specific first: names, then wildcards by length. */
export const bySpecificity = (a: string, b: string): number =>
  Number(a.startsWith('*')) - Number(b.startsWith('*')) || b.length - a.length;
