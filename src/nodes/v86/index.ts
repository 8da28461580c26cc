// Assembles a Linux worker node: a v86 machine on the cluster's Ethernet, its container runtime and its NodeOs.

import type { Cancel } from '../../base/env/clock.ts';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { type FetchFile, fetchFrom } from '../../base/env/download.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { Handler } from '../../base/env/network.ts';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import type { EgressPolicy } from '../../base/lib/http/restricted-egress.ts';
import type { HostedContainers } from '../../kubernetes/cri/hosted-container.ts';
import type { NodeOs } from '../../kubernetes/cri/node-os.ts';
import type { ContainerRuntime } from '../../kubernetes/cri/runtime.ts';
import { BlobCache, type BlobStore, sharedBlobCache } from '../image-store/blob-cache.ts';
import { BundledRegistry } from '../image-store/bundled-registry.ts';
import { ImageStore } from '../image-store/image-store.ts';
import { type OutboundFetch, outboundFetchVia } from '../image-store/outbound-fetch.ts';
import type { Agent } from '../machine/agent.ts';
import type { CreateEmulator } from '../machine/emulator/emulator.ts';
import { loadNodeImage, type NodeImage } from '../machine/image.ts';
import { Machine } from '../machine/machine.ts';
import { setGuestDate } from '../machine/time/guest-date.ts';
import { withHostTimers } from '../machine/time/host-timers.ts';
import type { Router } from '../network/router.ts';
import { EthernetSwitch } from '../network/switch.ts';
import type { PackageAccess, PackageNode } from './containers/package-access.ts';
import { PodSandboxes } from './containers/pod-sandboxes.ts';
import { type ApiGatewayOptions, openApiGateway } from './network/api-gateway.ts';
import type { LocalRegistries, NodeAccess } from './network/local-registry.ts';
import { V86Os } from './os.ts';
import { V86Runtime } from './runtime.ts';

const minMemoryMiB = 32;

export interface V86NodeOptions {
  /** Absolute URL of the folder with node/ and images/, or a function that fetches from it. */
  assets: string | FetchFile;
  /** Starts before all snapshot pages are downloaded. Needs a URL as `assets`, and the emulator in a Web Worker. */
  deferPages?: boolean;
  /** Where pulled layers and loaded images are kept, the same for all nodes. */
  blobs?: BlobStore;
  /** Where the blobs of bundled images are cached instead, the same for all clusters. */
  bundledBlobs?: BlobStore;
  /** Limits the hosts that images are pulled from. */
  egress?: EgressPolicy | undefined;
  /** Reaches image registries. Default: through the server at `assets`, if that is a URL. */
  outboundFetch?: OutboundFetch;
  /** Starts the services behind apt, npm and pip. */
  packages(node: PackageNode): PackageAccess;
  /** If omitted, the node finds no registry on its localhost. */
  node?: NodeAccess;
  /** Whether amd64 images may be pulled and run. Default: no. */
  canEmulate?(): Promise<boolean>;
  /** Names of the processes on the same Ethernet: the cluster's nodes. */
  peers: readonly string[];
  /** Set if the node is in a rack. */
  router?: Router | undefined;
  /** Total memory for pods in MiB. Default and maximum: the node image's memory. */
  memory?: number;
  /** The programs of hosted containers, by name. */
  programs?: HostedContainers;
  /** If omitted, pods cannot reach the API server. */
  apiServer?: ApiGatewayOptions;
  /** By default the emulator runs in this thread. */
  createEmulator?: CreateEmulator;
  progress?(message: string): void;
  /** The guest's serial console. */
  onConsole?(text: string): void;
}

/** What a Docker daemon needs to run its own containers beside the kubelet's. */
export interface NodeInternals {
  env: Env;
  agent: Agent;
  diskAgent: Agent;
  os: V86Os;
  store: ImageStore;
  /** Undefined if the node has no image storage. */
  blobs: BlobCache | undefined;
  packages: PackageAccess;
  /** Creates a runtime whose containers the kubelet does not see. */
  createRuntime(sandboxes: PodSandboxes): V86Runtime;
}

export interface V86Node {
  runtime: ContainerRuntime;
  os: NodeOs;
  machine: Machine;
  ethernet: EthernetSwitch;
  internals: NodeInternals;
  /** Serves the terminal's `trace`. */
  capture: Handler;
}

/**
 * Fetches the node image, restores a machine and connects it to the network. Rejects if there is no image.
 * `machine.stop()` releases everything.
 */
export async function createV86Node(env: Env, options: V86NodeOptions): Promise<V86Node> {
  const { assets, progress = () => {} } = options;
  const fetchAsset = typeof assets === 'function' ? assets : fetchFrom(withSlash(assets));
  progress('Loading the node image');
  const image = await loadNodeImage(fetchAsset, {
    defer:
      options.deferPages && typeof assets === 'string'
        ? (path) => unlessCached(new URL(path, withSlash(assets)).href)
        : undefined,
    onProgress: (percent) => progress(`Loading the node image: ${percent}%`),
  });
  if (!image) throw new Error('there is no node image: run node scripts/build-node-image.mjs');
  checkMemory(image, options.memory);
  const blobCache = options.blobs && new BlobCache(options.blobs);
  const bundledCache = options.bundledBlobs ? sharedBlobCache(options.bundledBlobs, options.blobs) : blobCache;
  const registry = new BundledRegistry(fetchAsset, bundledCache);
  void registry.prefetch(image.manifest.preloaded);
  progress('Starting Linux');
  const hostTime = new ScaledClock(undefined, undefined, dilatedClock);
  let ethernet: EthernetSwitch | undefined;
  let stopSyncing: Cancel | undefined;
  const machine = await Machine.boot({
    image,
    onFrames: (frames) => ethernet?.send(frames),
    ...(options.createEmulator ? { createEmulator: options.createEmulator } : {}),
    ...(options.onConsole ? { onConsole: options.onConsole } : {}),
    onStop() {
      ethernet?.close();
      hostTime.close();
      stopSyncing?.();
    },
  });
  ethernet = new EthernetSwitch(env.network, {
    name: env.name,
    peers: options.peers,
    router: options.router,
    deliver: (frames) => machine.receiveFrames(frames),
  });
  let localRegistries: LocalRegistries | undefined;
  const images = new ImageStore(machine, registry, image.manifest.preloaded, {
    async localRegistry(port) {
      if (!options.node) return undefined;
      const module = await loadModule(() => import('./network/local-registry.ts'));
      localRegistries ??= new module.LocalRegistries(machine.agent, env.clock, options.node);
      return localRegistries.find(port);
    },
    ...(typeof assets === 'string' ? { outboundFetch: outboundFetchVia(withSlash(assets), options.egress) } : {}),
    ...(options.outboundFetch && { outboundFetch: options.outboundFetch }),
    ...(blobCache ? { blobCache } : {}),
    canEmulate: options.canEmulate,
  });
  const { runtimeVersion, agentSeccomp } = image.manifest;
  const podSandboxes = new PodSandboxes(env, machine.agent);
  const packages = options.packages({ clock: hostTime, machine, images });
  const createRuntime = (sandboxes: PodSandboxes) =>
    new V86Runtime(
      { env, agent: machine.agent, clock: withHostTimers(machine.clock, hostTime), programs: options.programs ?? {} },
      images,
      sandboxes,
      runtimeVersion,
      agentSeccomp,
      packages,
    );
  // Otherwise, restored files would have the date of the node's image.
  setGuestDate(machine.agent, env.clock);
  stopSyncing = env.clock.timeSync?.onStep(() => setGuestDate(machine.agent, env.clock));
  const os = new V86Os(env, machine, podSandboxes, options.memory, options.router?.uplink);
  // Rejects when the machine stops.
  if (options.apiServer) openApiGateway(env, machine.agent, images, options.apiServer).catch(() => {});
  const internals: NodeInternals = {
    env,
    agent: machine.agent,
    diskAgent: machine.disks,
    os,
    store: images,
    blobs: blobCache,
    packages,
    createRuntime,
  };
  const captureHost = { env, machine, ethernet };
  let captures: Handler | undefined;
  const capture: Handler = async (request) => {
    const { captureServer } = await import('./capture/server.ts');
    captures ??= captureServer(captureHost, podSandboxes);
    return captures(request);
  };
  return { runtime: createRuntime(podSandboxes), os, machine, ethernet, internals, capture };
}

const withSlash = (url: string) => (url.endsWith('/') ? url : `${url}/`);

async function unlessCached(url: string): Promise<string | undefined> {
  try {
    return (await caches.match(url, { ignoreVary: true })) ? undefined : url;
  } catch {
    return url; // storage is blocked
  }
}

function checkMemory({ manifest }: NodeImage, wanted: number | undefined): void {
  if (wanted !== undefined && (wanted < minMemoryMiB || wanted > manifest.memoryMiB))
    throw new Error(
      `memory: ${wanted} MiB: this node image has ${manifest.memoryMiB} MiB, and pods need at least ${minMemoryMiB}`,
    );
}
