// The local server of `npm start` and `drydock`: the page, outbound fetches and the kubectl bridge.

import { join } from 'node:path';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import type { DockerSettings } from '../../../nodes/docker/settings.ts';
import { agentsFile, pairedAgents } from '../docker/agent/agents.ts';
import { openDockerLog } from '../docker/docker-log.ts';
import { stateDirectory } from '../files/state-directory.ts';
import type { RemoteProxyOptions } from '../remote-cluster/proxy.ts';
import { type KubectlBridgeOptions, openKubectlBridge, type PageEndpoint } from './kubectl-bridge.ts';
import { routes } from './routes.ts';
import { openSite, type Site, type SiteOptions } from './site.ts';
import { userKubeconfig } from './user-kubeconfig.ts';

export interface BridgedSite extends Site {
  /** The one-time URL that authorizes a browser to use the kubectl bridge or the remote cluster. */
  invitation: string;
}

export interface BridgedSiteOptions extends Omit<SiteOptions, 'routes' | 'upgrade'> {
  /** Prints a message for the user. */
  print: (text: string) => void;
  /** Lets browsers on other machines download through the server. */
  accessCode?: string | undefined;
  /** A remote cluster to show instead of the page's own. */
  remote?: Pick<RemoteProxyOptions, 'access' | 'write'> | undefined;
  /** Docker Engine sockets and agent addresses that the page may add as nodes, in addition to paired agents. */
  docker?: readonly string[] | undefined;
  /** What the command line decides about nodes on those engines. */
  dockerSettings?: DockerSettings | undefined;
  /** The etcd servers that the page may use, in addition to those on loopback. */
  etcd?: KubectlBridgeOptions['etcd'];
}

export const defaultPort = 4173;

/** Serves the page; resolves once it listens. Rejects as openSite does. */
export async function openBridgedSite({
  outside,
  accessCode,
  print,
  remote,
  docker,
  dockerSettings,
  etcd,
  ...siteOptions
}: BridgedSiteOptions): Promise<BridgedSite> {
  const clock = new ScaledClock();
  let bridge: PageEndpoint | undefined;
  const site = await openSite({
    ...siteOptions,
    routes: [async (request) => bridge?.route(request), ...routes(outside, accessCode)],
    upgrade: (message, socket, head) => (bridge ? bridge.upgrade(message, socket, head) : socket.destroy()),
  });
  if (remote) {
    const { openRemoteProxy } = await import('../remote-cluster/proxy.ts');
    bridge = openRemoteProxy({ ...remote, site: site.url, clock, print });
  } else {
    // A browser stores one cluster per origin, so each port has its own keys and context.
    const name = site.port === defaultPort ? 'drydock' : `drydock-${site.port}`;
    bridge = await openKubectlBridge({
      keysFile: join(stateDirectory(), `${name}.json`),
      kubeconfig: userKubeconfig(),
      context: name,
      site: site.url,
      clock,
      print,
      docker: {
        // This is read at each connection, because `drydock pair` may add agents while the server runs.
        get sockets() {
          return [...new Set([...(docker ?? []), ...pairedAgents(agentsFile())])];
        },
        // An agent logs its commands on its own machine.
        log: docker ? openDockerLog(join(stateDirectory(), 'docker.log'), clock) : () => () => {},
        agents: agentsFile(),
        settings: dockerSettings,
      },
      etcd,
    });
  }
  const { close, invitation } = bridge;
  return {
    ...site,
    invitation: invitation(),
    async close() {
      await close();
      await site.close();
      clock.close();
    },
  };
}
