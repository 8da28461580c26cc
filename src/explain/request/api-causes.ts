// The causes for which the API server refuses a request.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { defineCauses } from '../causes/cause.ts';
import { code, formatList, namespaceFlag, type ObjectKey } from '../explanation.ts';
import { didYouMean } from './request-causes.ts';

type At = { object: ObjectKey };
type InNamespace = { namespace: string };
type Missing = At & { resource: string; elsewhere: string[]; similar: string | undefined };

const scopeOf = ({ namespace }: ObjectKey) => (namespace ? namespaceFlag(namespace) : '');
const titleOf = ({ kind, name }: ObjectKey) => `${kind.split('.')[0]} ${code(name)}`;

const get = (object: ObjectKey) =>
  `kubectl get ${object.kind.toLowerCase()} ${shellQuote(object.name)}${scopeOf(object)} -o yaml`;

function conflictAdvice(manager: string, autoscaler: string | undefined): string {
  if (autoscaler) return 'Remove the field from the manifest, and leave it to the autoscaler.';
  if (manager === 'helm') return "Change it in the release's values with helm upgrade, or remove it from the manifest.";
  return 'Remove the field from the manifest, or take it over with --force-conflicts.';
}

const obstacleChanges = {
  deleted: 'has been deleted since',
  edited: 'has been edited since',
  hasRoom: 'has room for it now',
  relabelled: 'no longer enforces that Pod Security Standard',
};

export type ObstacleChange = keyof typeof obstacleChanges;

export const apiCauses = defineCauses({
  requestObstacleChanged: ({ object, change }: At & { change: ObstacleChange }) => ({
    text: `The request was refused because of the ${titleOf(object)}, which ${obstacleChanges[change]}.`,
    advice: 'Repeat the command.',
  }),
  requestBoundRemoved: () => ({
    text: 'The request was refused because of a bound of a LimitRange, which has been changed or removed since.',
    advice: 'Repeat the command.',
  }),
  evictionBudgetsChanged: ({ object }: At) => ({
    text: `The eviction was refused because more than one PodDisruptionBudget selected the pod ${object.name}, which is no longer so.`,
    advice: 'Repeat the command.',
  }),
  evictionRefusedByBudget: ({ object, pod }: At & { pod: string }) => ({
    text: `The ${titleOf(object)} did not allow the eviction of the pod ${pod}.`,
    advice: 'Repeat the command once the budget allows a disruption.',
  }),
  evictionUnderSeveralBudgets: ({ object, budgets }: At & { budgets: string[] }) => ({
    text: `The PodDisruptionBudgets ${formatList(budgets.map(code))} select the pod ${object.name}, and a pod with more than one cannot be evicted.`,
    advice: 'Change their selectors so that only one matches it.',
  }),
  applyFieldConflict(cause: At & { field: string; manager: string; autoscaler: string | undefined }) {
    const { object, field, manager, autoscaler } = cause;
    const onBehalf = autoscaler ? `, for the HorizontalPodAutoscaler ${code(autoscaler)}` : '';
    return {
      text: `The field ${code(field)} of the ${titleOf(object)} is managed by ${code(manager)}${onBehalf}, and the manifest gives it another value.`,
      advice: { text: conflictAdvice(manager, autoscaler), command: `${get(object)} --show-managed-fields` },
    };
  },
  requestWebhookFailed: ({ object, webhook }: At & { webhook: string; service: ObjectKey | undefined }) => ({
    text: `The admission webhook ${code(webhook)} of the ${titleOf(object)} could not be called, and its failurePolicy rejects the request.`,
    advice: { text: "Repair the webhook's server, or delete its configuration.", command: get(object) },
  }),
  requestWebhookServiceMissing: ({ object }: At) =>
    `Its ${titleOf(object)} does not exist in the namespace ${object.namespace}.`,
  requestWebhookRemoved: ({ webhook }: { webhook: string }) => ({
    text: `The admission webhook ${code(webhook)} stopped the request. No configuration has it now.`,
    advice: 'Repeat the command.',
  }),
  requestDeniedByAdmission: ({ object, webhook, hasReason }: At & { webhook?: string; hasReason: boolean }) => ({
    text: `RBAC allowed the request, but the ${webhook ? `admission webhook ${code(webhook)} of the ` : ''}${titleOf(object)} rejected the object.`,
    advice: {
      text: hasReason ? 'Change the object as the message requires.' : "It gave no reason. Read its server's log.",
      command: get(object),
    },
  }),
  policyExpressionFailed: ({ object, missingKey }: At & { missingKey: string | undefined }) => ({
    text: `An expression of the ${titleOf(object)} ${missingKey ? `reads ${code(missingKey)}, which is not set` : 'could not be evaluated'}, and the policy's failurePolicy rejects the request on such an error.`,
    advice: {
      text: missingKey
        ? `Set ${code(missingKey)}, or make the expression test for it first, with has() or \`in\`.`
        : 'Correct the expression, or the value that it failed on.',
      command: get(object),
    },
  }),
  requestOverQuota: ({ object, lacksValues }: At & { lacksValues: boolean }) => ({
    text: `RBAC allowed the request, but the ${titleOf(object)} ${lacksValues ? 'requires requests or limits that the object does not set' : 'has too little left for it'}.`,
    advice: {
      text: lacksValues
        ? 'Set them, or add a LimitRange with defaults.'
        : 'Request less, delete objects, or raise the quota.',
      command: `kubectl describe resourcequota ${object.name}${scopeOf(object)}`,
    },
  }),
  requestViolatesPodSecurity: ({ namespace, level }: InNamespace & { level: string }) => ({
    text: `RBAC allowed the request, but the namespace ${namespace} enforces the Pod Security Standard ${code(level)}.`,
    advice: {
      text: 'Set the fields that the message lists.',
      command: `kubectl get namespace ${namespace} --show-labels`,
    },
  }),
  requestOutsideLimitRange: ({ namespace }: InNamespace) => ({
    text: 'RBAC allowed the request, but its resources are outside the bounds of a LimitRange.',
    advice: {
      text: 'Change the requests or limits.',
      command: `kubectl describe limitrange${namespaceFlag(namespace)}`,
    },
  }),
  requestEscalatesPrivileges: () => ({
    text: 'RBAC prevents privilege escalation: a user can grant only permissions that they have.',
    advice: 'Run it as a user who has these permissions, or the verb escalate or bind.',
  }),
  requestBeforeContainerStart: () => ({ text: 'The container had not started.', advice: 'Repeat the command.' }),
  requestedObjectExistsNow: ({ object }: At) => ({
    text: `${code(object.name)} did not exist then, but it does now.`,
    advice: 'Repeat the command.',
  }),
  requestedObjectMissing({ object, resource, elsewhere, similar }: Missing) {
    const absent = `There is no ${titleOf(object)}${object.namespace ? ` in the namespace ${object.namespace}` : ''}.`;
    if (elsewhere[0]) {
      return {
        text: `${absent} There is one in ${formatList(elsewhere)}.`,
        advice: `Add${namespaceFlag(elsewhere[0])}.`,
      };
    }
    const command = `kubectl get ${resource}${scopeOf(object)}`;
    return {
      text: absent + didYouMean(similar),
      advice: { text: 'Correct the name, or create the object first.', command },
    };
  },
  requestedNameTaken: ({ resource, name, namespace }: InNamespace & { resource: string; name: string }) => ({
    text: `The name ${code(name)} is taken, and create never changes an existing object.`,
    advice: {
      text: 'Update it with kubectl apply, or choose another name.',
      command: `kubectl get ${resource} ${shellQuote(name)}${namespaceFlag(namespace)}`,
    },
  }),
  requestHasStaleVersion: () => ({
    text: "The object changed after it was read, so the request's resourceVersion is stale.",
    advice: 'Read it again and repeat the change, or remove metadata.resourceVersion from the manifest.',
  }),
  requestHasUnknownFields: ({ paths }: { paths: string[] }) => ({
    text: `The object has the unknown ${paths.length === 1 ? 'field' : 'fields'} ${formatList(paths.map(code))}, so it was not stored.`,
    advice: 'Correct the spelling or the indentation. kubectl explain lists the fields of each level.',
  }),
  requestChangesImmutableField: () => ({
    text: 'The request changes a field that cannot change once the object exists.',
    advice: 'Delete the object and create it again, or leave the field as it is.',
  }),
  requestHasInvalidBase64: () => ({
    text: "A value that must be base64, such as one under a Secret's `data`, is not, so nothing was stored.",
    advice: 'Encode it with `base64 -w0`. A Secret also takes plain text under `stringData`.',
  }),
  requestFailedValidation: ({ namesField }: { namesField: boolean }) => ({
    text: 'The object failed validation, so nothing was stored.',
    advice: `${namesField ? 'Correct the field that the message names' : 'Look for a value with the error that the message describes'}. kubectl explain describes each field.`,
  }),
  requestedResourceNotServed: () => ({
    text: 'The API server serves no such resource: its name or apiVersion is wrong, or its CustomResourceDefinition is not installed.',
    advice: { text: 'Compare it with the resources that are served.', command: 'kubectl api-resources' },
  }),
  requestedObjectUndecryptable: () => ({
    text: 'An object is stored with a key or provider that the EncryptionConfiguration lacks. Unencrypted objects need `identity`.',
    advice: 'Put it back in the file that --encryption-provider-config names, and restart the API server.',
  }),
  requestUnauthenticated: () => ({
    text: 'The API server did not accept the credentials, so RBAC was not consulted.',
    advice: {
      text: "Check the context's user: its token may have expired, or belong to a deleted ServiceAccount.",
      command: 'kubectl config view --minify',
    },
  }),
});
