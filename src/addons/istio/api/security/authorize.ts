// Evaluates AuthorizationPolicies: DENY first, then ALLOW if there is any.
// As upstream, a condition that cannot be evaluated, such as an HTTP field on TCP, voids a whole ALLOW rule and counts
// as true in other rules.

import { type Attributes, attributeOf } from './attributes.ts';
import { type Condition, conditionsOf, type Policy, type PolicySource, type Rule } from './config.ts';

/** Bounds on what one request adds to its record. */
const maxExplainedRules = 8;
const maxQuotedLength = 160;

interface Reason {
  message: string;
  source?: PolicySource;
  rejected?: boolean;
}

interface Verdict {
  allowed: boolean;
  /** Envoy's name for the deciding rule, or "none". */
  policyId: string;
  /** The deciding one comes first. */
  reasons: Reason[];
}

const nameOf = ({ source }: Policy) => `${source.kind} ${source.namespace}/${source.name}`;

function quote(values: string[]): string {
  const text = values.map((value) => JSON.stringify(value)).join(', ');
  return text.length > maxQuotedLength ? `${text.slice(0, maxQuotedLength)}…` : text;
}

const valuesOf = (key: string, request: Attributes): string[] =>
  [attributeOf(key)?.read(request)].flat().filter((value) => typeof value === 'string');

function evaluationError({ key, error }: Condition, request: Attributes): string | undefined {
  if (error || request.http) return error;
  const needs = attributeOf(key)?.needs;
  return needs === 'http' || needs === 'jwt'
    ? `${key} exists only in HTTP, and this connection is proxied as TCP`
    : undefined;
}

const firstUnevaluable = (rule: Rule, request: Attributes) =>
  conditionsOf(rule).find((condition) => evaluationError(condition, request));

/** A condition that keeps the rule from matching; undefined if it matches. */
function mismatch({ action }: Policy, rule: Rule, request: Attributes): Condition | undefined {
  const fails = (condition: Condition) => {
    if (evaluationError(condition, request)) return false;
    const { key, values, negated } = condition;
    const attribute = attributeOf(key);
    const isListed = (value: string) => values.some((pattern) => attribute?.matches(pattern, value, request));
    const hasListedValue = valuesOf(key, request).some(isListed);
    return negated ? hasListedValue : !hasListedValue;
  };
  /** A failed condition of the first alternative, if every alternative has one. */
  const failureOfAll = (alternatives: Condition[][]) => {
    const failed = alternatives.map((conditions) => conditions.find(fails));
    return failed.every(Boolean) ? failed[0] : undefined;
  };
  const unevaluable = action === 'ALLOW' ? firstUnevaluable(rule, request) : undefined;
  return unevaluable ?? failureOfAll(rule.from) ?? failureOfAll(rule.to) ?? rule.when.find(fails);
}

function describeMismatch({ key, values, negated }: Condition, request: Attributes): string {
  const actual = valuesOf(key, request);
  const needs = attributeOf(key)?.needs;
  if (needs === 'mtls' && !request.principal) return `${key} is unknown, because the client did not use mutual TLS`;
  if (needs === 'jwt' && !request.http?.claims) return `${key} is unknown, because the request has no verified JWT`;
  if (actual.length === 0) return `${key} is not set`;
  // Headers may hold credentials, which do not belong in records.
  if (key.startsWith('request.headers')) return `${key} has ${negated ? 'an excluded' : 'a different'} value`;
  return `${key} is ${quote(actual)}, and the rule ${negated ? 'excludes' : 'requires'} ${quote(values)}`;
}

function explainMismatches(policy: Policy, request: Attributes): Reason[] {
  const { source, rules } = policy;
  if (rules.length === 0) return [{ source, message: `${nameOf(policy)} has no rules, so it allows nothing.` }];
  return rules.slice(0, maxExplainedRules).flatMap((rule, index) => {
    const condition = mismatch(policy, rule, request);
    if (!condition) return [];
    const cause = evaluationError(condition, request) ?? describeMismatch(condition, request);
    return {
      source: { ...source, fieldPath: condition.fieldPath },
      message: `rules[${index}] of ${nameOf(policy)} does not match: ${cause}.`,
    };
  });
}

const verbs = { ALLOW: 'Allowed', DENY: 'Denied', AUDIT: 'Marked for audit' };

function firstMatch(policies: readonly Policy[], action: Policy['action'], request: Attributes): Verdict | undefined {
  for (const policy of policies) {
    if (policy.action !== action) continue;
    const index = policy.rules.findIndex((rule) => !mismatch(policy, rule, request));
    const rule = policy.rules[index];
    if (!rule) continue;
    const source = { ...policy.source, fieldPath: rule.fieldPath };
    const skipped = firstUnevaluable(rule, request);
    let message = `${verbs[action]} by rules[${index}] of ${nameOf(policy)}.`;
    if (policy.error) message = `Denied, because ${nameOf(policy)} cannot be enforced: ${policy.error}.`;
    else if (skipped) message += ` A condition was skipped: ${evaluationError(skipped, request)}.`;
    return {
      allowed: action !== 'DENY',
      policyId: `ns[${source.namespace}]-policy[${source.name}]-rule[${index}]`,
      reasons: [{ source, message, rejected: action === 'DENY' }],
    };
  }
  return undefined;
}

function decide(policies: readonly Policy[], request: Attributes): Verdict {
  const matched = firstMatch(policies, 'DENY', request) ?? firstMatch(policies, 'ALLOW', request);
  if (matched) return matched;
  const allows = policies.filter(({ action }) => action === 'ALLOW');
  if (!allows[0]) {
    const cause =
      policies.length > 0
        ? 'no DENY rule matches, and no ALLOW policy applies to'
        : 'no AuthorizationPolicy is enforced on';
    return { allowed: true, policyId: 'none', reasons: [{ message: `Allowed by default: ${cause} this workload.` }] };
  }
  const message = 'Denied: once an ALLOW policy applies to a workload, a request must match an ALLOW rule.';
  const details = allows.flatMap((policy) => explainMismatches(policy, request)).slice(0, maxExplainedRules);
  return {
    allowed: false,
    policyId: 'none',
    reasons: [{ message, source: allows[0].source, rejected: true }, ...details],
  };
}

/** `shadow` has the verdicts of the dry-run policies, which are evaluated separately for each action. */
export function authorize(policies: readonly Policy[], request: Attributes) {
  const enforced = policies.filter(({ dryRun }) => !dryRun);
  const verdict = decide(enforced, request);
  verdict.reasons.push(...(firstMatch(enforced, 'AUDIT', request)?.reasons ?? []));
  const shadow = ['DENY', 'ALLOW'].flatMap((action) => {
    const dryRuns = policies.filter((policy) => policy.dryRun && policy.action === action);
    return dryRuns.length > 0 ? { action, ...decide(dryRuns, request) } : [];
  });
  for (const { message, source } of shadow.flatMap(({ reasons }) => reasons))
    if (source) verdict.reasons.push({ source, message: `${message} This is a dry run, without effect.` });
  return { ...verdict, shadow };
}
