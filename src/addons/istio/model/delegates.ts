// Flattens a VirtualService to one rule per match, and replaces each `delegate` with the rules that it names.

import { keyOf } from '../../../kubernetes/client/index.ts';
import type { RouteSource } from '../../routing/model.ts';
import {
  type HttpMatchRequest,
  type HttpRoute,
  isExportedTo,
  resolveGateway,
  type StringMatch,
  type VirtualService,
} from '../api/index.ts';
import { childOf, type Snapshot, sourceOf } from './snapshot.ts';

export interface HttpRule {
  route: HttpRoute;
  match: HttpMatchRequest;
  /** The match, or the route if it has none. */
  source: RouteSource;
  /** Where a field of `route` was written. A delegate inherits fields from its root. */
  origin(field: keyof HttpRoute): { owner: VirtualService; source: RouteSource };
}

function rulesOf(owner: VirtualService, route: HttpRoute, index: number): HttpRule[] {
  const source = sourceOf(owner, `spec.http[${index}]`);
  const origin = (field: string) => ({ owner, source: childOf(source, field) });
  if (!route.match?.length) return [{ route, match: {}, source, origin }];
  return route.match.map((match, position) => ({
    route,
    match: { ...match, gateways: match.gateways?.map((gateway) => resolveGateway(gateway, owner)) },
    source: childOf(source, `match[${position}]`),
    origin,
  }));
}

function narrowsString(root?: StringMatch, leaf?: StringMatch): boolean {
  if (!root || !leaf) return true;
  if (root.exact) return root.exact === leaf.exact;
  return root.prefix !== undefined && (leaf.exact ?? leaf.prefix)?.startsWith(root.prefix) === true;
}

const agree = <T>(root?: T, leaf?: T) => !root || !leaf || root === leaf;

/** A delegate's match must be a subset of its root's. */
function narrows(root: HttpMatchRequest, leaf: HttpMatchRequest): boolean {
  for (const field of ['uri', 'scheme', 'method', 'authority'] as const) {
    if (!narrowsString(root[field], leaf[field])) return false;
  }
  for (const field of ['headers', 'withoutHeaders', 'queryParams'] as const) {
    for (const [name, match] of Object.entries(leaf[field] ?? {})) {
      if (!narrowsString(root[field]?.[name], match)) return false;
    }
  }
  for (const [name, value] of Object.entries(leaf.sourceLabels ?? {})) {
    if (!agree(root.sourceLabels?.[name], value)) return false;
  }
  if (root.uri && leaf.uri && Boolean(root.ignoreUriCase) !== Boolean(leaf.ignoreUriCase)) return false;
  if (!agree(root.port, leaf.port) || !agree(root.sourceNamespace, leaf.sourceNamespace)) return false;
  return (leaf.gateways ?? []).every((gateway) => !root.gateways?.length || root.gateways.includes(gateway));
}

const joinNames = (...parts: { name?: string }[]) =>
  parts
    .map(({ name }) => name)
    .filter(Boolean)
    .join('-');

const merge = (root: HttpRule, leaf: HttpRule): HttpRule => ({
  route: { ...root.route, ...leaf.route, name: joinNames(root.route, leaf.route) },
  match: {
    ...root.match,
    ...leaf.match,
    name: joinNames(root.match, leaf.match),
    gateways: leaf.match.gateways?.length ? leaf.match.gateways : root.match.gateways,
    headers: { ...root.match.headers, ...leaf.match.headers },
    withoutHeaders: { ...root.match.withoutHeaders, ...leaf.match.withoutHeaders },
    queryParams: { ...root.match.queryParams, ...leaf.match.queryParams },
    sourceLabels: { ...root.match.sourceLabels, ...leaf.match.sourceLabels },
  },
  source: leaf.source,
  origin: (field) => (field in leaf.route ? leaf : root).origin(field),
});

function* delegatedRules(snapshot: Snapshot, roots: HttpRule[], delegate: VirtualService): Generator<HttpRule> {
  for (const [index, route] of (delegate.spec?.http ?? []).entries()) {
    const leaves = rulesOf(delegate, route, index);
    const parentsOf = (leaf: HttpRule) => roots.filter((root) => narrows(root.match, leaf.match));
    if (leaves.some((leaf) => parentsOf(leaf).length === 0)) {
      const { namespace, name, fieldPath } = roots[0]!.source;
      snapshot.report(
        delegate,
        `spec.http[${index}] is ignored: its match is not a subset of ${fieldPath} in VirtualService ${namespace}/${name}`,
      );
      continue;
    }
    for (const leaf of leaves) {
      for (const root of parentsOf(leaf)) yield merge(root, leaf);
    }
  }
}

export function* httpRules(snapshot: Snapshot, virtualService: VirtualService): Generator<HttpRule> {
  const { namespace = '' } = virtualService.metadata;
  for (const [index, route] of (virtualService.spec?.http ?? []).entries()) {
    const rules = rulesOf(virtualService, route, index);
    if (!route.delegate) {
      yield* rules;
      continue;
    }
    const key = `${route.delegate.namespace || namespace}/${route.delegate.name}`;
    const delegate = snapshot.virtualServices.find((each) => keyOf(each) === key);
    const ignore = (reason: string) =>
      snapshot.report(virtualService, `spec.http[${index}] is ignored: the delegate ${key} ${reason}`);
    if (!delegate) {
      ignore('does not exist');
    } else if (delegate.spec?.hosts?.length) {
      ignore('must not have hosts');
    } else if (!isExportedTo(delegate, namespace, snapshot.mesh.defaultVirtualServiceExportTo)) {
      ignore(`is not exported to ${namespace}`);
    } else {
      yield* delegatedRules(snapshot, rules, delegate);
    }
  }
}
