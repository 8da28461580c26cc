// Finds the rules of a VirtualService that earlier rules leave no traffic for.
// Invariant: a match is reported only if an earlier one certainly covers it.

import {
  type HttpMatchRequest,
  type HttpRoute,
  hasLabels,
  type StringMatch,
  type VirtualService,
} from '../../../../client/istio/index.ts';
import { edit, type Messages } from './messages.ts';
import type { Snapshot } from './snapshot.ts';

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

function coversValue(earlier: StringMatch | undefined, later: StringMatch | undefined): boolean {
  if (!earlier || same(earlier, later)) return true;
  return earlier.prefix !== undefined && ((later?.prefix ?? later?.exact)?.startsWith(earlier.prefix) ?? false);
}

function covers(earlier: HttpMatchRequest, later: HttpMatchRequest): boolean {
  const { name: _, uri, ignoreUriCase, headers = {}, queryParams = {}, sourceLabels, ...others } = earlier;
  const anyPath = !uri || uri.prefix === '/' || uri.regex === '.*';
  return (
    (anyPath || (coversValue(uri, later.uri) && (ignoreUriCase || !later.ignoreUriCase))) &&
    Object.entries(headers).every(([name, value]) => coversValue(value ?? {}, later.headers?.[name])) &&
    Object.entries(queryParams).every(([name, value]) => coversValue(value ?? {}, later.queryParams?.[name])) &&
    hasLabels(later.sourceLabels, sourceLabels) &&
    Object.entries(others).every(([field, value]) => same(value, later[field as keyof typeof others]))
  );
}

const matchesOf = ({ match }: HttpRoute) => (match?.length ? match : [{}]);

/** The comparison is quadratic. */
const maxRules = 200;

function* checkRules(object: VirtualService, path: string, rules: readonly HttpRoute[]): Messages {
  const label = (index: number) => (rules[index]?.name ? JSON.stringify(rules[index].name) : `#${index}`);
  const fix = edit(object, 'The first match wins, so put specific rules before general ones.');
  for (const [index, rule] of rules.slice(0, maxRules).entries()) {
    // A delegate may narrow the match of its rule.
    const winners = matchesOf(rule).map((match) =>
      rules
        .slice(0, index)
        .findIndex((earlier) => !earlier.delegate && matchesOf(earlier).some((each) => covers(each, match))),
    );
    if (!winners.includes(-1)) {
      const earlier = [...new Set(winners)].map((winner) => `${path}[${winner}]`).join(' or ');
      const reason = winners.every((winner) => rules[winner]?.match?.length)
        ? 'all matches used by prior rules'
        : 'route without matches defined before';
      const headline = `VirtualService rule ${label(index)} not used (${reason}).`;
      yield {
        type: 'VirtualServiceUnreachableRule',
        object,
        fix,
        headline,
        text: `${path}[${index}] is never used, because ${earlier} matches all its traffic first.`,
      };
      continue;
    }
    for (const [match, winner] of winners.entries())
      if (winner >= 0)
        yield {
          type: 'VirtualServiceIneffectiveMatch',
          object,
          fix,
          headline: `VirtualService rule ${label(index)} match #${match} is not used (duplicate/overlapping match in rule ${label(winner)}).`,
          text: `${path}[${index}].match[${match}] is never used, because ${path}[${winner}] matches first.`,
        };
  }
}

export function* checkShadowedRoutes({ virtualServices }: Snapshot): Messages {
  for (const object of virtualServices)
    for (const protocol of ['http', 'tls', 'tcp'] as const)
      yield* checkRules(object, `spec.${protocol}`, object.spec?.[protocol] ?? []);
}
