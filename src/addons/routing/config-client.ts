// The proxy's side of configuration delivery. While the controller is unreachable, the last configuration stays in use.

import { sleep } from '../../base/env/clock.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { type ConfigRequest, type ConfigResponse, configPath } from './config-protocol.ts';
import type { ControllerClient } from './controller-client.ts';
import type { ProxyConfig } from './model.ts';

const initialBackoffMs = 250;
const maxBackoffMs = 2000;

/** Runs until the container ends. If `apply` rejects, the error is reported and it is called again after each poll. */
export async function watchProxyConfig<Config = ProxyConfig>(
  host: ContainerHost,
  { server, post }: ControllerClient,
  name: string,
  apply: (update: ConfigResponse<Config>) => Promise<void>,
): Promise<void> {
  const poll = (request: ConfigRequest) => post<ConfigResponse<Config>>(configPath, request);
  let current: ConfigResponse<Config> | undefined;
  let error: string | undefined;
  let lastFailure: string | undefined;
  let failures = 0;
  while (!host.signal.aborted) {
    try {
      const update = await poll({ name, version: current?.version, error });
      // Routine updates are not logged: every endpoint change in a mesh reaches every sidecar.
      const routine = current && !error && failures === 0;
      failures = 0;
      lastFailure = undefined;
      current = update ?? current;
      const needsApply = update || error;
      if (!current || !needsApply) continue;
      error = await apply(current).then(() => undefined, messageOf);
      if (error && update) host.log(`applied configuration ${current.version} with errors: ${error}`);
      if (!error && !routine) host.log(`applied configuration ${current.version}`);
    } catch (cause) {
      if (host.signal.aborted) return;
      const failure = messageOf(cause);
      const fallback = current ? ', keeping the last one' : '';
      if (failure !== lastFailure) host.log(`cannot get the configuration from ${server}${fallback}: ${failure}`);
      lastFailure = failure;
      const backoffMs = Math.min(initialBackoffMs * 2 ** failures, maxBackoffMs);
      failures++;
      await sleep(host.clock, backoffMs, host.signal).catch(() => {});
    }
  }
}
