// Finds the rules of an Ingress that apply to a host and path.

import type { Ingress } from '../../../kubernetes/api/generated/types.ts';
import { readIngressAnnotations } from '../../../kubernetes/api/support/ingress-annotations.ts';
import { field } from '../../observation.ts';
import { withoutPort } from '../proxies/recorded.ts';

export function rulesFor({ spec }: Ingress, host: string) {
  const wildcard = host.replace(/^[^.]+/, '*');
  return (spec.rules ?? []).filter((rule) => !rule.host || rule.host === host || rule.host === wildcard);
}

export const pathsFor = (ingress: Ingress, host: string) =>
  rulesFor(ingress, host).flatMap(({ http }) => http?.paths ?? []);
export const optionsOf = ({ metadata }: Ingress) => readIngressAnnotations(metadata.annotations).options;

export const allPaths = ({ spec }: Ingress) => (spec?.rules ?? []).flatMap(({ http }) => http?.paths ?? []);
export const rulesField = (ingress: Ingress) => field(ingress, 'spec.rules', ingress.spec?.rules);

export function usesRegex(ingress: Ingress): boolean {
  const options = optionsOf(ingress);
  return options['use-regex'] === 'true' || options['rewrite-target'] !== undefined;
}

/** Only the annotations that the controller reads. */
export function annotationsField(ingress: Ingress) {
  const entries = Object.entries(ingress.metadata.annotations ?? {});
  const own = entries.filter(([key]) => key.startsWith('nginx.ingress.kubernetes.io/'));
  return field(ingress, 'metadata.annotations', own.length > 0 ? Object.fromEntries(own) : undefined);
}

const trailingSlashAndQuery = /\/?(\?.*)?$/;

/** A rule's path up to where it looks like a regular expression. */
const literalPrefix = (path = '') => path.replace(/[(*].*/, '');

/** A rewrite-target without a capture group, on a request for more than the rule's path. */
export function dropsPath(ingress: Ingress | undefined, host: string, path: string): boolean {
  if (!ingress) return false;
  const target = optionsOf(ingress)['rewrite-target'];
  if (target === undefined || target.includes('$')) return false;
  const normalize = (text = '') => text.replace(trailingSlashAndQuery, '');
  return pathsFor(ingress, withoutPort(host)).every(
    (each) => normalize(each.path) !== normalize(path) && each.path !== target,
  );
}

export function likelyRule(ingresses: readonly Ingress[], host: string, path: string) {
  const [best] = ingresses
    .flatMap((ingress) => pathsFor(ingress, host).map((rule) => ({ ingress, rule, prefix: literalPrefix(rule.path) })))
    .filter(({ prefix }) => path.startsWith(prefix))
    .sort((a, b) => b.prefix.length - a.prefix.length);
  return best;
}

export function likelyRoute(ingresses: readonly Ingress[], host: string, path: string): string {
  const best = likelyRule(ingresses, host, path);
  const { namespace, name } = best?.ingress.metadata ?? {};
  return best ? [namespace, name, best.rule.backend.service?.name].join('/') : '';
}
