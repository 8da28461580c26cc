// The ports of the control-plane containers, which forward requests to their processes.

import { timeoutSignal } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { type FetchTarget, serveFetch } from '../../base/lib/http/fetch-server.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { KeyPair } from '../../base/lib/tls/index.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { followProbe, probeTimedOut } from '../../kubernetes/cri/http-probe.ts';
import type { HttpProbe, ProbeOutcome } from '../../kubernetes/cri/node-os.ts';

interface Endpoint {
  addresses: string[];
  port: number;
  /** Without it, the port serves plain HTTP. */
  keyPair?: (() => Promise<KeyPair>) | undefined;
  handle: FetchTarget;
}

export class Endpoints {
  readonly #env: Env;
  readonly #open = new Map<Endpoint, ContainerHost>();

  constructor(env: Env) {
    this.#env = env;
  }

  /** Listens until the container ends. Rejects if the port is taken. */
  async serve(host: ContainerHost, endpoint: Endpoint): Promise<void> {
    const { addresses, port, keyPair, handle } = endpoint;
    const secure = async (connection: Duplex) => {
      if (!keyPair) return connection;
      const { acceptTls } = await loadModule(() => import('../../base/lib/tls/index.ts'));
      return acceptTls(connection, { keyPair: await keyPair(), now: this.#env.clock.now(), signal: host.signal });
    };
    const accept = (connection: Duplex) =>
      secure(connection).then(
        (secured) => serveFetch(this.#env.clock, secured, handle),
        () => {}, // the client sees the failed handshake
      );
    for (const address of addresses) await host.accept(port, accept, { address });
    this.#open.set(endpoint, host);
    onAbort(host.signal, () => this.#open.delete(endpoint));
  }

  /** Runs a probe without a TLS handshake in the emulator. Undefined unless it addresses one of these ports. */
  probe(probe: HttpProbe): Promise<ProbeOutcome> | undefined {
    for (const [{ addresses, port, keyPair, handle }, container] of this.#open) {
      const scheme = keyPair ? 'https' : 'http';
      const matches = port === probe.port && addresses.includes(probe.host) && scheme === probe.scheme;
      if (matches) return this.#runProbe(probe, handle, container);
    }
    return undefined;
  }

  #runProbe(probe: HttpProbe, handle: FetchTarget, { clock }: ContainerHost): Promise<ProbeOutcome> {
    return followProbe(probe, async ({ host, port, path, headers, timeoutSeconds }) => {
      const { signal, cancel } = timeoutSignal(clock, Math.max(1, timeoutSeconds) * 1000);
      try {
        const custom = Object.fromEntries(headers.map(({ name, value }) => [name.toLowerCase(), value]));
        const response = await handle(path, { signal, headers: { 'user-agent': 'kube-probe/1.36', ...custom } });
        await response.body?.cancel();
        return { ok: true, value: { code: response.status } };
      } catch {
        if (signal.aborted) return { ok: false, error: probeTimedOut };
        return { ok: false, error: `dial tcp ${host}:${port}: connect: connection refused` };
      } finally {
        cancel();
      }
    });
  }
}
