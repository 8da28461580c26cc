// MutatingAdmissionWebhook and ValidatingAdmissionWebhook (apiserver/pkg/admission/plugin/webhook).
//
// Invariants: mutating webhooks run serially, ordered by configuration name, and each sees earlier mutations.
// Validating webhooks run in parallel. A webhook with side effects is never called in a dry run.

import { deepEqual } from '../../../../base/lib/deep-equal.ts';
import { matchConditionsBudget } from '../../../api/cel/index.ts';
import { skippedWebhookWarning } from '../../../api/endpoints/background.ts';
import type {
  MutatingWebhook,
  MutatingWebhookConfiguration,
  Status,
  ValidatingWebhook,
  ValidatingWebhookConfiguration,
} from '../../../api/generated/types.ts';
import { ApiError, newBadRequest, newForbidden, newInternalError } from '../../../api/status.ts';
import type { KubeObject } from '../../object.ts';
import { patchObject } from '../../request/patch.ts';
import type { Core } from '../../server/core.ts';
import { type AdmissionAttributes, type AdmissionPlugin, type Calls, calledIn } from '../admission.ts';
import { conditionsHold, Evaluation, prepare } from '../expressions.ts';
import { type Criteria, convert, isExempt, type Matched, match, namespaceOf } from '../matching.ts';
import { listCached } from '../policies/policy.ts';
import { Refusal } from '../refusal.ts';
import { type Answer, CallError, callWebhook } from './call.ts';

export type WebhookDependencies = Pick<Core, 'env' | 'config' | 'store' | 'catalog' | 'authorizer'>;

type Webhook = ValidatingWebhook | MutatingWebhook;

/** Where a webhook is registered. */
interface Registration {
  kind: 'MutatingWebhookConfiguration' | 'ValidatingWebhookConfiguration';
  name: string;
  index: number;
}

const registered = (
  kind: Registration['kind'],
  configurations: readonly { metadata: { name: string }; webhooks?: Webhook[] }[],
) =>
  configurations.flatMap(({ metadata: { name }, webhooks }) =>
    (webhooks ?? []).map((webhook, index) => ({ webhook, registration: { kind, name, index } })),
  );

const criteriaOf = (webhook: Webhook): Criteria => ({
  rules: webhook.rules ?? [],
  exclude: [],
  matchPolicy: webhook.matchPolicy,
  namespaceSelector: webhook.namespaceSelector,
  objectSelector: webhook.objectSelector,
});

const matchConditionScope = { params: false, authorizer: true, variables: new Map() };

/** The matched request, if the webhook applies. Throws Forbidden if its matchConditions fail to evaluate. */
async function matchWebhook(
  core: Pick<Core, 'catalog' | 'authorizer'>,
  webhook: Webhook,
  attributes: AdmissionAttributes,
  { index, ...configuration }: Registration,
): Promise<Matched | undefined> {
  const { catalog, authorizer } = core;
  // A webhook without rules matches nothing, whereas a policy binding may omit them.
  if (!webhook.rules?.length) return undefined;
  const matched = await match(catalog, criteriaOf(webhook), attributes);
  if (!matched || !webhook.matchConditions?.length) return matched;
  const { resource, namespace: name } = attributes;
  const namespace = resource.namespaced && name ? await namespaceOf(catalog, name, attributes.context) : undefined;
  const inputs = { attributes, matched, params: undefined, namespace, authorizer };
  const conditions = webhook.matchConditions.map(({ expression }) =>
    prepare(expression, matchConditionScope, ['bool']),
  );
  try {
    const evaluation = new Evaluation(inputs, new Map(), matchConditionsBudget);
    return conditionsHold(evaluation, conditions, webhook.failurePolicy !== 'Ignore') ? matched : undefined;
  } catch (error) {
    const forbidden = newForbidden(resource.groupResource, calledIn(attributes), (error as Error).message);
    throw new Refusal(forbidden, { ...configuration, field: `webhooks[${index}].matchConditions` });
  }
}

/** Calls a webhook and records its warnings and annotations. Throws on denial; undefined for an ignored failure. */
async function invoke(
  core: Pick<Core, 'env' | 'config' | 'store' | 'catalog'>,
  webhook: Webhook,
  attributes: AdmissionAttributes,
  matched: Matched,
  { index, ...configuration }: Registration,
): Promise<Answer | undefined> {
  const mutating = configuration.kind === 'MutatingWebhookConfiguration';
  const { context, dryRun } = attributes;
  if (context.background) {
    context.warnings.add(skippedWebhookWarning(webhook.name, mutating));
    return undefined;
  }
  if (dryRun && webhook.sideEffects !== 'None' && webhook.sideEffects !== 'NoneOnDryRun')
    throw newBadRequest(`admission webhook ${JSON.stringify(webhook.name)} does not support dry run`);
  try {
    const result = await callWebhook(core, webhook, attributes, matched, mutating);
    for (const warning of result.warnings) context.warnings.add(warning);
    for (const [key, value] of Object.entries(result.annotations))
      context.annotations?.set(`${webhook.name}/${key}`, value);
    if (!result.allowed) throw refusal(webhook.name, result.status);
    return result;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    if (webhook.failurePolicy === 'Ignore') return undefined;
    const failure = newInternalError(`failed calling webhook ${JSON.stringify(webhook.name)}: ${error.message}`);
    throw new Refusal(failure, { ...configuration, field: `webhooks[${index}].failurePolicy`, failedWebhook: index });
  }
}

function refusal(name: string, given: Status | undefined): ApiError {
  const start = `admission webhook ${JSON.stringify(name)} denied the request`;
  const explanation = given?.message || given?.reason;
  const message = explanation ? `${start}: ${explanation}` : `${start} without explanation`;
  return new ApiError({
    kind: 'Status',
    apiVersion: 'v1',
    ...given,
    metadata: given?.metadata ?? {},
    status: 'Failure',
    message,
    // A denial is always an error, so its code is at least 400.
    code: (given?.code ?? 0) < 400 ? 400 : (given?.code as number),
  });
}

export function mutatingWebhooks(core: () => WebhookDependencies): AdmissionPlugin {
  return {
    name: 'MutatingAdmissionWebhook',
    mutate(attributes) {
      const configurations = listCached<MutatingWebhookConfiguration>(core().catalog, 'mutatingwebhookconfigurations');
      if (configurations.length === 0 || isExempt(attributes)) return undefined;
      return mutateAll(core(), attributes, configurations);
    },
  };
}

async function mutateAll(
  core: WebhookDependencies,
  attributes: AdmissionAttributes,
  configurations: readonly MutatingWebhookConfiguration[],
): Promise<KubeObject | undefined> {
  const calls = attributes.rounds?.of('MutatingAdmissionWebhook');
  let { object } = attributes;
  calls?.begin(object);
  let index = 0;
  for (const { webhook, registration } of registered('MutatingWebhookConfiguration', configurations))
    object = await mutate(core, webhook, { ...attributes, object }, registration, index++, calls);
  calls?.end(object);
  return object;
}

async function mutate(
  core: WebhookDependencies,
  webhook: MutatingWebhook,
  attributes: AdmissionAttributes,
  registration: Registration,
  index: number,
  calls: Calls | undefined,
): Promise<KubeObject | undefined> {
  const { resource, object, context, rounds } = attributes;
  const configuration = registration.name;
  const key = `${configuration} ${webhook.name}`;
  const matched = await matchWebhook(core, webhook, attributes, registration);
  if (!matched || calls?.skips(key)) return object;
  const result = await invoke(core, webhook, attributes, matched, registration);
  let out = object;
  if (result?.patch !== undefined && result.patch !== '[]') {
    if (!matched.object)
      throw newInternalError(
        `admission webhook ${JSON.stringify(webhook.name)} attempted to modify the object, which is not supported for this operation`,
      );
    let changed: KubeObject;
    try {
      changed = patchObject(
        matched.resource,
        'application/json-patch+json',
        matched.object,
        result.patch,
        'Ignore',
        new Set(),
      );
    } catch (error) {
      throw newInternalError((error as Error).message);
    }
    out = await convert(changed, matched.resource, resource);
  }
  const mutated = out !== object && !deepEqual(out, object);
  calls?.called(key, webhook.reinvocationPolicy === 'IfNeeded', mutated);
  const round = rounds?.again ? 1 : 0;
  context.audit?.webhookCalled(round, index, { configuration, webhook: webhook.name }, mutated, result);
  return out;
}

export function validatingWebhooks(core: () => WebhookDependencies): AdmissionPlugin {
  return {
    name: 'ValidatingAdmissionWebhook',
    validate(attributes) {
      const configurations = listCached<ValidatingWebhookConfiguration>(
        core().catalog,
        'validatingwebhookconfigurations',
      );
      if (configurations.length === 0 || isExempt(attributes)) return;
      return validateAll(core(), attributes, configurations);
    },
  };
}

async function validateAll(
  core: WebhookDependencies,
  attributes: AdmissionAttributes,
  configurations: readonly ValidatingWebhookConfiguration[],
): Promise<void> {
  // Match all webhooks first, so that a matchCondition error rejects the request before any call.
  const invocations: [Webhook, Matched, Registration][] = [];
  for (const { webhook, registration } of registered('ValidatingWebhookConfiguration', configurations)) {
    const matched = await matchWebhook(core, webhook, attributes, registration);
    if (matched) invocations.push([webhook, matched, registration]);
  }
  const calls = invocations.map(([webhook, matched, registration]) =>
    invoke(core, webhook, attributes, matched, registration),
  );
  const results = await Promise.allSettled(calls);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
