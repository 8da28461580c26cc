// Adapts a webhook configuration to the simulation, in which the pods of its Services answer while they serve.

import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import type { ValidatingWebhook } from '../../../kubernetes/api/generated/types.ts';
import { webhookAnnotation } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { clone, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { ObjectName } from '../scenario.ts';
import { matchingRules, matchingSelectors, type Request } from '../simulation/admission-requests.ts';
import type { AdmissionInput, Plan } from './admission.ts';
import { identityVariableOf } from './admission-identity.ts';
import { selectsWorkload } from './services.ts';
import { nameOf, templateOf } from './workloads.ts';

export const webhookKinds = ['ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration'];

export const webhooksOf = (configuration: KubeObject) =>
  (configuration['webhooks'] ?? []) as unknown as ValidatingWebhook[];

/** Undefined for a webhook with a URL. */
export function serviceOf({ clientConfig: { service } }: ValidatingWebhook): ObjectName | undefined {
  return service && { kind: 'Service', namespace: service.namespace, name: service.name };
}

function answerWebhooks(workload: KubeObject): void {
  const template = templateOf(workload);
  template.metadata ??= {};
  template.metadata.annotations = { ...template.metadata.annotations, [webhookAnnotation]: 'true' };
}

export function planWebhooks(original: KubeObject, runtime: readonly Request[], input: AdmissionInput): Plan {
  const configuration = clone(original);
  const object = nameOf(configuration);
  const isOfAddon = configuration.metadata.labels?.[addonLabel] !== undefined;
  const plan: Plan = { selections: [] };
  const assumed = new Set<'webhookAllows' | 'addonWebhook' | 'webhookFailsOpen'>();
  for (const webhook of webhooksOf(configuration)) {
    const requests = matchingRules(runtime, webhook.rules);
    plan.selections?.push({ selectors: webhook, requests });
    const wanted = serviceOf(webhook);
    const service = input.services.find(
      ({ metadata }) => metadata.name === wanted?.name && metadata.namespace === wanted?.namespace,
    );
    if (service && requests.length > 0) {
      // Simulated pods have no certificate.
      delete webhook.clientConfig.caBundle;
      // A condition that cannot be evaluated is taken to hold.
      webhook.matchConditions &&= webhook.matchConditions.filter(
        ({ expression }) => !identityVariableOf(expression, input.source),
      );
      for (const workload of input.workloads) if (selectsWorkload(service, workload)) answerWebhooks(workload);
      plan.objects = [configuration];
      assumed.add('webhookAllows');
      continue;
    }

    // It is never called, but stays in the list, so that causes name the others by their own index.
    webhook.rules = [];
    if (matchingSelectors(requests, webhook, input.objects).length === 0) continue;
    if (isOfAddon) assumed.add('addonWebhook');
    else if (webhook.failurePolicy === 'Ignore') assumed.add('webhookFailsOpen');
    else plan.obstacle ??= { type: 'webhookServer', webhook: webhook.name, ...(wanted && { service: wanted }) };
  }
  return { ...plan, assumptions: [...assumed].map((type) => ({ object, type })) };
}
