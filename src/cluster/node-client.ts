// The client of a node's console: the HTTP server on its port 22 that stands in for sshd (processes/node-console.ts).
// It works without the API server and the kubelet. Calls are encoded as in cri/wire/calls.ts.

import type { Clock } from '../base/env/clock.ts';
import type { Duplex } from '../base/lib/socket.ts';
import { fileCalls, type NodeFiles } from '../kubernetes/cri/node-files.ts';
import type { ContainerRuntime, ExecOptions, Process } from '../kubernetes/cri/runtime.ts';
import { decodeValue, encodeValue, errorOf } from '../kubernetes/cri/wire/calls.ts';
import { remoteNode } from '../kubernetes/cri/wire/client.ts';
import { pipe, remoteProcess } from '../kubernetes/cri/wire/processes.ts';
import type { Cluster } from './cluster.ts';
import { allNodes, type MachineKind } from './config/config.ts';
import type { ClusterPki } from './config/pki.ts';
import { isCutOff } from './cuts.ts';

export interface NodeClient {
  name: string;
  ip: string;
  kind: MachineKind;
  files: NodeFiles;
  runtime: ContainerRuntime;
  /** Starts a program in the Linux guest. */
  exec(options: ExecOptions): Promise<Process>;
  /** Opens a TCP connection from the node, inside the cluster's network. */
  dial(ip: string, port: number, signal?: AbortSignal): Promise<Duplex>;
  /** The cluster's CAs, which `kubeadm init` writes out instead of generating them. Only on a control-plane machine. */
  authorities(): Promise<ClusterPki>;
  /** Requests a route of the console. Rejects if the node is unreachable. */
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** Why a connection from the terminal, or from the node `from`, would fail now, as strerror words it. */
  unreachable(from?: string): string | undefined;
}

type Post = (path: string, init: RequestInit) => Promise<Response>;

/**
 * `remoteNode` shifts timestamps by the difference between two clocks. A console already reports cluster time, so both
 * are this one. It sets no timers: it only passes the clock on in `os`, of which we use just `dial`.
 */
const fixedClock: Clock = { now: () => 0, after: () => () => {} };

const processOf = (cluster: Cluster, node: string) => cluster.processes().find(({ name }) => name === node);

/** Whether an injected network partition separates a node from the node `from`, or else from the terminal. */
function isPartitioned({ config, faults: { cuts } }: Cluster, node: string, from: string | undefined): boolean {
  const isLinkCut = cuts.some(({ a, b }) => (a === node && b === from) || (a === from && b === node));
  if (isLinkCut || isCutOff(cuts, node)) return true;
  // A rack that is cut off still carries traffic between its own nodes. The terminal is in no rack.
  const racks = [node, from].map((end) => allNodes(config).find(({ name }) => name === end)?.rack);
  return racks[0] !== racks[1] && racks.some((rack) => rack && isCutOff(cuts, rack));
}

function connectionError(cluster: Cluster, node: string, from?: string): string | undefined {
  const state = processOf(cluster, node)?.state;
  // A remote cluster, or one in another tab, has no consoles.
  const hasConsoles = cluster.fetchNode !== undefined;
  if (!hasConsoles || state === 'starting') return 'Connection refused';
  if (state !== 'running') return 'No route to host';
  const isFrozen = cluster.faults.troubles?.get(node)?.frozen;
  return isFrozen || isPartitioned(cluster, node, from) ? 'Connection timed out' : undefined;
}

function remoteFiles(post: Post): NodeFiles {
  async function call(method: string, args: unknown[]): Promise<unknown> {
    // JSON would turn undefined into null, which gets no default value. Only a call's last argument is optional.
    const body = encodeValue(args.filter((arg) => arg !== undefined));
    const response = await post(`/files/${method}`, { body });
    return decodeValue(await response.text());
  }
  const files: object = Object.fromEntries(
    fileCalls.map((method) => [method, (...args: unknown[]) => call(method, args)]),
  );
  return files as NodeFiles;
}

/** The request's body carries the program's input while the response's body carries its output. */
async function remoteExec(post: Post, options: ExecOptions): Promise<Process> {
  const { readable, writable } = pipe();
  const init = { body: readable, duplex: 'half' } as RequestInit;
  const { body } = await post(`/exec?with=${encodeURIComponent(encodeValue(options))}`, init);
  return remoteProcess(writable, body as ReadableStream<Uint8Array>);
}

/** `host` is a node's name or IP address. Throws if there is no such node. Sends no request. */
export function connectNode(cluster: Cluster, host: string): NodeClient {
  const node = allNodes(cluster.config).find(({ name, ip }) => host === name || host === ip);
  if (!node) throw new Error(`Could not resolve hostname ${host}: Name or service not known`);
  const { name, ip } = node;

  async function fetch(path: string, init?: RequestInit): Promise<Response> {
    const reason = connectionError(cluster, name);
    if (reason || !cluster.fetchNode) throw new Error(`connect to host ${name} port 22: ${reason}`);
    return cluster.fetchNode(name, path, init);
  }

  async function post(path: string, init: RequestInit): Promise<Response> {
    const response = await fetch(path, { method: 'POST', ...init });
    if (!response.ok) throw errorOf(await response.json());
    return response;
  }

  const wire = { fetch, clock: fixedClock, clusterClock: fixedClock, unavailable: `${name} is not responding` };
  return {
    name,
    ip,
    kind: processOf(cluster, name)?.runtime ?? 'hollow',
    files: remoteFiles(post),
    runtime: remoteNode(wire).runtime,
    dial: (address, port, signal) =>
      remoteNode({ ...wire, fetch: (path, init) => fetch(path, { ...init, signal }) }).os.dial(address, port),
    exec: (options) => remoteExec(post, options),
    authorities: async () => (await post('/authorities', {})).json(),
    fetch,
    unreachable: (from) => connectionError(cluster, name, from),
  };
}
