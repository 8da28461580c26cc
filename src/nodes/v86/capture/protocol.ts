// The calls of a node's console under /capture/, with which `trace` observes one connection.

import type { TlsFailure } from '../../../base/lib/tls/errors.ts';
import type { Routing } from '../../network/switch.ts';

/** A capture owns this many consecutive source ports: the first for its connection, the others for DNS queries. */
export const portsPerCapture = 64;
/** The prefix of a capture's nftables table, whose name ends in the capture's first port. */
export const captureTable = 'drydock-trace-';

export interface CaptureFilter {
  /** The first source port, which also identifies the capture. */
  port: number;
  podIp: string;
  /** The nodes' own addresses. Masquerading and a userspace proxy continue the connection from one of them. */
  nodeIps: string[];
}

export interface Target {
  host: string;
  port: number;
  /** Without it, only a TCP connection is opened. */
  http?: { tls: boolean; authority: string; path: string } & HttpOptions;
}

export interface HttpOptions {
  /** These replace the client's default headers of the same name. */
  headers?: [name: string, value: string][];
  /** The TLS server name (SNI), if it differs from the target's host. */
  serverName?: string;
  /** Verifies the server's certificate, against these PEM certificates if there are any. */
  verify?: { ca?: string | undefined } | undefined;
}

export interface Lookup {
  name: string;
  /** The query's addresses, as "IP:PORT". */
  client: string;
  server: string;
  /** "NOERROR", "NXDOMAIN". Unset if no response arrived. */
  rcode?: string;
  addresses: string[];
}

/** What the client in the pod experienced. */
export interface ProbeResult {
  lookups: Lookup[];
  /** The IP address that it connected to. Unset if the name was not resolved. */
  address?: string;
  connected: boolean;
  /** The HTTP status. */
  status?: number;
  /** The response's Location header, and the beginning of its body. */
  location?: string | undefined;
  body?: string;
  /** Why the TLS handshake failed. */
  tlsFailure?: TlsFailure;
  /** Why it did not finish. */
  error?: string;
  /** A stage is overdue. The client keeps waiting until the capture stops. */
  timedOut: boolean;
  /** The pod's own conntrack table. */
  conntrack: string[];
}

export interface CapturedFrame {
  /** Cluster milliseconds. */
  time: number;
  /** False for a received frame. */
  sent: boolean;
  /** The nodes that a sent frame went to. */
  to: string[];
  routing?: Routing | undefined;
  bytes: Uint8Array;
}

/** What one node observed. Text is in lines, as the tools print it. */
export interface NodeObservations {
  /** `nft monitor trace`. */
  trace: string[];
  /** /proc/net/nf_conntrack. */
  conntrack: string[];
  /** `ip route get fibmatch`, by destination. */
  routes: Record<string, string>;
  /** `ip neigh` and `bridge fdb`. */
  neighbours: string[];
  frames: CapturedFrame[];
  /** The IP and TCP headers of the connection's packets, if none of them left the node. */
  headers: Uint8Array[];
  /** A limit was reached, so packets may be missing. */
  truncated: boolean;
  /** The fraction of time that the CPU was not idle since the previous `collect`. */
  load: number;
}

export interface CaptureCalls {
  start(filter: CaptureFilter): Promise<void>;
  /** Makes the connection, on the pod's node. Resolves when it ends or times out. */
  probe(filter: CaptureFilter, podUid: string, target: Target): Promise<ProbeResult>;
  /** Gives a connection that timed out more time. */
  extend(filter: CaptureFilter, seconds: number): Promise<ProbeResult>;
  /** Everything observed so far. */
  collect(filter: CaptureFilter): Promise<NodeObservations>;
  /** Removes the capture's rules. A node also does this by itself two minutes after the last call. */
  stop(filter: CaptureFilter): Promise<void>;
}
