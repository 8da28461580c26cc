// The Warning Events that tell why an Ingress fails closed.

import type { Ingress } from '../../kubernetes/api/generated/types.ts';
import { isCanary, readIngressAnnotations } from '../../kubernetes/api/support/ingress-annotations.ts';
import {
  describeDenial,
  describeUnenforced,
  findDenial,
  primaryOf,
  protectionsOf,
  unenforcedOnCanary,
} from './access.ts';
import { type IngressObjects, passwordsOf } from './routes.ts';

type Objects = Required<Pick<IngressObjects, 'ingresses' | 'secrets' | 'settings' | 'leftOut'>>;

/** Undefined unless the Ingress fails closed. */
export function denialMessage(
  ingress: Ingress,
  { ingresses, secrets, settings, leftOut }: Objects,
): string | undefined {
  if (leftOut.includes(ingress) && protectionsOf(ingress).size > 0)
    return "Every request to its hosts is denied: it restricts access, and nginx rejects its paths or annotations. See the controller's log";
  if (isCanary(ingress)) {
    const primary = primaryOf(ingress, ingresses);
    const name = primary && unenforcedOnCanary(ingress, primary);
    return name && `The canary receives no traffic: ${describeUnenforced(name)}`;
  }
  const denial = findDenial(ingress, ingresses, settings);
  if (denial) return `Every request gets status 503: ${describeDenial(denial, ingress)}`;
  const { options } = readIngressAnnotations(ingress.metadata.annotations);
  if (options['auth-type'] && !passwordsOf(ingress, secrets))
    return 'Every request gets status 503: its annotation `auth-secret` names no Secret of its namespace with credentials';
  return undefined;
}
