// The path of one connection, as the nodes' kernels and switches observed it.

import type { HttpOptions, ProbeResult } from '../../nodes/v86/capture/protocol.ts';

export interface PathRequest {
  namespace: string;
  pod: string;
  /** A URL, or HOST[:PORT]. */
  destination: string;
  http?: HttpOptions;
}

export interface PacketHeader {
  protocol: string;
  /** "10.244.1.5:41234". */
  source: string;
  destination: string;
  /** The length of the IP packet, in bytes. */
  length?: number;
  /** "SYN", "SYN, ACK". */
  flags?: string;
}

export interface Hop {
  phase: 'dns' | 'request' | 'reply';
  kind:
    | 'lookup'
    | 'pod'
    | 'veth'
    | 'bridge'
    | 'service'
    | 'proxy'
    | 'nat'
    | 'policy'
    | 'route'
    | 'encapsulate'
    | 'switch'
    | 'router'
    | 'decapsulate';
  /** Set if a `proxy` hop is the pod's sidecar, and not kube-proxy. */
  isSidecar?: true;
  /** Absent for a switch or the router. */
  node?: string;
  rack?: string;
  /** A few words for the drawing: "cni0", "DNAT to 10.244.2.3:80". */
  label: string;
  /** One or two sentences on what was observed. */
  description: string;
  /** A DNS query for `host`, with the search domain that the resolver appended. `response`: addresses or an error. */
  lookup?: { host: string; searchDomain?: string; response?: string };
  /** The packet as it leaves this hop; the inner one if it is encapsulated. */
  packet?: PacketHeader;
  /** The packet as it arrived, if this hop rewrote it. */
  before?: PacketHeader;
  outer?: PacketHeader & { vni: number };
  /** The rules or route that matched, as the kernel prints them. */
  rules?: string[];
  /** The objects that produced those rules, or the pod itself. */
  objects?: { kind: string; namespace?: string; name: string }[];
  /**
   * Set on the hop at which the connection failed, which is the last. 'timed-out': no drop was observed, and nothing
   * suggests that a response is still coming. 'unknown': the trace stopped waiting for one that may be.
   */
  failure?: 'dropped' | 'refused' | 'not-found' | 'timed-out' | 'unknown';
  /** No rule or device recorded the failure: the next packet is missing from two successive readings of the captures. */
  inferred?: true;
}

export interface PacketPath {
  request: PathRequest;
  succeeded: boolean;
  /** One sentence: "200 OK from pod web-1 on node-2." */
  summary: string;
  hops: Hop[];
  /** What could not be observed, and limits that were reached. */
  notes: string[];
  /** Those of `notes` that say what a sidecar hides. Not part of the JSON output. */
  sidecarNotes?: string[];
  pcap: Uint8Array;
  /** What the client experienced. Not part of the JSON output. */
  client?: ProbeResult;
}
