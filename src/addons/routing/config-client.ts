// The proxy's side of configuration delivery. While the controller is unreachable, the last configuration stays in use.

import type { ContainerHost } from '../../cri/hosted-container.ts';
import { sleep, timeoutSignal } from '../../env/clock.ts';
import { messageOf } from '../../lib/errors.ts';
import { readJson, readText } from '../http/body.ts';
import { HttpClient } from '../http/client.ts';
import { type ConfigRequest, type ConfigResponse, configPath, pollDuration } from './config-protocol.ts';
import { configPort } from './proxy-container.ts';

const tokenPath = '/var/run/secrets/kubernetes.io/serviceaccount/token';
const maxConfigBytes = 32 * 2 ** 20;

/** Runs until the container ends. If `apply` rejects, the error is reported and it is called again after each poll. */
export async function watchProxyConfig(
  host: ContainerHost,
  server: string,
  name: string,
  apply: (update: ConfigResponse) => Promise<void>,
): Promise<void> {
  const client = new HttpClient(host);
  let ip: string | undefined;
  let token: string | undefined;

  async function prepare(): Promise<void> {
    token = (await host.read(tokenPath))?.trim();
    try {
      [ip] = await host.resolve(server);
    } catch (error) {
      // The previous address still works while DNS is down.
      if (!ip) throw error;
    }
  }

  async function poll(request: ConfigRequest): Promise<ConfigResponse | undefined> {
    const { signal, cancel } = timeoutSignal(host.clock, pollDuration + 10_000, host.signal);
    try {
      const headers = { host: server, authorization: `Bearer ${token ?? ''}` };
      const response = await client.request(
        { ip: ip!, port: configPort },
        { method: 'POST', target: configPath, headers, body: JSON.stringify(request), signal, connectTimeout: 3000 },
      );
      if (response.status === 204) return undefined;
      if (response.status !== 200) throw new Error(`${response.status} ${(await readText(response)).trim()}`);
      return await readJson<ConfigResponse>(response, maxConfigBytes);
    } finally {
      cancel();
    }
  }

  let current: ConfigResponse | undefined;
  let error: string | undefined;
  let lastFailure: string | undefined;
  for (let failures = 0; !host.signal.aborted; ) {
    try {
      if (!ip || failures > 0) await prepare();
      const update = await poll({ name, version: current?.version, error });
      [failures, lastFailure] = [0, undefined];
      current = update ?? current;
      if (!current || !(update || error)) continue;
      error = await apply(current).then(() => undefined, messageOf);
      if (update || !error)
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
