// What etcdctl needs from the place it runs in: the terminal, a node or etcd's container.

import type { Clock } from '../../base/env/clock.ts';
import type { KeyPair } from '../../base/lib/tls/index.ts';
import type { MemberFetch } from '../etcd/client/member-api.ts';

/** A member's client port. */
export interface Listener {
  fetch: MemberFetch;
  /** Set if the port serves TLS. `ca` requires a client certificate. */
  tls?: { keyPair: KeyPair; ca?: string | undefined } | undefined;
  /** The name to verify in the certificate, if not the endpoint's. */
  serverName?: string;
}

export interface EtcdctlIo {
  /** The image that etcd's static pods name, in a kubeadm-style cluster. */
  image?: string | undefined;
  /** In a kubeadm-style cluster: etcd's members, and the name of the one on this node. */
  membership?: { members: readonly { name: string; ip: string }[]; local: string | undefined } | undefined;
  env: Readonly<Record<string, string>>;
  clock: Clock & { timerNow?(): number };
  /** Aborted by Ctrl-C. */
  signal: AbortSignal;
  stdout(data: Uint8Array): void | Promise<void>;
  stderr(text: string): void;
  /** Advice that the real program does not print. */
  hint?(sentence: string): void;
  onError?(error: unknown): void;
  /** How to start a member that is about to be added. Throws if adding it would stop etcd for good. */
  howToStart?(peerUrl: string, isLearner: boolean): string;
  stdin: ReadableStream<Uint8Array>;
  files: {
    read(path: string): Promise<string | undefined>;
    /** Creates missing parents. */
    write(path: string, content: string): Promise<void>;
    /** The entries of a directory, or undefined if there is no such directory. */
    list(path: string): Promise<string[] | undefined>;
  };
  /** Replaces the default of --endpoints. */
  endpoints?: readonly string[] | undefined;
  /** Resolves with undefined if nothing listens there. Never uses the real network. */
  dial(host: string, port: number): Promise<Listener | undefined>;
  /** Runs the command of `lock` or `watch` with additional variables, and resolves with its exit code. */
  exec(words: string[], env: Record<string, string>): Promise<number>;
}
