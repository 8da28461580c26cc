// The admission warnings for a Gateway that depend on more than the presence of a field.

import { findCondition } from '../../../client/conditions.ts';
import { isNotFound, type RestClient } from '../../../client/index.ts';
import { type Gateway, gatewayClasses } from '../api.ts';
import { className, controllerName } from '../names.ts';

/** Reads the class from the API server, because the same `kubectl apply` may have just created it. */
async function classProblem(client: RestClient, name: string): Promise<string | undefined> {
  try {
    const { spec, status } = await client.get(gatewayClasses, { name });
    if (spec.controllerName === controllerName || findCondition(status?.conditions, 'Accepted')?.status === 'True')
      return undefined;
    return `has not been accepted by its controller, ${spec.controllerName}`;
  } catch (error) {
    return isNotFound(error) ? 'does not exist' : undefined;
  }
}

export async function gatewayWarnings(client: RestClient, { metadata, spec }: Gateway): Promise<string[]> {
  const warnings = spec.listeners.flatMap(({ tls }, index) =>
    (tls?.certificateRefs?.length ?? 0) > 1
      ? `spec.listeners[${index}].tls.certificateRefs: only the first certificate is served`
      : [],
  );
  const problem = await classProblem(client, spec.gatewayClassName);
  if (!problem) return warnings;
  const advice = `Use the class ${className}, or have the built-in controller serve this one: why gateway/${metadata.name} -n ${metadata.namespace}`;
  return [`GatewayClass ${spec.gatewayClassName} ${problem}. ${advice}`, ...warnings];
}
