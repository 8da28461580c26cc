// ValidatingAdmissionPolicy evaluates CEL expressions, and denies, warns or audits as each binding specifies
// (apiserver/pkg/admission/plugin/policy/validating).

import { matchConditionsBudget, runtimeBudget } from '../../../api/cel/index.ts';
import type { Value } from '../../../api/cel/values.ts';
import type {
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  Validation,
} from '../../../api/generated/types.ts';
import { plainWarningsAnnotation } from '../../../api/support/warnings.ts';
import type { Authorizer } from '../../auth/authorizer.ts';
import type { Catalog } from '../../registry/catalog.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../admission.ts';
import { conditionsHold, Evaluation, type Inputs, type Prepared, prepare } from '../expressions.ts';
import { isBeyondPolicies, type Matched, match, namespaceOf } from '../matching.ts';
import { Refusal } from '../refusal.ts';
import { criteriaOf, listCached, paramsOf, preparedVariables, refusal } from './policy.ts';

const maxMessageLength = 5 * 1024;
const maxAnnotationLength = 10 * 1024;

interface CompiledPolicy {
  variables: ReadonlyMap<string, Prepared>;
  conditions: Prepared[];
  validations: { its: Validation; expression: Prepared; message: Prepared | undefined }[];
  annotations: { key: string; value: Prepared }[];
}

const compiled = new WeakMap<ValidatingAdmissionPolicy, CompiledPolicy>();

function compilePolicy(policy: ValidatingAdmissionPolicy): CompiledPolicy {
  const known = compiled.get(policy);
  if (known) return known;
  const { spec } = policy;
  const { scope, variables } = preparedVariables(spec);
  const scopeWithoutVariables = { ...scope, variables: new Map() };
  const compiledPolicy: CompiledPolicy = {
    variables,
    conditions: (spec.matchConditions ?? []).map(({ expression }) =>
      prepare(expression, scopeWithoutVariables, ['bool']),
    ),
    validations: (spec.validations ?? []).map((validation) => ({
      its: validation,
      expression: prepare(validation.expression, scope, ['bool']),
      message: validation.messageExpression
        ? prepare(validation.messageExpression, { ...scope, authorizer: false }, ['string'])
        : undefined,
    })),
    annotations: (spec.auditAnnotations ?? []).map(({ key, valueExpression }) => ({
      key,
      value: prepare(valueExpression, scope, ['string', 'null', 'dyn']),
    })),
  };
  compiled.set(policy, compiledPolicy);
  return compiledPolicy;
}

interface Decision {
  message: string;
  reason: string;
  index: number;
  /** The path of the deciding field: in the binding for a configuration error, and otherwise in the policy. */
  field: string;
}

/** The result of a messageExpression, if it is a non-empty single line within the length limit. */
function usable(value: Value | undefined): string | undefined {
  const text = typeof value === 'string' ? value.trim() : '';
  return text === '' || text.includes('\n') || text.length > maxMessageLength ? undefined : text;
}

function evaluate(
  policy: ValidatingAdmissionPolicy,
  inputs: Inputs,
  annotations: Map<string, Set<string>>,
): Decision[] {
  const { variables, conditions, validations, annotations: wanted } = compilePolicy(policy);
  const failClosed = policy.spec.failurePolicy !== 'Ignore';
  const failed = (message: string, field: string, index = 0): Decision[] =>
    failClosed ? [{ message, reason: '', index, field }] : [];
  try {
    if (!conditionsHold(new Evaluation(inputs, variables, matchConditionsBudget), conditions, failClosed)) return [];
  } catch (error) {
    return failed((error as Error).message, 'spec.matchConditions');
  }
  const evaluation = new Evaluation(inputs, variables, runtimeBudget);
  const out: Decision[] = [];
  for (const [index, { its: validation, expression, message }] of validations.entries()) {
    const outcome = evaluation.run(expression);
    const field = `spec.validations[${index}].expression`;
    if ('error' in outcome) out.push(...failed(outcome.error, field, index));
    else if (outcome.value !== true) {
      const evaluated = message && evaluation.run(message);
      const dynamicMessage = evaluated && 'value' in evaluated ? usable(evaluated.value) : undefined;
      const staticMessage = (validation.message ?? '').trim() || `failed expression: ${validation.expression.trim()}`;
      const text = dynamicMessage ?? staticMessage;
      out.push({ message: text, reason: validation.reason ?? 'Invalid', index, field });
    }
  }
  for (const { key, value } of wanted) {
    const outcome = evaluation.run(value);
    if ('error' in outcome) out.push(...failed(outcome.error, 'spec.auditAnnotations'));
    else if (typeof outcome.value === 'string' && outcome.value.trim() !== '') {
      const values = annotations.get(key) ?? new Set();
      annotations.set(key, values.add(outcome.value.trim().slice(0, maxAnnotationLength)));
    }
  }
  return out;
}

export function validatingPolicies(catalog: Catalog, authorizer: () => Authorizer): AdmissionPlugin {
  return {
    name: 'ValidatingAdmissionPolicy',
    validate(attributes) {
      const policies = listCached<ValidatingAdmissionPolicy>(catalog, 'validatingadmissionpolicies');
      if (policies.length === 0 || isBeyondPolicies(attributes)) return;
      return applyAll(catalog, authorizer(), attributes, policies);
    },
  };
}

async function applyAll(
  catalog: Catalog,
  authorizer: Authorizer,
  attributes: AdmissionAttributes,
  policies: readonly ValidatingAdmissionPolicy[],
): Promise<void> {
  const bindings = listCached<ValidatingAdmissionPolicyBinding>(catalog, 'validatingadmissionpolicybindings');
  let denied: { policy: string; binding: string; decision: Decision } | undefined;
  for (const policy of policies) {
    const own = bindings.filter(({ spec }) => spec.policyName === policy.metadata.name);
    if (own.length === 0) continue;
    const matched = await match(catalog, criteriaOf(policy.spec.matchConstraints), attributes);
    if (!matched) continue;
    const annotations = new Map<string, Set<string>>();
    for (const binding of own) {
      const decisions = await apply(catalog, authorizer, attributes, matched, policy, binding, annotations);
      const first = act(attributes, policy, binding, decisions);
      if (first) denied ??= { policy: policy.metadata.name, binding: binding.metadata.name, decision: first };
    }
    for (const [key, values] of annotations)
      attributes.context.annotations?.set(`${policy.metadata.name}/${key}`, [...values].join(', '));
  }
  if (!denied) return;
  const message = `ValidatingAdmissionPolicy '${denied.policy}' with binding '${denied.binding}' denied request: ${denied.decision.message}`;
  const { reason, field } = denied.decision;
  const isMisconfigured = reason === 'configuration';
  const by = isMisconfigured
    ? { kind: 'ValidatingAdmissionPolicyBinding', name: denied.binding, field }
    : { kind: 'ValidatingAdmissionPolicy', name: denied.policy, field };
  throw new Refusal(refusal(attributes, message, isMisconfigured ? 'Invalid' : reason || 'Invalid'), by);
}

async function apply(
  catalog: Catalog,
  authorizer: Authorizer,
  attributes: AdmissionAttributes,
  matched: Matched,
  policy: ValidatingAdmissionPolicy,
  binding: ValidatingAdmissionPolicyBinding,
  annotations: Map<string, Set<string>>,
): Promise<Decision[]> {
  const { resource, namespace: name } = attributes;
  try {
    if (binding.spec.matchResources && !(await match(catalog, criteriaOf(binding.spec.matchResources), attributes)))
      return [];
    const params = await paramsOf(catalog, policy.spec.paramKind, binding.spec.paramRef, name);
    const namespace = resource.namespaced && name ? await namespaceOf(catalog, name, attributes.context) : undefined;
    return params.flatMap((each) =>
      evaluate(policy, { attributes, matched, params: each, namespace, authorizer }, annotations),
    );
  } catch (error) {
    if (policy.spec.failurePolicy === 'Ignore') return [];
    const message = `failed to configure binding: ${(error as Error).message}`;
    return [{ message, reason: 'configuration', index: 0, field: 'spec.paramRef' }];
  }
}

/** Applies the binding's validationActions, and returns the first decision that denies the request. */
function act(
  { context }: AdmissionAttributes,
  policy: ValidatingAdmissionPolicy,
  binding: ValidatingAdmissionPolicyBinding,
  decisions: readonly Decision[],
): Decision | undefined {
  const actions = binding.spec.validationActions ?? [];
  const policyName = policy.metadata.name;
  const bindingName = binding.metadata.name;
  let denied: Decision | undefined;
  for (const decision of decisions) {
    const { message, index } = decision;
    // A configuration error denies the request regardless of validationActions.
    if (decision.reason === 'configuration') {
      denied ??= decision;
      continue;
    }
    if (actions.includes('Deny')) denied ??= decision;
    if (actions.includes('Warn'))
      context.warnings.add(
        binding.metadata.annotations?.[plainWarningsAnnotation]
          ? message
          : `Validation failed for ValidatingAdmissionPolicy '${policyName}' with binding '${bindingName}': ${message}`,
      );
    if (actions.includes('Audit'))
      context.annotations?.set(
        'validation.policy.admission.k8s.io/validation_failure',
        JSON.stringify([
          { message, policy: policyName, binding: bindingName, expressionIndex: index, validationActions: actions },
        ]),
      );
  }
  return denied;
}
