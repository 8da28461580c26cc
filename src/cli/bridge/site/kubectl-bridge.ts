// The bridge connects the user's kubectl to the cluster in the tab: HTTPS on loopback, forwarded over the page's
// WebSocket. The page's API server authorizes the requests.
//
// Invariants: nothing is served and no kubeconfig is changed until a browser is authorized (browser-auth.ts); both ends
// are reachable only from this machine; the context stays with one sandbox (context-router.ts).

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import type { Clock } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { type BridgeWelcome, type ContextClaim, revoked } from '../../../cluster/config/bridge-protocol.ts';
import { type DockerHostsOptions, serveDockerHost } from '../docker/docker-hosts.ts';
import type { Gateway } from '../gateway/https-gateway.ts';
import { BrowserAuth } from './browser-auth.ts';
import { ContextRouter, readSocketUrl } from './context-router.ts';
import { type EtcdServersOptions, serveEtcds } from './etcd-servers.ts';
import { Keys, type SandboxName } from './keys.ts';
import type { Route } from './routes.ts';
import { loopback, openKubectlGateway } from './tab-proxy.ts';
import { addContext } from './user-kubeconfig.ts';

export interface KubectlBridgeOptions {
  /** Stores the authorized browsers. */
  keysFile: string;
  /** The file to add a context to. */
  kubeconfig: string;
  /** The name of that context. */
  context: string;
  /** The page's URL. */
  site: string;
  clock: Clock;
  /** Prints a message for the user. */
  print: (text: string) => void;
  /** Docker Engines that pages may add as nodes. */
  docker?: Pick<DockerHostsOptions, 'sockets' | 'settings' | 'log' | 'agents'> | undefined;
  /** The etcd servers that the page may use, in addition to those on loopback. */
  etcd?: EtcdServersOptions | undefined;
}

/** The local server's endpoint for pages. */
export interface PageEndpoint {
  /** The one-time URL that authorizes a browser. Changes after use. */
  invitation(): string;
  route: Route;
  upgrade(message: IncomingMessage, socket: Duplex, head: Buffer): void;
  close(): Promise<void>;
}

/** A standard WebSocket close code. */
const policyViolation = 1008;

export async function openKubectlBridge(options: KubectlBridgeOptions): Promise<PageEndpoint> {
  const { clock, print, site } = options;
  const keys = await Keys.open(options.keysFile, clock.now());
  const admission = new BrowserAuth({
    clock,
    browsers: keys.browsers,
    remember: (browsers) => {
      keys.browsers = browsers;
    },
  });
  const router = new ContextRouter(keys, site);
  /** The key from the last invitation, until its browser has claimed the context. */
  let newKey: string | undefined;
  let gateway: Promise<Gateway> | undefined;
  /** Connections to Docker hosts and etcds, each with the browser's key. */
  const connections = new Map<WebSocket, string>();

  const addKubectlContext = async () => {
    gateway ??= openKubectlGateway(keys, clock, router.forClients);
    const { port } = await gateway;
    const { context: name, kubeconfig } = options;
    const server = `https://${loopback}:${port}`;
    try {
      addContext(kubeconfig, { name, server, caBundle: keys.authority.certificate, token: keys.token });
      print(`Your own kubectl can now reach the cluster in your browser: kubectl --context=${name} get nodes`);
    } catch (error) {
      print(
        `The kubeconfig ${kubeconfig} could not be written, so kubectl has no context for the cluster: ${messageOf(error)}`,
      );
    }
  };

  const welcome = async (socket: WebSocket, key: string, sandbox: SandboxName, claim: ContextClaim | null) => {
    const context = router.claim(sandbox, claim, key === newKey);
    if (key === newKey && claim !== 'never') newKey = undefined;
    socket.send(JSON.stringify({ docker: options.docker?.sockets ?? [], context } satisfies BridgeWelcome));
    router.attach(sandbox, socket);
    // Even if the context's sandbox is closed, so that kubectl is told why.
    if (!gateway || context?.isHere) await addKubectlContext();
  };

  const invitation = () => `${site}#bridge=${admission.invitation}`;
  return {
    invitation,
    async route(request) {
      const response = await admission.route(request);
      if (response?.ok) newKey = await response.clone().text();
      return response;
    },
    upgrade(message, socket, head) {
      const { docker, context: cluster } = options;
      const requested = readSocketUrl(message.url);
      if (!requested) return void socket.destroy();
      const { sandbox, channel, claim } = requested;
      admission.upgrade(message, socket, head, (webSocket, key) => {
        if (channel) {
          connections.set(webSocket, key);
          webSocket.on('close', () => connections.delete(webSocket));
          webSocket.send('welcome');
          if (channel === 'etcd') serveEtcds(webSocket, options.etcd ?? { servers: [] }, clock);
          else if (docker?.sockets.length)
            serveDockerHost(webSocket, { ...docker, cluster, clock, apiServer: router.forPodsOf(sandbox) });
          else webSocket.close(policyViolation, 'the server was started without --docker, and no agent was paired');
          return;
        }
        webSocket.on('close', (code) => {
          if (code !== revoked) return;
          admission.forget(key);
          for (const [connection, connectionKey] of connections)
            if (connectionKey === key) connection.close(policyViolation, 'the page was disconnected');
          print(`The page was disconnected from kubectl. To reconnect, open ${invitation()}`);
        });
        welcome(webSocket, key, sandbox, claim).catch((error) =>
          print(`kubectl cannot be served: ${messageOf(error)}`),
        );
      });
    },
    async close() {
      admission.close();
      const opened = await gateway?.catch(() => undefined);
      await opened?.close();
    },
  };
}
