// kubectl's environment: the page's terminal, `drydock.kubectl()`, or a test. It supplies an authenticated `fetch`,
// files, a terminal, a clock and a kubeconfig.
// Invariant: the only state between commands is in `config`, `files` and `recentWrites`.

import type { Clock } from '../../base/env/clock.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { Status } from './cli/errors.ts';
import type { KubeconfigStore } from './kubeconfig.ts';
import type { KubeObject } from './object.ts';
import type { RecentWrite } from './recent-writes.ts';

export interface KubectlFiles {
  /** The content of a named file, or undefined when there is none. */
  read(name: string): Promise<string | Uint8Array | undefined>;
  /** The names in a directory, with "/" after those of directories. Undefined if there is no such directory. */
  list(directory: string, options?: { recursive?: boolean }): Promise<string[] | undefined>;
  /** Creates or replaces a file, and with `parents` its directories. Resolves when it is stored. */
  write?(name: string, content: string | Uint8Array, options?: { mode?: number; parents?: boolean }): Promise<void>;
  remove?(name: string): Promise<void>;
  mkdir?(name: string, options: { recursive: true }): Promise<void>;
  stat?(name: string): Promise<{ mode: number } | undefined>;
  lstat?(name: string): Promise<{ type: string } | undefined>;
  /** Stores what `remove` and `mkdir` changed. */
  sync?(): Promise<void>;
}

export interface KubectlTty {
  columns: number;
  rows: number;
  /** Reports each new size. Returns a function that unsubscribes. */
  onResize(callback: (columns: number, rows: number) => void): () => void;
  /** Raw: every key goes to `stdin` as it is typed, Ctrl-C included. */
  setRaw?(raw: boolean): void;
  /** False if stdin is the terminal but stdout is redirected. */
  prints?: boolean;
}

/**
 * The target of a port on this terminal's localhost: the API server, with these request headers, a pod, or a container
 * of `docker run`.
 */
export type LocalPort =
  | { kind: 'api'; credentials?: Record<string, string> }
  | ContainerPort
  | {
      kind: 'pod';
      namespace: string;
      pod: string;
      port: number;
      addresses?: readonly string[];
      /** Called for each connection. False if the pod is gone, which also ends the port-forward. */
      accept?(): Promise<boolean>;
    };

export interface ContainerPort {
  kind: 'container';
  id: string;
  /** The node of its daemon, if that is not the default one. */
  node?: string | undefined;
  /** In the container. */
  port: number;
  connect(signal: AbortSignal | undefined): Promise<Duplex>;
  /** Why `connect` has failed, for the user. */
  explainRefusal(signal: AbortSignal | undefined): Promise<string>;
}

/** A container whose output kubectl relays. `command` is the exec command, if any. */
export interface OutputSource {
  namespace: string;
  pod: string;
  command: readonly string[];
}

export interface EditOptions {
  signal?: AbortSignal | undefined;
  /** False for an editor such as nano, which never has Vim keys. */
  vim?: boolean;
  /** Ex commands from ~/.vimrc and from the command line. */
  vimrc?: string[];
  commands?: string[];
  /** `:r NAME` and `:w NAME`. */
  read?(name: string): Promise<string | undefined>;
  writeCopy?(name: string, text: string, force: boolean): Promise<void>;
  /** The file behind the buffer. With one, `edit` resolves with undefined only if it is cancelled. */
  file?: {
    id: string;
    isNew: boolean;
    /** Whether `:w NAME` writes this file. */
    isNamed(name: string): boolean;
    read(): Promise<string | undefined>;
    write(text: string, force: boolean, name: string): Promise<void>;
  };
}

export interface ApiResponse {
  method: string;
  path: string;
  /** Undefined if the request succeeded. */
  status?: Status | undefined;
}

export interface KubectlIo {
  /** Only on a node: the installed version of a program's package. */
  installedVersion?(name: 'kubectl' | 'kubeadm' | 'kubelet'): Promise<string>;
  /** Throws if a kubeconfig's server is known to be unreachable. `fetch` itself ignores that URL. */
  checkServer?(server: string): void;
  /** Sends a request to the API server; `path` begins with a slash. */
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** Is called for each response of the API server, so that a failure can be explained afterwards. */
  onResponse?(response: ApiResponse): void;
  stdout(data: string | Uint8Array): void;
  stderr(data: string | Uint8Array): void;
  stdin?: ReadableStream<Uint8Array> | undefined;
  tty?: KubectlTty | undefined;
  /** Prints advice after kubectl's own output: one sentence, without a newline. */
  hint?(sentence: string): void;
  /** Marks subsequent output as a container's, until called with undefined. */
  quoting?(source: OutputSource | undefined): void;
  /** Aborted by Ctrl-C. */
  signal?: AbortSignal | undefined;
  files: KubectlFiles;
  /**
   * Shows `text` in an editor and resolves with what was saved, or undefined when the editor was closed without saving.
   */
  edit?(text: string, name: string, options?: EditOptions): Promise<string | undefined>;
  /** Shows where a forwarded port can be seen; the page opens its preview, or with `quietly` only sets it up. */
  preview?(target: { namespace: string; pod: string; port: number; quietly?: boolean }): Promise<string | undefined>;
  /** Opens a Service's port, by name, in the page's preview, and maximises that. */
  previewService?(target: { namespace: string; name: string; port: string }): void;
  /** Sets the page's preview up for the port that `proxy` holds open. */
  previewApi?(port: number): void;
  /** Opens a view of the page's cluster pane, at the tab or item `detail`. */
  showView?(id: string, detail?: string): void;
  /** Sends a request to the internet. Rejects with an explanation if that is not possible. */
  web?(url: string, init?: RequestInit): Promise<Response>;
  /** GETs from an OCI registry, where `web` would drop the Accept and Authorization headers. */
  fetchRegistry?(url: string, headers?: Record<string, string>, options?: { signal?: AbortSignal }): Promise<Response>;
  /** The Helm repository "course", which is reachable without `web`. Its HTTP(S) URL has no trailing slash. */
  courseCharts?: { url: string; fetch(url: string, init?: RequestInit): Promise<Response> } | undefined;
  /**
   * In a scenario: runs the installers among a command's manifests, and returns the other objects. It may add errors.
   */
  substituteObjects?<T extends { object: KubeObject }>(objects: T[], errors: unknown[]): Promise<T[]>;
  /**
   * In a scenario: runs the installer of a well-known chart at REPOSITORY/NAME, and resolves to the files that replace
   * it.
   */
  substituteChart?(url: string): Promise<Readonly<Record<string, string>> | undefined>;
  /** The ports that `port-forward` and `proxy` hold open on localhost, for `curl` in this terminal. */
  ports?: Map<number, LocalPort>;
  /** Shared by consecutive commands, so that each waits for the controllers to react to the one before. */
  recentWrites?: RecentWrite[] | undefined;
  /** `timerNow` is the time that timers follow, if it is not `now`. Use it to measure durations. */
  clock: Clock & { timerNow?(): number };
  /** The server is not Drydock's, and so has none of its add-ons. */
  realCluster?: boolean;
  /** The variable PATH, for `plugin list`. */
  searchPath?: string | undefined;
  config: KubeconfigStore;
  /** Kubeconfig files to be used instead of `config`, as the variable KUBECONFIG lists them. */
  kubeconfig?: string | undefined;
}
