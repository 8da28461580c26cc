// Checks the rules of an HTTPRoute for the faults that its schema cannot detect.

import { regexError } from '../../routing/regex.ts';
import type { BackendReference, HTTPRoute, HTTPRouteFilter, HTTPRouteRule } from '../api.ts';
import { groupKind, resolveBackend } from './references.ts';
import { isProblem, type Problem, type Snapshot } from './snapshot.ts';

const backendFilterTypes = ['RequestHeaderModifier', 'ResponseHeaderModifier'];
const ruleFilterTypes = [...backendFilterTypes, 'RequestRedirect', 'URLRewrite', 'RequestMirror', 'CORS'];

const controlCharacterExceptTab = /(?!\t)\p{Cc}/u;
/** A slash, followed by printable ASCII without spaces. */
const encodedPath = /^\/[!-~]*$/;

const backendFiltersOf = ({ backendRefs = [] }: HTTPRouteRule) => backendRefs.flatMap(({ filters }) => filters ?? []);
const filtersOf = (rule: HTTPRouteRule) => [...(rule.filters ?? []), ...backendFiltersOf(rule)];

/**
 * Such as an ExtensionRef, or the experimental ExternalAuth. It may be an access check, so its requests fail. Dropping
 * its rule would hand them to a broader one.
 */
export const isUnknownFilter = ({ type }: HTTPRouteFilter): boolean => !ruleFilterTypes.includes(type);

/** Every backend of a route, including the targets of mirrors. */
export const backendRefsOf = (route: HTTPRoute): BackendReference[] =>
  route.spec.rules.flatMap((rule) => [
    ...(rule.backendRefs ?? []),
    ...filtersOf(rule).flatMap(({ requestMirror }) => requestMirror?.backendRef ?? []),
  ]);

function filterError(filter: HTTPRouteFilter): string | undefined {
  const { set = [], add = [] } = filter.requestHeaderModifier ?? filter.responseHeaderModifier ?? {};
  const header = [...set, ...add].find(({ value }) => controlCharacterExceptTab.test(value));
  if (header) return `the value of header ${header.name} contains a control character`;
  const modifier = (filter.urlRewrite ?? filter.requestRedirect)?.path;
  const path = modifier?.replaceFullPath ?? modifier?.replacePrefixMatch;
  if (path && !encodedPath.test(path)) return `the path ${JSON.stringify(path)} must start with / and be URL-encoded`;
  return undefined;
}

/** Why a rule must be dropped, if it must. */
export function ruleError(rule: HTTPRouteRule): string | undefined {
  const misplaced = backendFiltersOf(rule).find(
    (filter) => !isUnknownFilter(filter) && !backendFilterTypes.includes(filter.type),
  );
  if (misplaced) return `the filter ${misplaced.type} is not supported on a backendRef`;
  const expressions = rule.matches
    .flatMap(({ path, headers = [], queryParams = [] }) => [path, ...headers, ...queryParams])
    .filter(({ type }) => type === 'RegularExpression');
  return [...expressions.map(({ value }) => regexError(value)), ...filtersOf(rule).map(filterError)].find(Boolean);
}

export const hasValidRule = (route: HTTPRoute): boolean => route.spec.rules.some((rule) => !ruleError(rule));

export function droppedRules(route: HTTPRoute): Problem | undefined {
  const messages = route.spec.rules.flatMap((rule, index) => {
    const error = ruleError(rule);
    return error ? `Dropped Rule spec.rules[${index}]: ${error}` : [];
  });
  return messages.length > 0 ? { reason: 'UnsupportedValue', message: messages.join('. ') } : undefined;
}

/** The first of the route's references that cannot be resolved. */
export function unresolvedReference(snapshot: Snapshot, route: HTTPRoute): Problem | undefined {
  const unknown = route.spec.rules.flatMap(filtersOf).find(isUnknownFilter);
  if (unknown) {
    const name = unknown.extensionRef ? groupKind(unknown.extensionRef) : unknown.type;
    return { reason: 'InvalidKind', message: `The extension filter ${name} is not supported` };
  }
  return backendRefsOf(route)
    .map((reference) => resolveBackend(snapshot, route, reference))
    .find(isProblem);
}
