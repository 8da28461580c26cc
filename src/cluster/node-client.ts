// The client of a node's console (processes/node-console.ts). It works without the API server and the kubelet.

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

/** `host` is a node's name or IP address. Throws if there is no such node. Sends no request. */
export function connectNode(cluster: Cluster, host: string): NodeClient {
  const node = allNodes(cluster.config).find(({ name, ip }) => host === name || host === ip);
  if (!node) throw new Error(`Could not resolve hostname ${host}: Name or service not known`);
  const { name, ip, rack } = node;
  const status = () => cluster.processes().find((process) => process.name === name);

  function unreachable(from?: string): string | undefined {
    const { state } = status() ?? {};
    if (!cluster.fetchNode || state === 'starting') return 'Connection refused';
    if (state !== 'running') return 'No route to host';
    const { cuts, troubles } = cluster.faults;
    const ownCuts = cuts.filter(({ a, b }) => a === name || b === name);
    const peers = ownCuts.map(({ a, b }) => (a === name ? b : a));
    const fromRack = allNodes(cluster.config).find((other) => other.name === from)?.rack;
    const isRackCut = rack !== fromRack && [rack, fromRack].some((each) => each && isCutOff(cuts, each));
    const isCut = isRackCut || peers.some((peer) => peer === '*' || peer === from);
    return isCut || troubles?.get(name)?.frozen ? 'Connection timed out' : undefined;
  }

  async function fetch(path: string, init?: RequestInit): Promise<Response> {
    const reason = unreachable();
    if (reason || !cluster.fetchNode) throw new Error(`connect to host ${name} port 22: ${reason}`);
    return cluster.fetchNode(name, path, init);
  }

  async function post(path: string, init: RequestInit): Promise<Response> {
    const response = await fetch(path, { method: 'POST', ...init });
    if (!response.ok) throw errorOf(await response.json());
    return response;
  }

  const files: object = Object.fromEntries(
    fileCalls.map((call) => [
      call,
      async (...args: unknown[]) => {
        const body = encodeValue(args.filter((arg) => arg !== undefined));
        const response = await post(`/files/${call}`, { body });
        return decodeValue(await response.text());
      },
    ]),
  );
  // The node's runtime already reports cluster time, so there is no offset between the two clocks.
  const clock = { now: () => 0, after: () => () => {} };
  const wire = { fetch, clock, clusterClock: clock, unavailable: `${name} is not responding` };
  return {
    name,
    ip,
    kind: status()?.runtime ?? 'hollow',
    files: files as NodeFiles,
    runtime: remoteNode(wire).runtime,
    dial: (address, port, signal) =>
      remoteNode({ ...wire, fetch: (path, init) => fetch(path, { ...init, signal }) }).os.dial(address, port),
    async exec(options) {
      const { readable, writable } = pipe();
      const init = { body: readable, duplex: 'half' } as RequestInit;
      const { body } = await post(`/exec?with=${encodeURIComponent(encodeValue(options))}`, init);
      return remoteProcess(writable, body as ReadableStream<Uint8Array>);
    },
    authorities: async () => (await post('/authorities', {})).json(),
    fetch,
    unreachable,
  };
}
