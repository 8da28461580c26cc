// Classifies requests by FlowSchema and priority level, without queuing them (apiserver/pkg/util/flowcontrol: rule.go,
// apf_controller.go).
//
// Invariants: the first match wins, ordered by matchingPrecedence and then by name. A schema whose priority level is
// missing is skipped. "exempt" and "catch-all" always apply, so every request is classified.

import type {
  FlowcontrolV1Subject,
  FlowSchema,
  NonResourcePolicyRule,
  PriorityLevelConfiguration,
  ResourcePolicyRule,
} from '../../api/generated/types.ts';
import type { UserInfo } from '../request/context.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { Collection } from '../storage/collection.ts';
import type { WatchCache } from '../storage/watch-cache.ts';
import { flowSchemas, mandatory, priorityLevels } from './defaults.ts';

/** UIDs of the matching FlowSchema and priority level; '' for a mandatory one that has been deleted. */
export interface Flow {
  schema: string;
  level: string;
}

interface Candidate extends Flow {
  rules: NonNullable<NonNullable<FlowSchema['spec']>['rules']>;
}

export const schemasPrefix = '/registry/flowschemas/';
export const levelsPrefix = '/registry/prioritylevelconfigurations/';

export class FlowClassifier {
  readonly #cache: WatchCache;
  #candidates: Candidate[] = [];
  /** The cache's counters when `#candidates` was computed. */
  #seen: { fills: number; schemaChanges: number; levelChanges: number } | undefined;

  constructor(cache: WatchCache) {
    this.#cache = cache;
  }

  classify(user: UserInfo, info: RequestInfo): Flow {
    const candidates = this.#current();
    return candidates.find(({ rules }) => matches(rules, user, info)) ?? (candidates.at(-1) as Candidate);
  }

  #current(): Candidate[] {
    const schemas = this.#cache.collection(schemasPrefix);
    const levels = this.#cache.collection(levelsPrefix);
    const { fills } = this.#cache;
    const seen = this.#seen;
    if (seen?.fills !== fills || seen.schemaChanges !== schemas.changes || seen.levelChanges !== levels.changes) {
      this.#seen = { fills, schemaChanges: schemas.changes, levelChanges: levels.changes };
      this.#candidates = inOrder(
        withMandatory(objects<FlowSchema>(schemas, schemasPrefix), flowSchemas),
        withMandatory(objects<PriorityLevelConfiguration>(levels, levelsPrefix), priorityLevels),
      );
    }
    return this.#candidates;
  }
}

export const objects = <T>(collection: Collection, prefix: string): T[] =>
  collection.list(prefix).map(({ object }) => object as unknown as T);

const nameOf = (object: { metadata?: { name?: string } }) => object.metadata?.name ?? '';

function withMandatory<T extends { metadata?: { name?: string } }>(existing: T[], defaults: readonly T[]): T[] {
  const names = new Set(existing.map(nameOf));
  return [...existing, ...defaults.filter((each) => mandatory.has(nameOf(each)) && !names.has(nameOf(each)))];
}

function inOrder(schemas: FlowSchema[], levels: PriorityLevelConfiguration[]): Candidate[] {
  const uids = new Map(levels.map((level) => [nameOf(level), level.metadata?.uid ?? '']));
  const precedence = ({ spec }: FlowSchema) => spec?.matchingPrecedence ?? 0;
  schemas.sort((a, b) => precedence(a) - precedence(b) || (nameOf(a) < nameOf(b) ? -1 : 1));
  const candidates: Candidate[] = [];
  for (const { metadata, spec } of schemas) {
    const level = uids.get(spec?.priorityLevelConfiguration.name ?? '');
    if (level !== undefined) candidates.push({ schema: metadata?.uid ?? '', level, rules: spec?.rules ?? [] });
  }
  return candidates;
}

function matches(rules: Candidate['rules'], user: UserInfo, info: RequestInfo): boolean {
  return rules.some(({ subjects, resourceRules = [], nonResourceRules = [] }) => {
    if (!subjects.some((subject) => isSubject(subject, user))) return false;
    if (info.isResource) return resourceRules.some((rule) => matchesResource(rule, info));
    return nonResourceRules.some((rule) => matchesPath(rule, info));
  });
}

function isSubject({ kind, user: subjectUser, group, serviceAccount }: FlowcontrolV1Subject, user: UserInfo): boolean {
  if (kind === 'User') return subjectUser !== undefined && (subjectUser.name === '*' || subjectUser.name === user.name);
  if (kind === 'Group') return group !== undefined && (group.name === '*' || user.groups.includes(group.name));
  if (kind !== 'ServiceAccount' || !serviceAccount) return false;
  const start = `system:serviceaccount:${serviceAccount.namespace}:`;
  return serviceAccount.name === '*' ? user.name.startsWith(start) : user.name === start + serviceAccount.name;
}

/** A wildcard counts only as the sole entry. */
const has = (list: readonly string[] | undefined, value: string): boolean =>
  list !== undefined && (list.includes(value) || (list.length === 1 && list[0] === '*'));

function matchesResource(
  rule: ResourcePolicyRule,
  { verb, resource, subresource, group, namespace }: RequestInfo,
): boolean {
  const what = subresource === '' ? resource : `${resource}/${subresource}`;
  if (!has(rule.verbs, verb) || !has(rule.resources, what) || !has(rule.apiGroups, group)) return false;
  return namespace === '' ? rule.clusterScope === true : has(rule.namespaces, namespace);
}

function matchesPath({ verbs, nonResourceURLs }: NonResourcePolicyRule, { verb, path }: RequestInfo): boolean {
  if (!has(verbs, verb)) return false;
  return nonResourceURLs.some((url) => {
    if (url === '*' || url === path) return true;
    const parent = url.replace(/\*$/, '').replace(/\/$/, '');
    return path.startsWith(`${parent}/`);
  });
}
