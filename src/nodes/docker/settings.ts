// What the command line decides about the Docker nodes of a cluster. The page cannot change it.

import type { Credentials } from '../../kubernetes/cri/runtime.ts';

export interface DockerSettings {
  /** Which pods may have what could take over the engine's host: none, all, or those of these namespaces. Default: none. */
  hostAccess?: 'denied' | 'allowed' | readonly string[] | undefined;
  /** The command that takes the flag for that, for error messages: "drydock up". */
  command?: string | undefined;
  /** The engine has a single node, which stands for its host. A hostPath that exists there is then the host's. */
  nodeIsHost?: boolean | undefined;
  /**
   * If set, node ports and load balancers are published on the loopback. It maps a port of the cluster to the local
   * port to use instead of the same number.
   */
  publish?: Readonly<Record<number, number>> | undefined;
  mounts?: readonly NodeMount[] | undefined;
  /** The images that come with Drydock. If omitted, there are none. */
  bundledImages?: BundledImages | undefined;
  /** The user's login for a registry such as "ghcr.io". The message of a rejection is shown in the pod's Events. */
  findLogin?: ((registry: string) => Promise<RegistryLogin | undefined>) | undefined;
}

/** A folder or file of the user's computer, which pods reach as a hostPath without host access. */
export interface NodeMount {
  /** Its real path on the computer. */
  source: string;
  /** Its normalized path on the node. */
  target: string;
  readOnly: boolean;
  /** Default: every node. */
  node?: string;
}

/** The engine's AuthConfig. */
export type RegistryLogin = { serveraddress: string } & (Credentials | { identitytoken: string });

export interface BundledImages {
  /** The site's `images` folder. */
  directory: string;
  /** A course's files, by their paths in the site. They take precedence over the site's own. */
  overlay?: ((path: string) => Promise<Uint8Array | undefined>) | undefined;
  /** Uses a bundled image without asking its registry first. */
  offline: boolean;
}

export const hostAccessFlag = '--allow-host-access';

export const hasHostAccess = ({ hostAccess = 'denied' }: DockerSettings, namespace: string | undefined): boolean =>
  typeof hostAccess === 'string' ? hostAccess === 'allowed' : hostAccess.some((each) => each === namespace);

/** A sentence for the output of a command. */
export function describeHostAccess({ hostAccess = 'denied' }: DockerSettings = {}): string {
  if (hostAccess === 'denied') return `Privileged pods and host namespaces are refused without ${hostAccessFlag}.`;
  if (hostAccess === 'allowed') return `With ${hostAccessFlag}, any pod can take over the engine's host.`;
  const namespaces = hostAccess.length === 1 ? 'that namespace' : 'those namespaces';
  return `With ${hostAccessFlag}=${hostAccess.join(',')}, any pod in ${namespaces} can take over the engine's host.`;
}
