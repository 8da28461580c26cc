// The ContainerHost of a container on a Docker node. It acts through subcommands of the agent
// (src/nodes/docker/agent/hosted.c).

import { collect } from '../../../base/lib/encoding/bytes.ts';
import type { DockerControl, HostedContainerInfo } from '../../../kubernetes/cri/docker-control.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { exitCodeOf } from '../../../nodes/machine/agent.ts';
import type { AgentStream } from '../../../nodes/machine/agent-stream.ts';
import { type HostedProcess, type HostingNode, sharedHostPart } from '../../../nodes/v86/containers/container-host.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const sigkill = 9;

export interface HostedContainer {
  info: HostedContainerInfo;
  host: ContainerHost;
  /** Set if the program replaces the stop signal. Resolves once it has exited. */
  terminate?: () => Promise<void>;
  /** Resolves when the container has ended, or the agent no longer follows it. */
  released: Promise<{ hasEnded: boolean }>;
}

/** Resolves with undefined if the container has ended in the meantime. */
export async function attachToContainer(
  node: HostingNode,
  control: Pick<DockerControl, 'redirect'>,
  info: HostedContainerInfo,
): Promise<HostedContainer | undefined> {
  const { id, pid, user } = info;
  const start = (subcommand: string, args: (string | number)[], stdin = false) =>
    node.agent.exec({ command: ['/agent', subcommand, ...args.map(String)], stdin });
  const log = start('log', [pid], true);
  if (!(await isReady(log))) return outputOf(log).then(() => undefined);

  const logEnded = succeeds(log);
  /** Resolves when the request to exit has reached the agent, which may then wait for a frozen container. */
  let exitSent: Promise<unknown> = logEnded;
  let exited: Promise<boolean> | undefined;
  const process: HostedProcess = {
    variables: info.variables,
    user,
    netns: `/proc/${pid}/ns/net`,
    ended: logEnded,
    setTerminate(terminate) {
      container.terminate = async () => {
        terminate();
        await logEnded;
        await exitSent;
      };
    },
    exit(code) {
      // The last lines reach the log first.
      log.end();
      const request = logEnded.then(() =>
        info.hasPlaceholder ? start('exit', [pid, code]) : start('signal', [pid, sigkill]),
      );
      exitSent = request.then(({ started }) => started).catch(() => {});
      exited = request.then(succeeds);
    },
    async resolverFiles() {
      const [hosts = '', resolvConf = ''] = await Promise.all(['/etc/hosts', '/etc/resolv.conf'].map(host.read));
      return { hosts, resolvConf };
    },
    startConsumer(cpuMicroseconds, memoryBytes) {
      const stream = start('consume', [info.hostPid, pid, memoryBytes, cpuMicroseconds]);
      const spent = isReady(stream).then(async (ready) => {
        if (ready) return;
        await stream.result;
        throw new Error('mmap: Out of memory');
      });
      return { stream, spent };
    },
  };
  const host: ContainerHost = {
    namespace: info.namespace,
    pod: info.pod,
    container: info.container,
    image: info.image,
    command: info.command,
    ...sharedHostPart(node, process, (line) => void log.write(encoder.encode(`${line}\n`))),
    redirect: (rules) => control.redirect(id, rules),
    // Once the container has ended, another process may have its PID.
    read: async (path) => (log.ended ? undefined : outputOf(start('read', [pid, path])).catch(() => undefined)),
    async write(path, content, mode = 0o600) {
      if (log.ended) throw new Error(`${path}: the container has ended`);
      const stream = start('write', [pid, path, mode.toString(8), user.uid, user.gid], true);
      await stream.write(encoder.encode(content));
      stream.end();
      await outputOf(stream);
    },
    kill(signalNumber) {
      if (!log.ended) start('signal', [pid, signalNumber]);
    },
  };
  const released = logEnded.then(async (hasEnded) => ({ hasEnded: (await exited) ?? hasEnded }));
  const container: HostedContainer = { info, host, released };
  return container;
}

/** Whether a subcommand prints its newline before it ends. */
async function isReady({ stdout }: AgentStream): Promise<boolean> {
  const reader = stdout.getReader();
  const { done } = await reader.read();
  reader.releaseLock();
  return !done;
}

const succeeds = ({ result }: AgentStream): Promise<boolean> =>
  result.then(
    (fields) => exitCodeOf(fields) === 0,
    () => false,
  );

/** Resolves with the standard output; rejects with the standard error. */
async function outputOf(stream: AgentStream): Promise<string> {
  const [stdout, stderr, result] = await Promise.all([collect(stream.stdout), collect(stream.stderr), stream.result]);
  if (exitCodeOf(result) !== 0) throw new RuntimeError('Internal', decoder.decode(stderr));
  return decoder.decode(stdout);
}
