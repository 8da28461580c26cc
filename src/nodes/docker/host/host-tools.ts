// Runs programs on a Docker host: its own basic utilities, in the engine's namespaces, and subcommands of the agent, in
// the node's container.

import { collect } from '../../../base/lib/encoding/bytes.ts';
import { type ExecOptions, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { type Agent, exitCodeOf } from '../../machine/agent.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import type { NodeContainer } from './node-container.ts';

const environment = ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', 'HOME=/root', 'TERM=xterm'];
const parentPidLine = /^PPid:\s+(?<pid>\d+)/m;
const decoder = new TextDecoder();

/** An agent that sees the host's processes. */
export type HostAgent = Pick<NodeContainer, 'agent' | 'hostPid'>;

/** The parent of a container's init process, which is in the engine's mount namespace. */
export async function hostPidOf(agent: Agent, initPid: number): Promise<number> {
  const [status] = await agent.read([`/proc/${initPid}/status`]);
  return Number(parentPidLine.exec(decoder.decode(status))?.groups?.['pid']) || 1;
}

/** The path under which the agent finds a file of the host. */
export const pathOnHost = ({ hostPid }: HostAgent, path: string): string => `/proc/${hostPid}/root${path}`;

/** Starts a program on the host. */
export function startOnHost({ agent, hostPid }: HostAgent, { command, tty, stdin }: ExecOptions): AgentStream {
  const terminal = tty ? { terminal: { columns: 80, rows: 24 } } : {};
  return agent.exec({ command, env: environment, pid: hostPid, stdin, ...terminal });
}

/** Resolves with the standard output; rejects with the standard error. */
export function runOnHost(node: HostAgent, command: string[]): Promise<string> {
  return outputOf(startOnHost(node, { command, tty: false, stdin: false }), command[0] ?? '');
}

/** Runs a subcommand of the agent (agent/pod-network.c, agent/volumes.c). Resolves and rejects as `runOnHost` does. */
export function runAgent(
  { agent, hostPid }: HostAgent,
  subcommand: 'pod-link' | 'node-link' | 'pod-routes' | 'nftables' | 'volume-group' | 'unpin',
  args: readonly (string | number)[],
  input?: Uint8Array,
): Promise<string> {
  const command = ['/agent', subcommand, hostPid, ...args].map(String);
  return outputOf(agent.exec({ command, stdin: input !== undefined }), subcommand, input);
}

/**
 * Steps for `agent.batch` that set sysctls of the node's network namespace, by their paths below /proc/sys. The
 * container's /proc/sys is read-only. Through the host's, too, net/ settings apply to the writer's own namespace.
 */
export const sysctlSteps = ({ hostPid }: NodeContainer, values: Readonly<Record<string, string>>): string[] =>
  Object.entries(values).flatMap(([path, value]) => ['file', `/proc/${hostPid}/root/proc/sys/${path}`, '644', value]);

async function outputOf(stream: AgentStream, name: string, input?: Uint8Array): Promise<string> {
  const outputs = Promise.all([collect(stream.stdout), collect(stream.stderr)]);
  if (input) await stream.write(input);
  stream.end();
  const result = await stream.result;
  const [stdout = '', stderr = ''] = (await outputs).map((bytes) => decoder.decode(bytes));
  if (exitCodeOf(result) !== 0) throw new RuntimeError('InvalidArgument', `${name}: ${stderr.trim()}`);
  return stdout;
}
