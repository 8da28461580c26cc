// Compilation, bindings and parameters, shared by validating and mutating admission policies
// (apiserver/pkg/admission/plugin/policy/generic).

import type { Scope } from '../../../api/cel/admission.ts';
import type { MatchResources, ParamKind, ParamRef } from '../../../api/generated/types.ts';
import { parseGroupVersion } from '../../../api/resources.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../../api/selection/labels.ts';
import { ApiError, newForbidden } from '../../../api/status.ts';
import type { KubeObject } from '../../object.ts';
import type { Catalog } from '../../registry/catalog.ts';
import type { Entry } from '../../storage/entry.ts';
import { type AdmissionAttributes, calledIn } from '../admission.ts';
import { type Prepared, prepare } from '../expressions.ts';
import type { Criteria } from '../matching.ts';

const group = 'admissionregistration.k8s.io';

/** Lists an admissionregistration resource from the watch cache. */
export function listCached<T>(catalog: Catalog, resource: string): T[] {
  const registry = catalog.registry(group, resource);
  const prefix = registry.resource.storagePrefix;
  return registry.store.cache
    .collection(prefix)
    .list(prefix)
    .map(({ object }) => object as unknown as T);
}

export const criteriaOf = (match: MatchResources | undefined): Criteria => ({
  rules: match?.resourceRules ?? [],
  exclude: match?.excludeResourceRules ?? [],
  matchPolicy: match?.matchPolicy,
  namespaceSelector: match?.namespaceSelector,
  objectSelector: match?.objectSelector,
});

/** Compiles a policy's variables in order, and returns the scope for its other expressions. */
export function preparedVariables(
  spec: { paramKind?: ParamKind; variables?: { name: string; expression: string }[] },
  mutation = false,
): { scope: Scope; variables: Map<string, Prepared> } {
  const types = new Map<string, NonNullable<Prepared['program']>['type']>();
  const scope: Scope = { params: spec.paramKind !== undefined, authorizer: true, variables: types, mutation };
  const variables = new Map<string, Prepared>();
  for (const { name, expression } of spec.variables ?? []) {
    const prepared = prepare(expression, scope, ['any']);
    variables.set(name, prepared);
    types.set(name, prepared.program?.type ?? { kind: 'dyn' });
  }
  return { scope, variables };
}

/** A misconfigured policy or binding, handled according to failurePolicy. */
class ConfigurationError extends Error {}

/** A binding's parameter objects, or [undefined] if it uses no parameters. Throws a ConfigurationError. */
export async function paramsOf(
  catalog: Catalog,
  paramKind: ParamKind | undefined,
  ref: ParamRef | undefined,
  namespace: string,
): Promise<(KubeObject | undefined)[]> {
  if (!paramKind || !ref) return [undefined];
  const { group: paramGroup, version } = parseGroupVersion(paramKind.apiVersion ?? '') ?? { group: '', version: '' };
  const served = catalog.findKind(paramGroup, version, paramKind.kind ?? '');
  if (!served)
    throw new ConfigurationError(`paramKind kind \`${paramKind.apiVersion}, Kind=${paramKind.kind}\` not known`);
  const { resource, registry } = served;
  if (!resource.namespaced && ref.namespace)
    throw new ConfigurationError('paramRef.namespace must not be provided for a cluster-scoped `paramKind`');
  const paramNamespace = ref.namespace || namespace;
  if (resource.namespaced && !paramNamespace)
    throw new ConfigurationError(
      'cannot use namespaced paramRef in policy binding that matches cluster-scoped resources',
    );
  const read = async (entries: Entry[]) =>
    (await registry.view(entries)).map(({ object }) => ({ ...(resource.fromStorage?.(object) ?? object) }));
  const collection = registry.store.cache.collection(resource.storagePrefix);
  let found: KubeObject[] = [];
  if (ref.name) {
    const entry = collection.entries.get(registry.key(paramNamespace, ref.name));
    if (entry) found = await read([entry]);
  } else if (ref.selector) {
    const selector = labelSelectorAsSelector(ref.selector);
    const all = await read(collection.list(registry.prefixOf(paramNamespace)));
    found = all.filter(({ metadata }) => selectorMatches(selector, metadata.labels));
  } else throw new ConfigurationError('one of name or selector must be provided');
  if (found.length === 0 && ref.parameterNotFoundAction === 'Deny')
    throw new ConfigurationError('no params found for policy binding with `Deny` parameterNotFoundAction');
  return found;
}

const codes: Record<string, number> = {
  Unauthorized: 401,
  Forbidden: 403,
  RequestEntityTooLarge: 413,
  Invalid: 422,
};

/** A policy denial: worded like Forbidden, but with the policy's reason and the matching status code. */
export function refusal(attributes: AdmissionAttributes, message: string, reason: string): ApiError {
  const { status } = newForbidden(attributes.resource.groupResource, calledIn(attributes), message);
  return new ApiError({
    ...status,
    reason,
    code: codes[reason] ?? 422,
    details: { ...status.details, causes: [{ message }] },
  });
}
