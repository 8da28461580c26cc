// Which Ingresses the controller serves.

import type { Ingress, IngressClass } from '../../kubernetes/api/generated/types.ts';

const controllerName = 'k8s.io/ingress-nginx';

export function servedIngresses(
  ingresses: readonly Ingress[],
  classes: readonly IngressClass[],
  watchesWithoutClass = false,
): Ingress[] {
  const own = classes.filter(({ spec }) => spec?.controller === controllerName).map(({ metadata }) => metadata.name);
  return ingresses.filter(({ metadata, spec }) => {
    const className = spec?.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'];
    return className ? own.includes(className) : watchesWithoutClass;
  });
}
