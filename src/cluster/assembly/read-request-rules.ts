// Validates the rules that are passed to `faults.setRequests`, and fills in their defaults.

import { isObject } from '../../base/lib/is-object.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import { injectedErrors } from '../../kubernetes/apiserver/faults/request-faults.ts';
import type { RequestRule } from '../../kubernetes/apiserver/faults/rule-policy.ts';

const writes = ['create', 'update', 'patch', 'delete', 'deletecollection'];
const allVerbs = ['get', 'list', 'watch', ...writes];

/** For each fault: its further fields, the verbs that it can affect, and those that it does by default. */
const faults: Record<RequestRule['fault'], { fields: string[]; verbs: string[]; defaultVerbs?: string[] }> = {
  error: { fields: ['times', 'code'], verbs: allVerbs },
  lostResponse: { fields: ['times'], verbs: allVerbs, defaultVerbs: writes },
  conflict: { fields: ['times'], verbs: writes, defaultVerbs: ['update', 'patch'] },
  stalledWatch: { fields: [], verbs: ['watch'], defaultVerbs: ['watch'] },
};

const resourceFormat = /^[a-z0-9][a-z0-9.-]*(\/[a-z]+)?$/;

function requireOneOf(what: string, value: unknown, choices: readonly unknown[]): void {
  if (!choices.includes(value))
    throw new Error(`invalid ${what} ${JSON.stringify(value)}: choose from ${choices.join(', ')}`);
}

/** A custom resource may be defined later, so only wrong names of built-in ones can be refused. */
function checkResource(given: unknown): void {
  const refuse = (advice: string) => new Error(`invalid resource ${JSON.stringify(given)}: use ${advice}`);
  if (typeof given !== 'string' || !resourceFormat.test(given))
    throw refuse('the lower-case plural, such as pods or pods/status');
  const [qualified = '', subresource] = given.split('/');
  const [name, ...groupParts] = qualified.split('.');
  const inGroup = resources.filter(({ group }) => groupParts.length === 0 || group === groupParts.join('.'));
  const builtIn = inGroup.filter(({ plural }) => plural === name);
  if (builtIn.length > 0) {
    const known = builtIn.flatMap(({ subresources }) => subresources.map((each) => `${qualified}/${each.name}`));
    if (subresource && !known.includes(given)) throw refuse([qualified, ...new Set(known)].join(' or '));
    return;
  }
  const meant =
    inGroup.find(({ singular, shortNames }) => [singular, ...shortNames].includes(name ?? '')) ??
    resources.find(({ plural }) => plural === subresource);
  if (meant) throw refuse(meant.plural);
}

function readRule(given: unknown): RequestRule {
  if (!isObject(given)) throw new Error("a rule must be an object, such as { fault: 'error' }");
  requireOneOf('fault', given['fault'], Object.keys(faults));
  const name = given['fault'] as RequestRule['fault'];
  const fault = faults[name];
  const rule = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  for (const field of Object.keys(rule))
    requireOneOf(`${name} field`, field, ['fault', 'verbs', 'resource', ...fault.fields]);

  const { verbs = fault.defaultVerbs, resource, times, code } = rule;
  if (verbs !== undefined) {
    if (!Array.isArray(verbs) || verbs.length === 0) throw new Error("verbs must be a list, such as ['update']");
    for (const verb of verbs) requireOneOf(`${name} verb`, verb, fault.verbs);
    rule['verbs'] = [...verbs];
  }
  if (resource !== undefined) checkResource(resource);
  if (times !== undefined && !(Number.isInteger(times) && (times as number) > 0))
    throw new Error(`invalid times ${JSON.stringify(times)}: must be a whole number from 1`);
  if (code !== undefined) requireOneOf('code', code, Object.keys(injectedErrors).map(Number));
  return rule as RequestRule;
}

/** Throws an error that names the first invalid value. The result shares nothing with `given`. */
export function readRequestRules(given: unknown): RequestRule[] {
  if (!Array.isArray(given)) throw new Error("the rules must be a list, such as [{ fault: 'error' }]; [] clears them");
  return given.map(readRule);
}
