// The registrations of istiod's webhooks, with upstream's names and selectors.

import type { LabelSelectorRequirement } from '../../../kubernetes/api/generated/types.ts';
import type { Manifest } from '../../addon.ts';
import { webhookConfiguration } from '../../shared/webhook.ts';
import { istioLabels, istioNamespace } from '../api/index.ts';
import { ignoredNamespaces } from '../inject/inject.ts';
import type { InjectorValues } from '../inject/values.ts';
import { kinds } from '../kinds.ts';

const { injection, revision, inject } = istioLabels;
const is = (key: string, ...values: string[]) => ({ key, operator: 'In', values });
const isNot = (key: string, ...values: string[]) => ({ key, operator: 'NotIn', values });
const lacks = (key: string) => ({ key, operator: 'DoesNotExist' });

/** The timeout is the maximum, because an emulated node is slow while it starts many pods. */
const endpoint = (path: string) => ({
  service: { namespace: istioNamespace, name: 'istiod', path },
  timeoutSeconds: 30,
});

const injector = (prefix: string, namespace: LabelSelectorRequirement[], pod: LabelSelectorRequirement[]) => ({
  name: `${prefix}.sidecar-injector.istio.io`,
  ...endpoint('/inject'),
  rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
  namespaceSelector: { matchExpressions: namespace },
  objectSelector: { matchExpressions: pod },
});

export function webhookManifests({ sidecarInjectorWebhook }: InjectorValues): Manifest[] {
  const unlabelled = [lacks(injection), lacks(revision)];
  // Selectors have no OR, so each way to opt in is a webhook of its own. At most one matches a pod.
  const injectors = [
    injector('rev.namespace', [is(revision, 'default'), lacks(injection)], [isNot(inject, 'false')]),
    injector('rev.object', unlabelled, [isNot(inject, 'false'), is(revision, 'default')]),
    injector('namespace', [is(injection, 'enabled')], [isNot(inject, 'false')]),
    injector('object', unlabelled, [is(inject, 'true'), lacks(revision)]),
  ];
  if (sidecarInjectorWebhook.enableNamespacesByDefault)
    injectors.push(
      injector(
        'auto',
        [...unlabelled, isNot('kubernetes.io/metadata.name', ...ignoredNamespaces)],
        [lacks(inject), lacks(revision)],
      ),
    );
  const validator = {
    name: 'validation.istio.io',
    ...endpoint('/validate'),
    rules: [{ apiGroups: Object.keys(kinds), apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: ['*'] }],
  };
  return [
    webhookConfiguration('Mutating', 'istio-sidecar-injector', injectors),
    webhookConfiguration('Validating', 'istiod-default-validator', [validator]),
  ];
}
