// The ContainerHost of a hosted container on a hollow node.

import type { Env } from '../../../base/env/env.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import { exitCodeMask, signalExitBase } from '../../../base/lib/exit-codes.ts';
import { closeOnAbort, type Socket } from '../../../base/lib/memory-socket.ts';
import type { ConnectionInfo } from '../../../base/lib/socket.ts';
import { parseIpv4 } from '../../../kubernetes/api/names.ts';
import { requireNetAdmin } from '../../../kubernetes/cri/capabilities.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { hostsFile, initialNodeHosts, resolvConf } from '../../../kubernetes/cri/pod-files.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { type HollowFiles, resolveMount } from '../files.ts';
import type { Sandbox } from '../hosting.ts';
import type { PodNetwork } from './pod-network.ts';

export interface HostedContainer {
  sandbox: Sandbox;
  config: ContainerConfig;
  /** Aborts when the container has exited. */
  signal: AbortSignal;
  log(line: string): void;
  exit(code: number, signalNumber?: number): void;
  /** Logs the error and exits with code 1. */
  fail(error: unknown): void;
}

const signals = { interrupt: 2, kill: 9, terminate: 15 };

export function containerHost(
  env: Env,
  network: PodNetwork,
  files: HollowFiles,
  container: HostedContainer,
): ContainerHost {
  const { sandbox, config, signal, log, exit, fail } = container;
  const { name, namespace, uid } = sandbox.config.metadata;
  const netns = network.namespaceOf(sandbox);
  const nodeHosts = files.read('/etc/hosts') ?? toBytes(initialNodeHosts(netns.ip, env.name));
  const hosts = hostsFile(sandbox.config, netns.ip, nodeHosts);
  const rootFiles = new Map([
    ['/etc/hosts', hosts],
    ['/etc/resolv.conf', resolvConf(sandbox.config)],
  ]);
  const owner = { uid: config.securityContext.runAsUser, gid: config.securityContext.runAsGroup };
  const drains: (() => Promise<void>)[] = [];
  let terminating = false;

  return {
    namespace,
    pod: { name, uid, ip: netns.ip, nodeName: env.name },
    container: config.metadata.name,
    image: config.image,
    // Hollow images have no entrypoint, so the image's name stands in for it.
    command: [...(config.command.length > 0 ? config.command : [config.image]), ...config.args],
    env: {
      HOSTNAME: sandbox.config.hostname,
      ...Object.fromEntries(config.envs.map(({ key, value }) => [key, value])),
    },
    clock: env.clock,
    signal,
    log,
    exit: (code) => exit(code & exitCodeMask),
    onTerminate: (drain) => void drains.push(drain),
    kill(number) {
      if (number === signals.kill) return exit(signalExitBase + number, number);
      if (terminating || (number !== signals.terminate && number !== signals.interrupt)) return;
      terminating = true;
      Promise.all(drains.map(async (drain) => drain())).then(() => exit(0), fail);
    },
    listen: async (port) => ({
      received: netns.listenUdp(port, signal),
      send({ address, port: to, payload }) {
        if (!signal.aborted) network.send(netns, port, { ip: address, port: to }, payload);
      },
    }),
    async accept(port, take, options = {}) {
      const accept = (socket: Socket, info: ConnectionInfo) => {
        try {
          take(closeOnAbort(socket, signal), info);
        } catch (error) {
          fail(error);
        }
      };
      const close = netns.listenTcp(port, accept, options.address);
      const unsubscribe = onAbort(signal, close);
      if (options.signal)
        onAbort(options.signal, () => {
          unsubscribe();
          close();
        });
    },
    async dial(ip, port, options) {
      signal.throwIfAborted();
      return closeOnAbort(await network.dial(netns, ip, port, { ...options, owner }), signal);
    },
    async redirect(rules) {
      requireNetAdmin(sandbox.config, config, owner.uid);
      netns.redirects = rules;
    },
    isSimulated: (port) => network.isSimulated({ ip: netns.ip, port }),
    resolve(hostname) {
      return resolve(hostname.toLowerCase(), hosts, sandbox.config.dns.searches, network).catch(
        wrapError(`lookup ${hostname}`),
      );
    },
    nodePath: (path) => resolveMount(config.mounts, path)?.hostPath,
    appender(path) {
      const mount = resolveMount(config.mounts, path);
      return mount?.readonly === false ? (bytes) => files.host.append(mount.hostPath, bytes) : undefined;
    },
    async read(path) {
      const content = files.readMounted(config.mounts, path);
      return content ? new TextDecoder().decode(content) : rootFiles.get(path);
    },
    async write(path, content) {
      const mount = resolveMount(config.mounts, path);
      if (mount?.readonly) throw new Error(`open ${path}: read-only file system`);
      if (mount) await files.writeMounted(config.mounts, { file: path, content, append: false });
      else rootFiles.set(path, content);
    },
  };
}

async function resolve(name: string, hosts: string, searches: string[], network: PodNetwork): Promise<string[]> {
  if (parseIpv4(name) !== undefined) return [name];
  for (const line of hosts.split('\n')) {
    const withoutComment = line.replace(/#.*/, '');
    const [ip = '', ...names] = withoutComment.trim().split(/\s+/);
    if (names.includes(name) && parseIpv4(ip) !== undefined) return [ip];
  }
  const candidates = name.endsWith('.')
    ? [name.slice(0, -1)]
    : [...searches.map((domain) => `${name}.${domain}`), name];
  for (const candidate of candidates) {
    const addresses = await network.lookup(candidate);
    if (addresses.length > 0) return addresses;
  }
  throw new Error('no such host');
}
