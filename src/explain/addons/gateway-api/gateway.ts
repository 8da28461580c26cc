// Diagnoses a Gateway by checking its class, controller, listeners and proxy, in that order.

import type { Gateway, GatewayClass, Listener } from '../../../addons/gateway-api/api.ts';
import { namespaceOf } from '../../../addons/gateway-api/model/references.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import type { Deployment } from '../../../kubernetes/api/generated/types.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, ownedBy } from '../../cluster-reader.ts';
import { firstFault } from '../../diagnose/network/service.ts';
import { code, type Explanation, formatList } from '../../explanation.ts';
import { explainOutage, missingTlsSecret } from '../common.ts';
import { classProblem, failed, fromCondition, isCurrent, missingGrant, notReconciled } from './common.ts';
import { gatewayCauses } from './gateway-causes.ts';

export const proxyOf = async (reader: ClusterReader, gateway: Gateway): Promise<Deployment | undefined> =>
  ownedBy(await reader.list<Deployment>('Deployment', gateway.metadata.namespace), gateway)[0];

async function listenerProblem(
  reader: ClusterReader,
  gateway: Gateway,
  { name, tls }: Listener,
): Promise<Explanation | undefined> {
  const conditions = gateway.status?.listeners?.find((each) => each.name === name)?.conditions;
  const fault = failed(conditions, 'Accepted') ?? failed(conditions, 'ResolvedRefs');
  if (!fault) return undefined;

  const references = tls?.certificateRefs ?? [];
  const denied = fault.reason === 'RefNotPermitted' && (await missingGrant(reader, gateway, references));
  if (denied) return stuckOn(denied);
  const why = fromCondition(`The listener ${code(name)} is invalid`, gateway, fault, `status.listeners[${name}]`);
  if (fault.reason !== 'InvalidCertificateRef') return why;
  for (const secret of references.filter(({ kind }) => kind === 'Secret')) {
    const path = `spec.listeners[${name}].tls.certificateRefs[${secret.name}]`;
    const missing = await missingTlsSecret(reader, gateway, path, namespaceOf(secret, gateway), secret.name);
    if (missing) return { ...why, findings: [missing] };
  }
  return why;
}

/** Why the Gateway does not serve these listeners, if it does not. */
export async function gatewayProblem(
  reader: ClusterReader,
  gateway: Gateway,
  listeners = gateway.spec.listeners,
): Promise<Explanation | undefined> {
  const conditions = gateway.status?.conditions;
  if (!isCurrent(gateway, conditions)) return notReconciled;
  const rejected = failed(conditions, 'Accepted');
  if (rejected && rejected.reason !== 'ListenersNotValid') {
    return fromCondition('It is not accepted', gateway, rejected);
  }

  const invalid = await Promise.all(
    listeners.map(async (listener) => {
      const why = await listenerProblem(reader, gateway, listener);
      return why && { ...why, inTls: ['HTTPS', 'TLS'].includes(listener.protocol) };
    }),
  );
  if (invalid.some(Boolean)) return firstFault(invalid);

  const pending = failed(conditions, 'Programmed');
  if (!pending) return undefined;
  const proxy = await proxyOf(reader, gateway);
  const down = proxy && (await explainOutage(reader, proxy.metadata, gatewayCauses.gatewayProxyDown));
  if (down) return down;
  const why = fromCondition('It is not programmed', gateway, pending);
  const isTransient = ['Pending', 'AddressNotAssigned'].includes(pending.reason);
  return isTransient ? { ...why, state: 'waiting' } : why;
}

export async function explainGateway(reader: ClusterReader, gateway: Gateway): Promise<Explanation> {
  const { spec, status } = gateway;
  const why = (await classProblem(reader, spec.gatewayClassName)) ?? (await gatewayProblem(reader, gateway));
  if (why) return why;
  const addresses = formatList((status?.addresses ?? []).map(({ value }) => value));
  return {
    state: 'ok',
    sentence: `It serves ${pluralize(spec.listeners.length, 'listener')} at ${addresses}.`,
    facts: status?.listeners?.map(({ name, attachedRoutes }) => {
      const effect = attachedRoutes ? '' : ', so it responds with 404';
      return `The listener ${code(name)} has ${pluralize(attachedRoutes, 'attached route')}${effect}.`;
    }),
  };
}

export async function explainClass(reader: ClusterReader, gatewayClass: GatewayClass): Promise<Explanation> {
  const { metadata, spec, status } = gatewayClass;
  const why = await classProblem(reader, metadata.name);
  if (why) return why;
  if (!isCurrent(gatewayClass, status?.conditions)) return notReconciled;
  const rejected = failed(status?.conditions, 'Accepted');
  if (rejected) return fromCondition('It is not accepted', gatewayClass, rejected);
  return { state: 'ok', sentence: `It is implemented by ${code(spec.controllerName)}.` };
}
