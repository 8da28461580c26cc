// MutatingAdmissionPolicy mutates objects with CEL expressions that return an ApplyConfiguration or a JSON Patch
// (apiserver/pkg/admission/plugin/policy/mutating).

import { deepEqual } from '../../../../base/lib/deep-equal.ts';
import { matchConditionsBudget, runtimeBudget } from '../../../api/cel/index.ts';
import { toJson } from '../../../api/cel/json.ts';
import { CelError, MapValue, type Value } from '../../../api/cel/values.ts';
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  Mutation,
} from '../../../api/generated/types.ts';
import { applyJsonPatch, PatchError, patchTypes } from '../../../api/patch/index.ts';
import { parseJsonPatch } from '../../../api/patch/json-patch.ts';
import { ApiError } from '../../../api/status.ts';
import type { Authorizer } from '../../auth/authorizer.ts';
import type { KubeObject } from '../../object.ts';
import type { Catalog } from '../../registry/catalog.ts';
import { applyFields } from '../../request/apply.ts';
import { patchObject } from '../../request/patch.ts';
import type { AdmissionAttributes, AdmissionPlugin, Calls } from '../admission.ts';
import { conditionsHold, Evaluation, type Prepared, prepare } from '../expressions.ts';
import { convert, isBeyondPolicies, type Matched, match, namespaceOf } from '../matching.ts';
import { Refusal } from '../refusal.ts';
import { configurationProblem } from './configuration-check.ts';
import { criteriaOf, listCached, paramsOf, preparedVariables, refusal } from './policy.ts';

interface CompiledPolicy {
  variables: ReadonlyMap<string, Prepared>;
  conditions: Prepared[];
  mutations: { patchType: string; expression: Prepared }[];
}

const compiled = new WeakMap<MutatingAdmissionPolicy, CompiledPolicy>();

/** The expression of a mutation and the type that it must have. */
export const expressionOf = ({ patchType, applyConfiguration, jsonPatch }: Mutation): [string, string] =>
  patchType === 'JSONPatch'
    ? [jsonPatch?.expression ?? '', 'list(JSONPatch)']
    : [applyConfiguration?.expression ?? '', 'Object'];

function compilePolicy(policy: MutatingAdmissionPolicy): CompiledPolicy {
  const known = compiled.get(policy);
  if (known) return known;
  const { spec } = policy;
  const isMutation = true;
  const { scope, variables } = preparedVariables(spec ?? {}, isMutation);
  const scopeWithoutVariables = { ...scope, variables: new Map() };
  const compiledPolicy: CompiledPolicy = {
    variables,
    conditions: (spec?.matchConditions ?? []).map(({ expression }) =>
      prepare(expression, scopeWithoutVariables, ['bool']),
    ),
    mutations: (spec?.mutations ?? []).map((mutation) => {
      const [text, type] = expressionOf(mutation);
      return { patchType: mutation.patchType, expression: prepare(text, scope, [type]) };
    }),
  };
  compiled.set(policy, compiledPolicy);
  return compiledPolicy;
}

export function mutatingPolicies(catalog: Catalog, authorizer: () => Authorizer): AdmissionPlugin {
  return {
    name: 'MutatingAdmissionPolicy',
    mutate(attributes) {
      const policies = listCached<MutatingAdmissionPolicy>(catalog, 'mutatingadmissionpolicies');
      const { object } = attributes;
      if (policies.length === 0 || !object || isBeyondPolicies(attributes)) return undefined;
      return applyAll(catalog, authorizer(), { ...attributes, object }, policies);
    },
  };
}

async function applyAll(
  catalog: Catalog,
  authorizer: Authorizer,
  attributes: AdmissionAttributes & { object: KubeObject },
  policies: readonly MutatingAdmissionPolicy[],
): Promise<KubeObject> {
  const bindings = listCached<MutatingAdmissionPolicyBinding>(catalog, 'mutatingadmissionpolicybindings');
  const calls = attributes.rounds?.of('MutatingAdmissionPolicy');
  let { object } = attributes;
  calls?.begin(object);
  for (const policy of policies)
    for (const binding of bindings.filter(({ spec }) => spec?.policyName === policy.metadata.name))
      object = await apply(catalog, authorizer, { ...attributes, object }, policy, binding, calls);
  // Unlike a webhook, a policy also triggers its own reinvocation.
  if (object !== attributes.object) calls?.changed();
  calls?.end(object);
  return object;
}

async function apply(
  catalog: Catalog,
  authorizer: Authorizer,
  attributes: AdmissionAttributes & { object: KubeObject },
  policy: MutatingAdmissionPolicy,
  binding: MutatingAdmissionPolicyBinding,
  calls: Calls | undefined,
): Promise<KubeObject> {
  const { resource, namespace: name, object: before } = attributes;
  const names = `policy '${policy.metadata.name}' with binding '${binding.metadata.name}'`;
  let object = before;
  const failClosed = policy.spec?.failurePolicy !== 'Ignore';
  try {
    const matched = await match(catalog, criteriaOf(policy.spec?.matchConstraints), attributes);
    if (!matched?.object) return before;
    if (binding.spec?.matchResources && !(await match(catalog, criteriaOf(binding.spec.matchResources), attributes)))
      return before;
    const params = await paramsOf(catalog, policy.spec?.paramKind, binding.spec?.paramRef, name);
    const namespace = resource.namespaced && name ? await namespaceOf(catalog, name, attributes.context) : undefined;
    const { variables, conditions, mutations } = compilePolicy(policy);
    for (const param of params) {
      const key = `${policy.metadata.name} ${binding.metadata.name} ${param?.metadata.namespace ?? ''}/${param?.metadata.name ?? ''}`;
      if (calls?.skips(key)) continue;
      let current: Matched = { ...matched, object: await convert(object, resource, matched.resource) };
      const inputs = { attributes, matched: current, params: param, namespace, authorizer };
      if (!conditionsHold(new Evaluation(inputs, variables, matchConditionsBudget), conditions, failClosed)) continue;
      const beforeMutations = object;
      for (const { patchType, expression } of mutations) {
        const outcome = new Evaluation({ ...inputs, matched: current }, variables, runtimeBudget).run(expression);
        if ('error' in outcome) throw new CelError(outcome.error);
        current = { ...current, object: mutated(current, patchType, outcome.value) };
      }
      object = (await convert(current.object, matched.resource, resource)) as KubeObject;
      calls?.called(key, policy.spec?.reinvocationPolicy === 'IfNeeded', !deepEqual(beforeMutations, object));
    }
    return object;
  } catch (error) {
    if (error instanceof ApiError && error.code >= 500) throw error;
    if (!failClosed) return object;
    const by = { kind: 'MutatingAdmissionPolicy', name: policy.metadata.name, field: 'spec.mutations' };
    throw new Refusal(refusal(attributes, `${names} denied request: ${(error as Error).message}`, 'Invalid'), by);
  }
}

function mutated({ resource, object }: Matched, patchType: string, value: Value): KubeObject {
  if (patchType === 'JSONPatch') {
    const operations = (Array.isArray(value) ? value : []).map((operation) => {
      if (!(operation instanceof MapValue))
        throw new CelError('type mismatch: JSONPatchType.expression should evaluate to array of JSONPatch');
      return toJson(operation);
    });
    const patch = JSON.stringify(operations);
    if (!passesTestOperations(object as KubeObject, JSON.parse(patch))) return object as KubeObject;
    return patchObject(resource, patchTypes.json, object as KubeObject, patch, 'Ignore', new Set());
  }
  const fields = toJson(value) as KubeObject;
  // A subresource body has its own schema.
  const isMainResource = object?.kind === resource.kind;
  const problem = configurationProblem(isMainResource ? resource : { type: object?.kind ?? '' }, fields);
  if (problem) throw new CelError(problem);
  return applyFields(resource, object as KubeObject, fields);
}

/** False if a test operation fails, which skips the whole patch. Throws a CelError for other patch errors. */
function passesTestOperations(object: KubeObject, operations: unknown): boolean {
  try {
    applyJsonPatch(object, parseJsonPatch(operations));
    return true;
  } catch (error) {
    if (!(error instanceof PatchError)) throw error;
    if (error.message.endsWith(': test failed')) return false;
    throw new CelError(`JSON Patch: ${error.message}`);
  }
}
