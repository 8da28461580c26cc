import { backgroundHeader } from '../../src/kubernetes/api/endpoints/background.ts';
import type {
  Deployment,
  Status,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
} from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { all, podNamed, podsOf } from '../_helpers/queries.ts';

const registrations = '/apis/admissionregistration.k8s.io/v1';
const deployments = (namespace: string) => `/apis/apps/v1/namespaces/${namespace}/deployments`;
const invoices = `${deployments('billing')}/invoices`;
const invoicesMissing = 'There is no Deployment invoices in billing. Press Reset to restore it.';

/**
 * Sends a request as a dry run, and resolves with the error message if it is rejected. The checks test a policy's
 * effect in this way, so that any way of writing it passes.
 */
async function rejection(look: Look, method: 'POST' | 'PATCH', path: string, body: object) {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const headers = { 'content-type': type, [backgroundHeader]: '[]' };
  const response = await look.fetch(`${path}?dryRun=All`, { method, headers, body: JSON.stringify(body) });
  const { message } = (await response.json()) as Status;
  return response.ok ? undefined : message;
}

/** Resolves with the error message if a new Deployment would be rejected. */
function creationError(look: Look, namespace: string, replicas: number, labels: Record<string, string>) {
  const pod = { app: 'policy-test' };
  const template = { metadata: { labels: pod }, spec: { containers: [{ name: 'nginx', image: 'nginx' }] } };
  return rejection(look, 'POST', deployments(namespace), {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'policy-test', labels },
    spec: { replicas, selector: { matchLabels: pod }, template },
  });
}

const isEnforced =
  (name: string): Check =>
  async (look) => {
    if (!(await look.get(`${registrations}/validatingadmissionpolicies/${name}`)))
      return `There is no ValidatingAdmissionPolicy named ${name}.`;
    const path = `${registrations}/validatingadmissionpolicybindings/${name}`;
    const { spec } = (await look.get<ValidatingAdmissionPolicyBinding>(path)) ?? {};
    if (!spec) return `There is no ValidatingAdmissionPolicyBinding named ${name}.`;
    if (spec.policyName !== name) return `The binding's policyName is ${spec.policyName}, not ${name}.`;
    return spec.validationActions?.includes('Deny') || `The binding ${name} does not have the action Deny.`;
  };

const owned = { owner: 'finance' };

export const checks: Record<string, Check> = {
  denied: all(isEnforced('require-owner'), async (look) => {
    if (!(await creationError(look, 'billing', 1, {})))
      return 'A Deployment without an owner is still admitted in billing.';
    const errorInDefault = await creationError(look, 'default', 1, {});
    return !errorInDefault || `A Deployment in default is rejected too: ${errorInDefault}`;
  }),

  updated: async (look) => {
    const deployment = await look.get<Deployment>(invoices);
    if (!deployment) return invoicesMissing;
    if (deployment.metadata.labels?.['owner'] === undefined) return 'invoices still violates the policy.';
    const image = deployment.spec?.template.spec?.containers[0]?.image;
    return image === 'nginx:1.27' || `The image of invoices is ${image}, not nginx:1.27.`;
  },

  limited: all(isEnforced('replica-limit'), async (look) => {
    if (!(await look.get(invoices))) return invoicesMissing;
    for (const replicas of [1, 3]) {
      const error = await creationError(look, 'billing', replicas, owned);
      if (error) return `A Deployment with replicas: ${replicas} in billing is rejected: ${error}`;
    }
    for (const replicas of [4, 10])
      if (!(await creationError(look, 'billing', replicas, owned)))
        return `A new Deployment with ${replicas} replicas is admitted in billing. Check the rule and the expression.`;
    if (!(await rejection(look, 'PATCH', invoices, { metadata: { labels: owned }, spec: { replicas: 4 } })))
      return "Updating invoices to 4 replicas is admitted. Check the rule's operations.";
    const errorInDefault = await creationError(look, 'default', 4, owned);
    return !errorInDefault || `A Deployment in default is rejected too: ${errorInDefault}`;
  }),

  outage: async (look) => {
    const path = `${registrations}/validatingwebhookconfigurations/image-scanner`;
    const [webhook] = (await look.get<ValidatingWebhookConfiguration>(path))?.webhooks ?? [];
    if (!webhook) return 'The webhook is not registered. Apply admission-webhook.yaml.';
    if ((await podsOf(look, 'image-scanner')).length > 0) return 'image-scanner still has a pod.';
    if (webhook.failurePolicy !== 'Ignore') return 'A failed call to the webhook still rejects the request.';
    return !!(await podNamed(look, 'hotfix', 'billing')) || 'There is no pod named hotfix in billing.';
  },
};
