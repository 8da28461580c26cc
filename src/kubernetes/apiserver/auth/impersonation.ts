// Impersonation with the Impersonate-User, -Uid, -Group and -Extra-* headers (endpoints/filters/impersonation).
//
// The mode that last succeeded for the user is tried first. The rest follow in order: associated node, arbitrary node,
// service account, user info, and the legacy "impersonate" verb. If all fail, the first error is returned.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { type FieldErrorList, path, renderErrors } from '../../api/field-error.ts';
import { isDns1123Subdomain } from '../../api/names.ts';
import { newBadRequest, newForbidden } from '../../api/status.ts';
import { domainPrefixedPath } from '../../api/validation/common.ts';
import type { RequestContext, UserInfo } from '../request/context.ts';
import type { Core } from '../server/core.ts';
import { type AuthorizationAttributes, attributesOf, demand, forbiddenMessage } from './authorizer.ts';

const extraPrefix = 'impersonate-extra-';
const accountName = /^system:serviceaccount:([^:]+):([^:]+)$/;
const nodeNameKey = 'authentication.kubernetes.io/node-name';
/** With this many values or more, wildcard permission is checked first. */
const wildcardThreshold = 4;
const maxCachedUsers = 10_000;

const nodeOf = (name: string): string | undefined => {
  const node = name.startsWith('system:node:') ? name.slice('system:node:'.length) : '';
  return node !== '' && isDns1123Subdomain(node).length === 0 ? node : undefined;
};

interface Mode {
  /** The verb's suffix after "impersonate:". Undefined for the legacy verb. */
  name: string | undefined;
  applies(wanted: UserInfo, requestor: UserInfo): boolean;
}

const onlyNamed = ({ uid, groups, extra }: UserInfo): boolean =>
  uid === '' && groups.length === 0 && Object.keys(extra).length === 0;

const modes: readonly Mode[] = [
  {
    name: 'associated-node',
    applies(wanted, requestor) {
      const own = requestor.extra[nodeNameKey];
      const node = nodeOf(wanted.name);
      return onlyNamed(wanted) && node !== undefined && accountName.test(requestor.name) && own?.join() === node;
    },
  },
  { name: 'arbitrary-node', applies: (wanted) => onlyNamed(wanted) && nodeOf(wanted.name) !== undefined },
  { name: 'serviceaccount', applies: (wanted) => onlyNamed(wanted) && accountName.test(wanted.name) },
  { name: 'user-info', applies: ({ name }) => nodeOf(name) === undefined && !accountName.test(name) },
  { name: undefined, applies: () => true },
];

/** The last successful mode for each user. */
const lastModes = new WeakMap<Pick<Core, 'authorizer'>, Map<string, Mode>>();

/** Replaces the context's user by the one that is impersonated. Throws Forbidden, BadRequest. */
export async function impersonate(core: Pick<Core, 'authorizer'>, context: RequestContext): Promise<void> {
  const wanted = wantedUser(context.request.headers);
  if (!wanted) return;
  const attributes = attributesOf(context.user, context.info, context.url.searchParams);
  const cache = getOrInsert(lastModes, core, () => new Map());
  const last = cache.get(context.user.name);
  const orderedModes = last ? [last, ...modes.filter((mode) => mode !== last)] : modes;
  let firstError: unknown;
  for (const mode of orderedModes) {
    if (!mode.applies(wanted, context.user)) continue;
    try {
      const user = attempt(core, mode, wanted, attributes);
      if (cache.size >= maxCachedUsers) cache.clear();
      cache.set(context.user.name, mode);
      context.user = user;
      return;
    } catch (error) {
      firstError ??= error;
    }
  }
  throw firstError;
}

/** The identity in the impersonation headers, if any. Throws BadRequest. */
function wantedUser(headers: Headers): UserInfo | undefined {
  const name = headers.get('impersonate-user') ?? '';
  const uid = headers.get('impersonate-uid') ?? '';
  const listed = (text: string | null) => text?.split(',').map((part) => part.trim()) ?? [];
  const groups = listed(headers.get('impersonate-group'));
  const extra: Record<string, string[]> = {};
  headers.forEach((value, key) => {
    if (!key.startsWith(extraPrefix)) return;
    const encoded = key.slice(extraPrefix.length);
    let decoded = encoded;
    try {
      decoded = decodeURIComponent(encoded);
    } catch {
      // A key with invalid percent-encoding is used verbatim.
    }
    Object.defineProperty(extra, decoded, {
      value: listed(value),
      enumerable: true,
      configurable: true,
      writable: true,
    });
  });
  if (name !== '') return { name, uid, groups, extra };
  if (uid !== '' || groups.length > 0 || Object.keys(extra).length > 0)
    throw newBadRequest(`requested ${formatGoUser(uid, groups, extra)} without impersonating a user name`);
  return undefined;
}

/** Formats a user without a name as Go prints it. */
function formatGoUser(
  uid: string,
  groups: readonly string[],
  extra: Readonly<Record<string, readonly string[]>>,
): string {
  const list = (texts: readonly string[]) => `{${texts.map((text) => JSON.stringify(text)).join(', ')}}`;
  const keys = Object.keys(extra).sort();
  const entries = keys.map((key) => `${JSON.stringify(key)}:[]string${list(extra[key] ?? [])}`);
  const shownGroups = groups.length > 0 ? `[]string${list(groups)}` : '[]string(nil)';
  const shownExtra = keys.length > 0 ? `map[string][]string{${entries.join(', ')}}` : 'map[string][]string(nil)';
  return `&user.DefaultInfo{Name:"", UID:${JSON.stringify(uid)}, Groups:${shownGroups}, Extra:${shownExtra}}`;
}

/** The user, if this mode allows it. Throws Forbidden. */
function attempt(
  core: Pick<Core, 'authorizer'>,
  mode: Mode,
  wanted: UserInfo,
  request: AuthorizationAttributes,
): UserInfo {
  const isConstrained = mode.name !== undefined;
  const asNode = mode.name === 'associated-node';
  // The node association is already verified, so the authorizer sees only the keys of the requestor's extras.
  const requester: UserInfo = asNode
    ? {
        ...request.user,
        extra: { 'authentication.kubernetes.io/associated-node-keys': Object.keys(request.user.extra).sort() },
      }
    : request.user;
  if (isConstrained)
    demand(core.authorizer, { ...request, user: requester, verb: `impersonate-on:${mode.name}:${request.verb}` });
  const group = isConstrained ? 'authentication.k8s.io' : '';
  const attributesFor = (resource: string, name: string, more: Partial<AuthorizationAttributes> = {}) => ({
    user: requester,
    verb: isConstrained ? `impersonate:${mode.name}` : 'impersonate',
    isResource: true,
    namespace: '',
    group,
    version: 'v1',
    resource,
    subresource: '',
    name,
    path: request.path,
    ...more,
  });
  const requireAllowed = (...args: Parameters<typeof attributesFor>) => demand(core.authorizer, attributesFor(...args));
  const isAllowed = (...args: Parameters<typeof attributesFor>) =>
    core.authorizer.authorize(attributesFor(...args)).decision === 'allow';
  const refuse = (why: string, ...args: Parameters<typeof attributesFor>) => {
    const about = attributesFor(...args);
    return newForbidden(
      { group: about.group, resource: about.resource },
      about.name,
      `${forbiddenMessage(about)}: ${why}`,
    );
  };

  const { name, uid, groups, extra } = wanted;
  const all = [...groups];
  const node = isConstrained ? nodeOf(name) : undefined;
  const account = accountName.exec(name);
  if (account) {
    const [, namespace = '', own = ''] = account;
    if (groups.length === 0) all.push('system:serviceaccounts', `system:serviceaccounts:${namespace}`);
    requireAllowed('serviceaccounts', own, { namespace });
  } else if (node !== undefined) {
    all.push('system:nodes');
    requireAllowed('nodes', asNode ? '*' : node);
  } else requireAllowed('users', name);
  const inAuthenticationGroup = { group: 'authentication.k8s.io' };
  if (uid !== '') requireAllowed('uids', uid, inAuthenticationGroup);
  if (isConstrained) {
    if (groups.includes('')) throw refuse('impersonating the empty string group is not allowed', 'groups', '');
    if (groups.includes('system:masters'))
      throw refuse('impersonating the system:masters group is not allowed', 'groups', 'system:masters');
  }
  const allowsAnyGroup = isConstrained && groups.length >= wildcardThreshold && isAllowed('groups', '*');
  if (!allowsAnyGroup) for (const each of groups) requireAllowed('groups', each);
  const problem = isConstrained ? extraProblem(extra) : undefined;
  if (problem) throw refuse(problem, 'userextras', '', inAuthenticationGroup);
  const values = Object.entries(extra).flatMap(([key, list]) => list.map((value) => [key, value] as const));
  const allowsAnyExtra =
    isConstrained &&
    values.length >= wildcardThreshold &&
    isAllowed('userextras', '*', { ...inAuthenticationGroup, subresource: '*' });
  if (!allowsAnyExtra)
    for (const [key, value] of values)
      requireAllowed('userextras', value, { ...inAuthenticationGroup, subresource: key });

  const everyone = name === 'system:anonymous' ? 'system:unauthenticated' : 'system:authenticated';
  if (!all.includes(everyone) && !all.includes('system:unauthenticated')) all.push(everyone);
  return { name, uid, groups: all, extra };
}

function extraProblem(extra: Readonly<Record<string, readonly string[]>>): string | undefined {
  for (const [key, values] of Object.entries(extra)) {
    if (key === '') return 'impersonating the empty string key in extra is not allowed';
    const errors: FieldErrorList = [];
    domainPrefixedPath(errors, path('extra', 'key'), key);
    if (errors.length > 0) return `impersonating an invalid key in extra is not allowed: ${renderErrors(errors)}`;
    if (values.includes('')) return 'impersonating the empty string value in extra is not allowed';
  }
  return undefined;
}
