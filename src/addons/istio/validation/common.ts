// Checks that several kinds share. Messages are upstream's, so that searching for one finds its explanation.

import { isDns1123Label, isIp, isQualifiedName, isValidLabelValue, parseCidr } from '../../../kubernetes/api/names.ts';
import { quote } from '../../../kubernetes/api/status.ts';

/** Yields each error as a string, and each warning as an object. */
export type Findings = Generator<string | { warning: string }>;

export const isLabel = (name: string): boolean => isDns1123Label(name.toLowerCase()).length === 0;
export const isEmpty = (value: object): boolean => Object.keys(value).length === 0;

export function duplicates<T>(items: readonly T[]): T[] {
  const seen = new Set<T>();
  return items.filter((item) => {
    const isRepeated = seen.has(item);
    seen.add(item);
    return isRepeated;
  });
}

export function* checkPort(port = 0): Findings {
  if (port < 1 || port > 65535) yield `port number ${port} must be in the range 1..65535`;
}

export function* checkPercent(value = 0): Findings {
  if (value < 0 || value > 100) yield `percentage ${value} is not in range 0..100`;
}

/** An IP address, or a domain name that may start with a wildcard. */
export function* checkHost(host: string): Findings {
  if (isIp(host)) return;
  const labels = host.replace(/\.$/, '').split('.');
  const withoutWildcard = (label: string) => label.replace(/^\*/, 'x');
  const invalid = labels.find((label, index) => !isLabel(index === 0 ? withoutWildcard(label) : label));
  if (!host) yield 'empty domain name not allowed';
  else if (host.length > 255) yield `domain name ${quote(host)} too long (max 255)`;
  else if (invalid !== undefined) yield `domain name ${quote(host)} invalid (label ${quote(invalid)} invalid)`;
}

export function* checkSubnet(subnet: string): Findings {
  if (!isIp(subnet) && !parseCidr(subnet))
    yield `${subnet} is not a valid ${subnet.includes('/') ? 'CIDR block' : 'IP'}`;
}

export function* checkSubsetName(name: string): Findings {
  if (!isLabel(name)) yield name ? `subset name is invalid: ${name}` : 'subset name cannot be empty';
}

export function* checkLabels(labels: Record<string, string> = {}): Findings {
  for (const [key, value] of Object.entries(labels)) {
    if (isQualifiedName(key).length > 0) yield `invalid tag key: ${quote(key)}`;
    if (isValidLabelValue(value).length > 0) yield `invalid tag value: ${quote(value)}`;
  }
}

export function* checkSelector(selector?: Partial<Record<'labels' | 'matchLabels', Record<string, string>>>): Findings {
  const pairs = Object.entries(selector?.matchLabels ?? selector?.labels ?? {}).map((pair) => pair.join('='));
  if (selector && pairs.length === 0) yield { warning: 'workload selector specified without labels' };
  for (const pair of pairs) {
    if (pair.startsWith('=')) yield `empty key is not supported in selector: ${quote(pair)}`;
    if (pair.includes('*')) yield `wildcard is not supported in selector: ${quote(pair)}`;
  }
}

/** The own namespace, all namespaces, and none. */
const specialNamespace = /^[.*~]$/;

export function* checkExportTo(exportTo: readonly string[] = []): Findings {
  for (const entry of duplicates(exportTo)) yield `duplicate entries in exportTo for entry ${entry}`;
  if (exportTo.some((entry) => !specialNamespace.test(entry) && !isLabel(entry)))
    yield 'only .,*, or a valid DNS 1123 label is allowed as exportTo entry';
  if (exportTo.includes('*') && new Set(exportTo).size > 1)
    yield 'cannot have both public (*) and non-public exportTo values for a resource';
}
