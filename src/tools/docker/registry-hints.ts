// What to do when a push, pull or login fails.

import { bool } from '../../base/command/flags.ts';
import { manualUrl } from '../../base/lib/manual.ts';
import { localhostPortOf, serviceOnLocalhost } from '../../kubernetes/api/localhost-service.ts';
import type { Context } from './client.ts';

const loginRequired = /no basic auth credentials|^unauthorized|: unauthorized/m;
const volumeMayBeFull = /no space left|status: 500/;

export const tlsVerifyFlag = bool('tls-verify', 'No effect: registries on localhost use plain HTTP (podman)');

export const publicRegistryError = (action: string, advice: string, example: string): Error =>
  new Error(
    `cannot ${action}: only a registry on a port of localhost is supported here.\n${advice}\nTo practise with a registry, run "addons enable registry", then: ${example}`,
  );

/** `host` is on localhost, and `error` is what the daemon reported. */
export async function hintAfter({ io, podman }: Context, host: string, error: string): Promise<void> {
  if (loginRequired.test(error)) {
    io.hint?.(`The registry requires a login: ${podman ? 'podman' : 'docker'} login ${host}`);
  } else if (volumeMayBeFull.test(error)) {
    io.hint?.(`The registry's volume may be full. See ${manualUrl('docker/building-images.md#storage')}`);
  } else if (/dial tcp/.test(error)) {
    const services = await io.listServices().catch(() => []);
    const { name, namespace } = serviceOnLocalhost(services, localhostPortOf(host) ?? 0)?.metadata ?? {};
    io.hint?.(
      name
        ? `The registry is not responding. To find the cause: why service/${name} -n ${namespace}`
        : `No registry listens on ${host}. To start one on localhost:5000, run: addons enable registry`,
    );
  }
}
