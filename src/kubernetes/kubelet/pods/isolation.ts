// Isolation that our runtimes lack. A pod that asks for it does not start, with the error of a real node without it.
// Hollow nodes run no code, and stand in for real ones in simulations, so they skip these checks.

import type { Container, Pod } from '../../api/generated/types.ts';
import { runtimeClasses } from '../../client/resources.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import { StartError } from '../containers/start-error.ts';

/** The handlers that mean an ordinary runtime. kind configures "test-handler" for the conformance tests. */
const handlers = ['runc', 'crun', 'test-handler'];

/** Rejects with the reason why the pod's sandbox cannot be created. */
export async function checkSandboxIsolation(runtimeName: string, client: RestClient, { spec }: Pod): Promise<void> {
  if (runtimeName === 'hollow') return;
  if (spec.hostUsers === false)
    throw new Error("can't set `spec.hostUsers: false`, runtime does not support user namespaces");
  if (!spec.runtimeClassName) return;
  const { handler } = await client.get(runtimeClasses, { name: spec.runtimeClassName });
  if (!handlers.includes(handler))
    throw new Error(`failed to get sandbox runtime: no runtime for "${handler}" is configured`);
}

/** Why the container cannot be created, if it cannot. */
export function containerIsolationError(
  runtimeName: string,
  { spec }: Pod,
  container: Container,
): StartError | undefined {
  if (runtimeName === 'hollow') return undefined;
  const appArmor = container.securityContext?.appArmorProfile ?? spec.securityContext?.appArmorProfile;
  if (appArmor && appArmor.type !== 'Unconfined')
    return new StartError('CreateContainerError', 'failed to generate apparmor spec opts: apparmor is not supported');
  // Docker adds the user's groups from the image unless it is given a primary group.
  const hasGroup = (container.securityContext?.runAsGroup ?? spec.securityContext?.runAsGroup) !== undefined;
  if (runtimeName === 'docker' && spec.securityContext?.supplementalGroupsPolicy === 'Strict' && !hasGroup) {
    const message = 'SupplementalGroupsPolicy=Strict is not supported in this node without runAsGroup';
    return new StartError('CreateContainerConfigError', message);
  }
  const mount = container.volumeMounts?.find(({ recursiveReadOnly }) => recursiveReadOnly === 'Enabled');
  if (!mount) return undefined;
  return new StartError(
    'CreateContainerConfigError',
    `failed to resolve recursive read-only mode: volume "${mount.name}" requested recursive read-only mode, but it is not supported by the runtime`,
  );
}
