// The proxy's side of configuration delivery. While the controller is unreachable, the last configuration stays in use.

import type { ContainerHost } from '../../cri/hosted-container.ts';
import { sleep } from '../../env/clock.ts';
import { messageOf } from '../../lib/errors.ts';
import { type ConfigRequest, type ConfigResponse, configPath } from './config-protocol.ts';
import type { ControllerClient } from './controller-client.ts';
import type { ProxyConfig } from './model.ts';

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
  for (let failures = 0; !host.signal.aborted; ) {
    try {
      const update = await poll({ name, version: current?.version, error });
      // Routine updates are not logged: every endpoint change in a mesh reaches every sidecar.
      const routine = current && !error && failures === 0;
      [failures, lastFailure] = [0, undefined];
      current = update ?? current;
      if (!current || !(update || error)) continue;
      error = await apply(current).then(() => undefined, messageOf);
      if (error ? update : !routine)
        host.log(`applied configuration ${current.version}${error ? ` with errors: ${error}` : ''}`);
    } catch (cause) {
      if (host.signal.aborted) return;
      const failure = messageOf(cause);
      if (failure !== lastFailure)
        host.log(`cannot get the configuration from ${server}${current ? ', keeping the last one' : ''}: ${failure}`);
      lastFailure = failure;
      await sleep(host.clock, Math.min(250 * 2 ** failures++, 2000), host.signal).catch(() => {});
    }
  }
}
