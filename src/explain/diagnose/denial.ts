// Explains RBAC's denial of a request, whether a command or a pod sent it: what each of the user's bindings lacks.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Pod, PolicyRule, Role, RoleBinding } from '../../kubernetes/api/generated/types.ts';
import type { Cause } from '../causes/cause.ts';
import { ranked } from '../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../cluster-reader.ts';
import { formatList, namespaceFlag, type ObjectKey } from '../explanation.ts';
import { field, record } from '../observation.ts';
import type { Analysis, Step } from '../request/model.ts';
import { accountOf, type Denial, denialCauses, describeAction, describeUser, type RuleGap } from './denial-causes.ts';
import { covers, isSubject, roleKey } from './rbac.ts';

const forbiddenMessage =
  /(?:"(?<name>[^"]+)" is forbidden: )?User "(?<user>[^"]+)" cannot (?<verb>\w+) resource "(?<resource>[^"]+)" in API group "(?<group>[^"]*)" (?:in the namespace "(?<namespace>[^"]+)"|at the cluster scope)/;
const maxNearMisses = 4;
const maxListedGroups = 6;

/** Parses upstream's message, also if a log has escaped its quotes. */
export function parseDenial(message: string): Denial | undefined {
  const groups = forbiddenMessage.exec(message.replace(/\\+"/g, '"'))?.groups ?? {};
  const { name, user, verb = '', resource = '', group = '', namespace } = groups;
  return user ? { user, verb, resource, group, name, namespace } : undefined;
}

function impliedGroups(user: string): string[] {
  if (user === 'system:anonymous') return ['system:unauthenticated'];
  const account = accountOf(user);
  if (!account) return ['system:authenticated'];
  return ['system:serviceaccounts', `system:serviceaccounts:${account.namespace}`, 'system:authenticated'];
}

/** `gap` says how a rule about the requested resource falls short. A rule about something else has none. */
function checkRule(
  { apiGroups = [], resources = [], verbs, resourceNames = [] }: PolicyRule,
  { group, resource, verb, name = '' }: Denial,
): { allows?: boolean; gap?: RuleGap } {
  const fallsShort = (list: RuleGap['list'], values: string[]) => ({ gap: { list, values } });
  if (!covers(resources, resource)) {
    const singular = resource.slice(0, -1);
    const similar = resources.find(
      (each) => resource.startsWith(`${each}/`) || [resource, singular].includes(each.toLowerCase()),
    );
    return similar ? fallsShort('resources', [similar]) : {};
  }
  if (!covers(apiGroups, group)) return fallsShort('apiGroups', apiGroups);
  if (!covers(verbs, verb)) return fallsShort('verbs', verbs);
  const isOtherName = resourceNames.length > 0 && !resourceNames.includes(name);
  return isOtherName ? fallsShort('resourceNames', resourceNames) : { allows: true };
}

/** Whether a grant to the account `other` may be meant for `used`, and not for another program of the namespace. */
async function mayBeMeant(reader: ClusterReader, binding: RoleBinding, used: ObjectKey, other: string) {
  if (binding.metadata.name.startsWith('system:')) return false;
  if (used.name === 'default' || other === 'default') return true;
  const pods = await reader.list<Pod>('Pod', used.namespace);
  return !pods.some(({ spec }) => spec.serviceAccountName === other);
}

/** How a binding nearly allows the request, or allows it by now. */
async function checkBinding(reader: ClusterReader, binding: RoleBinding, denial: Denial, groups: string[]) {
  const { user, namespace } = denial;
  const scope = binding.metadata.namespace;
  const { subjects = [] } = binding;
  const account = accountOf(user);
  const isOwn = subjects.some((subject) => isSubject(subject, scope, user, groups));
  const namesake = subjects.find(({ name }) => name.toLowerCase() === (account?.name ?? user).toLowerCase());
  // The binding, or the pod's serviceAccountName, may name the wrong account of the namespace.
  const neighbour = subjects.find(
    (each) => account && each.kind === account.kind && (each.namespace ?? scope) === account.namespace,
  );
  if (!isOwn && !namesake && !neighbour) return undefined;

  const role = await find<Role>(reader, roleKey(binding));
  const checks = (role?.rules ?? []).map((rule) => checkRule(rule, denial));
  const allows = checks.some((each) => each.allows);
  const inScope = !scope || scope === namespace;
  const evidence = [
    field(binding, 'subjects', subjects),
    role ? field(role, 'rules', role.rules) : field(binding, 'roleRef', binding.roleRef),
  ];
  const bound = { object: keyOf(binding), role: roleKey(binding), denial, evidence };

  if (!isOwn) {
    if (!allows || !inScope) return undefined;
    if (!namesake) {
      const { name } = neighbour!;
      if (!(await mayBeMeant(reader, binding, account!, name))) return undefined;
      return denialCauses.deniedAsOtherAccount({ ...bound, account: name, relevance: 'onPath' });
    }
    const { kind, name, namespace: home = scope } = namesake;
    const other = { kind, name, namespace: kind === 'ServiceAccount' ? home : undefined };
    return denialCauses.deniedForOtherSubject({ ...bound, other });
  }
  if (allows && !inScope) return denialCauses.deniedInOtherScope(bound);
  if (!inScope) return undefined;
  if (allows) return denialCauses.deniedButAllowedNow({ ...bound, resolved: true });
  if (!role) return denialCauses.deniedForMissingRole({ ...bound, relevance: 'onPath' });

  // A rule that fails only by its resourceNames is the nearest miss.
  const nearest = checks.find((each) => each.gap?.list === 'resourceNames');
  const { gap } = nearest ?? checks.findLast((each) => each.gap) ?? {};
  return gap && denialCauses.deniedByRuleGap({ ...bound, gap, relevance: nearest ? undefined : 'onPath' });
}

/** The best comes first. */
async function causesOfDenial(reader: ClusterReader, denial: Denial, groups: string[]): Promise<[Cause, ...Cause[]]> {
  const { user } = denial;
  const bindings = [
    ...(await reader.list<RoleBinding>('RoleBinding')),
    ...(await reader.list<RoleBinding>('ClusterRoleBinding')),
  ];
  const checked = await Promise.all(bindings.map((binding) => checkBinding(reader, binding, denial, groups)));
  const found: Cause[] = checked.filter((each) => each !== undefined);
  const allowed = found.find(({ resolved }) => resolved);
  if (allowed) return [allowed];
  if (user === 'system:anonymous') return [denialCauses.deniedAsAnonymous({})];

  const ownGroups = groups.filter((group) => !impliedGroups(user).includes(group));
  const isNamed = bindings.some(({ subjects, metadata }) =>
    subjects?.some((subject) => isSubject(subject, metadata.namespace, user, ownGroups)),
  );
  // What the user's own binding lacks says more than a grant to another account.
  const own = found.filter((each) => !denialCauses.deniedAsOtherAccount.is(each));
  const nearMisses = ranked(own.length > 0 ? own : found);
  const [best = denialCauses.deniedWithoutBinding({ denial, isNamed }), ...others] = nearMisses;
  return [best, ...others.slice(0, maxNearMisses).map((each) => ({ ...each, isAdviceWithheld: true }))];
}

function denialRecord(denial: Denial) {
  const { user, namespace } = denial;
  const check = `kubectl auth can-i --list ${shellQuote(`--as=${user}`)}${namespace ? namespaceFlag(namespace) : ''}`;
  return record(undefined, `Forbidden: ${user} cannot ${describeAction(denial)}`, check);
}

/** For a log line or a recorded response that has the denial of a ServiceAccount's request. */
export async function forbiddenIn(reader: ClusterReader, line: string): Promise<Cause | undefined> {
  const denial = parseDenial(line);
  const object = denial && accountOf(denial.user);
  if (!denial || !object) return undefined;
  const [because] = await causesOfDenial(reader, denial, impliedGroups(denial.user));
  const { resolved } = because;
  const instance = `${denial.verb} ${denial.resource}`;
  return denialCauses.accountDenied({ object, instance, denial, because, resolved, evidence: [denialRecord(denial)] });
}

/** `groups`: the user's, if the API server reported them. */
export async function explainDenial(
  reader: ClusterReader,
  denial: Denial,
  groups = impliedGroups(denial.user),
): Promise<Analysis & { steps: Step[] }> {
  const who = describeUser(denial.user);
  const steps: Step[] = [
    { layer: 'authn', text: `The request came from ${who}, in the groups ${formatList(groups, maxListedGroups)}.` },
    { layer: 'authz', text: `RBAC found no rule that allows it to ${describeAction(denial)}.`, failed: true },
  ];
  const [best, ...others] = await causesOfDenial(reader, denial, groups);
  const cause = { ...best, evidence: [denialRecord(denial), ...best.evidence] };
  return { steps, sentence: '', findings: [cause, ...others], about: best.object };
}
