// The admission warnings for a Gateway that depend on more than the presence of a field.

import { notActedOn } from '../../../kubernetes/api/support/warnings.ts';
import { findCondition } from '../../../kubernetes/client/conditions.ts';
import { isNotFound, type RestClient } from '../../../kubernetes/client/index.ts';
import { type Gateway, type GatewayClass, gatewayClasses } from '../api.ts';
import { className, controllerName, istioClass, istioTlsModeOption } from '../names.ts';

function classWarnings(
  { metadata, spec: { gatewayClassName: name } }: Gateway,
  found: GatewayClass | undefined,
): string[] {
  const isOurs = found?.spec.controllerName === controllerName;
  const isAccepted = findCondition(found?.status?.conditions, 'Accepted')?.status === 'True';
  if (isOurs || isAccepted) return [];
  const problem = found ? `has not been accepted by its controller, ${found.spec.controllerName}` : 'does not exist';
  const advice =
    name === istioClass.name
      ? 'It needs istiod: addons enable istio'
      : `Use the class ${className}, or have the built-in controller serve this one: why gateway/${metadata.name} -n ${metadata.namespace}`;
  return [`GatewayClass ${name} ${problem}. ${advice}`];
}

function* tlsWarnings({ spec }: Gateway, isIstio: boolean): Generator<string> {
  if (spec.tls?.frontend && !isIstio)
    yield `spec.tls.frontend: ${notActedOn}: listeners that require client certificates are not served`;
  for (const [index, { tls }] of spec.listeners.entries()) {
    const path = `spec.listeners[${index}].tls`;
    if ((tls?.certificateRefs?.length ?? 0) > 1) yield `${path}.certificateRefs: only the first certificate is served`;
    const ignored = Object.keys(tls?.options ?? {}).filter((key) => !isIstio || key !== istioTlsModeOption);
    if (ignored.length > 0) yield `${path}.options: ${notActedOn}: the proxy has no option ${ignored.join(' or ')}`;
  }
}

/** Reads the class from the API server, because the same `kubectl apply` may have just created it. */
export async function gatewayWarnings(client: RestClient, gateway: Gateway): Promise<string[]> {
  const name = gateway.spec.gatewayClassName;
  try {
    const found = await client.get(gatewayClasses, { name });
    return [
      ...classWarnings(gateway, found),
      ...tlsWarnings(gateway, found.spec.controllerName === istioClass.controllerName),
    ];
  } catch (error) {
    return [
      ...(isNotFound(error) ? classWarnings(gateway, undefined) : []),
      ...tlsWarnings(gateway, name === istioClass.name),
    ];
  }
}
