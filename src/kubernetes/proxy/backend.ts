// The interface of a kube-proxy mode, which programs routes into the node.
// Invariants: unchanged rules are not written; updates are in place, preserving connections and session affinity; a
// failure is followed by a full sync.

import type { ProxyNode, Route } from './routes.ts';

export const proxyModes = ['nftables', 'iptables', 'userspace'] as const;
export type ProxyMode = (typeof proxyModes)[number];

/** The mode in a KubeProxyConfiguration, which may be unsupported. */
export const modeIn = (configuration = ''): string =>
  /^mode:[ \t]*["']?([\w-]+)/m.exec(configuration)?.[1] ?? 'nftables';

/** Undefined if the configuration names none. */
export const clusterCidrIn = (configuration = ''): string | undefined =>
  /^clusterCIDR:[ \t]*["']?(\d+(\.\d+){3}\/\d+)/m.exec(configuration)?.[1];

/** Rules that are to be written. */
interface Pending {
  bytes: number;
  /** Set if only the changes are written, which fails if something else has changed the rules. */
  isPartial?: boolean;
  /** Rejects with the error from nft or iptables. */
  write(): Promise<void>;
}

export interface Backend {
  /** Removes its rules from the kernel. */
  remove(): Promise<void>;
  /** Undefined if the rules are up to date. */
  next(routes: readonly Route[], node: ProxyNode): Pending | undefined;
}
