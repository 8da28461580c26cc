// Translates the match conditions of a VirtualService.

import type { NamedMatch, RouteMatch, StringMatch } from '../../routing/model.ts';
import {
  type HttpMatchRequest,
  hasLabels,
  type StringMatch as IstioStringMatch,
  type ProxyMatch,
  resolveGateway,
  type VirtualService,
  type Workload,
} from '../api/index.ts';

/** The listener that routes are translated for. */
export interface Binding {
  /** "namespace/name" or "mesh". */
  gateway: string;
  /** The port of the service, or of the Gateway's server. */
  port: number;
}

export function selectsProxy(
  match: ProxyMatch,
  owner: VirtualService,
  workload: Workload,
  { gateway, port }: Binding,
): boolean {
  if (match.port && match.port !== port) return false;
  if (match.gateways?.length) return match.gateways.some((each) => resolveGateway(each, owner) === gateway);
  return (
    hasLabels(workload.labels, match.sourceLabels) &&
    (match.sourceNamespace || workload.namespace) === workload.namespace
  );
}

export function stringMatch({ exact, prefix = '', regex }: IstioStringMatch): StringMatch {
  if (exact !== undefined) return { type: 'exact', value: exact };
  // Istio reads the invalid expression "*" as a test for presence.
  return regex && regex !== '*' ? { type: 'regex', value: regex } : { type: 'prefix', value: prefix };
}

const namedMatches = (matches: Record<string, IstioStringMatch | undefined> = {}): NamedMatch[] =>
  Object.entries(matches).flatMap(([name, match]) => (match ? { name, ...stringMatch(match) } : []));

const claimHeader = /^@request\.auth\.claims(?:\.(?<dotted>.+)|\[(?<bracketed>.+)\])$/i;

/** Parses the claim path of the pseudo-headers "@request.auth.claims.a.b" and "@request.auth.claims[a][b]". */
function claimPath(header: string): string[] | undefined {
  const { dotted, bracketed } = claimHeader.exec(header)?.groups ?? {};
  return dotted?.split('.') ?? bracketed?.split('][');
}

const claimMatches = (matches: NamedMatch[], { invert }: { invert: boolean }) =>
  matches.flatMap(({ name, ...match }) => {
    const path = claimPath(name);
    return path ? { ...match, path, invert } : [];
  });

const nonEmpty = <T>(list: T[]) => (list.length > 0 ? list : undefined);

export function routeMatch(match: HttpMatchRequest): RouteMatch {
  const { uri = { prefix: '/' }, method, authority, scheme } = match;
  const required = namedMatches({ ':method': method, ':authority': authority, ':scheme': scheme, ...match.headers });
  const forbidden = namedMatches(match.withoutHeaders);
  return {
    path: stringMatch(uri),
    ignorePathCase: match.ignoreUriCase,
    headers: nonEmpty(required.filter(({ name }) => !claimPath(name))),
    withoutHeaders: nonEmpty(forbidden.filter(({ name }) => !claimPath(name))),
    query: nonEmpty(namedMatches(match.queryParams)),
    claims: nonEmpty([...claimMatches(required, { invert: false }), ...claimMatches(forbidden, { invert: true })]),
  };
}
