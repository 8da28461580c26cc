// The options with which the page starts a cluster.

import type { EgressPolicy } from '../../base/lib/http/restricted-egress.ts';
import type { ClusterPki } from '../config/pki.ts';
import type { LocalServer } from '../config/plan.ts';

export interface WorkerClusterOptions {
  /** Absolute URL of the directory with node/ and images/. Without it, every node is hollow. */
  assets?: string;
  /** Limits the hosts that nodes pull images from. */
  egress?: EgressPolicy | undefined;
  isolated?: boolean | undefined;
  /** The name prefix of the volumes' databases. */
  volumes?: string;
  /** How far cluster time is ahead of real time (fast-forwarded in earlier visits), ms. */
  clockOffset?: number;
  rememberClockOffset?: (offset: number) => void;
  /** The cluster's certificates, if any. Every process except etcd waits for them. */
  pki?: Promise<ClusterPki>;
  /**
   * The UUID of a process in leader elections. Its first start in this page (`restarted` false) reuses the previous
   * page's, so it need not wait for its own Lease to expire. After a kill it gets a new one, as upstream.
   */
  electionId?: (process: string, restarted: boolean) => string;
  /** Seeds a new cluster. A restarted process is not seeded, because it would repeat generated names. */
  seed?: number | undefined;
  /** Starts the nodes after the API server, which then has the CPU to itself. Not for static pods. */
  controlPlaneFirst?: boolean;
  /** Called with each request that may change something. */
  onWrite?: () => void;
  /** Called with each write that bypasses the API server, as from etcdctl. */
  onEtcdWrite?: () => void;
  /** The connection to Docker hosts and external etcd, if available. */
  localServer?: () => LocalServer | undefined;
}
