// The parts of an internal Ingress that Routes and DomainMappings share.

import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { pending, type State } from '../api/conditions.ts';
import { annotationKeys } from '../api/names.ts';
import type { KnativeIngress } from '../api/types.ts';
import type { Config } from '../config/config.ts';
import { childMetadata } from './reconciler.ts';

export const ingressNotConfigured = pending('IngressNotConfigured', 'Ingress has not yet been reconciled.');
export const tlsNotEnabled: State = {
  status: 'True',
  reason: 'TLSNotEnabled',
  message: 'external-domain-tls is not enabled',
};

export function makeIngress(
  owner: KubernetesObject,
  labels: Record<string, string>,
  spec: KnativeIngress['spec'],
  { network }: Config,
): KnativeIngress {
  const {
    [annotationKeys.ingressClass]: className = network['ingress-class'],
    [annotationKeys.httpProtocol]: protocol = network['http-protocol'],
  } = owner.metadata.annotations ?? {};
  return {
    metadata: childMetadata(owner, labels, { [annotationKeys.ingressClass]: className }),
    spec: { ...spec, httpOption: protocol.toLowerCase() === 'redirected' ? 'Redirected' : 'Enabled' },
  };
}
