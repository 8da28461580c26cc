// Starts a kubelet: registers the node, watches the pods bound to it, and listens on `<nodeName>:10250`.

import { sleep } from '../../base/env/clock.ts';
import type { Env, Running } from '../../base/env/env.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Node, Pod } from '../api/generated/types.ts';
import { InformerFactory, newEventRecorder, nodes, pods, RestClient, services } from '../client/index.ts';
import { type KubeletOptions, kubeletVersion } from './config.ts';
import { ImageCollector } from './containers/image-gc.ts';
import { EvictionManager } from './eviction/manager.ts';
import { Kubelet } from './kubelet.ts';
import { registerDriver } from './node/csi-node.ts';
import { NodeNetwork } from './node/node-network.ts';
import type { NodeFacts } from './node/node-object.ts';
import { NodeStatusManager } from './node/node-status.ts';
import { isMirrorPod } from './pods/pod.ts';
import { kubeletHandler } from './server/server.ts';
import { StaticPods } from './static/static-pods.ts';
import { UsageMeter } from './stats/usage.ts';

const maxReportedImages = 50;
const relistRetryMs = 1000;

export type { KubeletOptions } from './config.ts';

/** How long node info is cached (machine ms), since fetching it costs a round trip. */
const infoTimeToLive = 60_000;

/** Resolves once the runtime has responded and the loops are running. Registration continues in the background. */
export async function startKubelet(env: Env, options: KubeletOptions): Promise<Running> {
  const { runtime, os, nodeName } = options;
  const stopping = new AbortController();
  const { signal } = stopping;
  const clientWith = (token: string) =>
    new RestClient({
      fetch: options.fetch ?? ((input, init) => env.network.fetch(input, init)),
      server: options.server,
      token,
      userAgent: `kubelet/${options.version ?? kubeletVersion}`,
      clock: env.clock,
    });
  const client = clientWith(options.token);
  const recorder = newEventRecorder(env, client, { component: 'kubelet', host: nodeName });
  const { runtimeName, runtimeVersion } = await runtime.version();
  let info = await os.info();
  let infoReadAt = monotonic(os.clock ?? env.clock);
  let node: Node | undefined;
  let booted = false;
  let synced = false;

  const informers = new InformerFactory(env, client);
  const podInformer = informers.of(pods, { fieldSelector: `spec.nodeName=${nodeName}` });
  const serviceInformer = informers.of(services);
  const nodeInformer = informers.of(nodes, { fieldSelector: `metadata.name=${nodeName}` });

  const network = new NodeNetwork(os, options, () => {
    // A Docker node can measure its disk only now.
    infoReadAt = -Infinity;
    void nodeStatus.update();
    for (const pod of kubelet.workers.active())
      kubelet.workers.poke(pod.metadata.uid ?? '', { reason: 'network ready' });
  });
  const kubelet: Kubelet = new Kubelet({
    env,
    options,
    client,
    recorder,
    services: serviceInformer.lister,
    node: () => node,
    nodeInfo: () => info,
    runtimeName,
    networkProblem: () => network.problem(),
    podMtu: () => network.podMtu(),
    pressures: () => eviction.pressures(),
    onNodeChange: () => {
      if (booted) void nodeStatus.update();
    },
    signal,
  });
  const meter = new UsageMeter(runtime, os, os.clock ?? env.clock);
  const hollow = runtimeName === 'hollow';
  const self = nodeReference(nodeName);
  const eviction: EvictionManager = new EvictionManager({
    meter,
    runtime,
    os,
    clock: os.clock ?? env.clock,
    workers: kubelet.workers,
    recorder,
    node: self,
    volumePath: (uid, volume) => kubelet.volumePath(uid, volume),
    memoryBytes: () => info.memoryBytes,
    threshold: options.evictionHardMemoryBytes,
    idle: hollow,
    onPressure: () => void nodeStatus.update(),
    signal,
  });

  const images = new ImageCollector({ runtime, clock: os.clock ?? env.clock, recorder, node: self, signal });
  const statics = new StaticPods({
    env,
    options,
    client,
    kubelet,
    network,
    lister: podInformer.lister,
    node: () => (synced ? node : undefined),
    warn: (message) => recorder.event(self, 'Warning', 'InvalidStaticPod', message),
    signal,
  });

  async function facts(): Promise<NodeFacts> {
    const machineNow = monotonic(os.clock ?? env.clock);
    if (machineNow - infoReadAt >= infoTimeToLive) {
      infoReadAt = machineNow;
      info = await os.info().catch(() => info);
    }
    const images = await runtime.listImages().catch(() => []); // `problems` reports a runtime that is down
    const problems = [kubelet.runtimeProblem, network.problem()].filter((problem) => problem !== undefined);
    return {
      info,
      runtimeVersion: `${runtimeName}://${runtimeVersion}`,
      images: images
        .slice(0, maxReportedImages)
        // The API server omits a size of 0, so reporting it would look like a change at every heartbeat.
        .map(({ repoDigests, repoTags, size }) => ({
          names: [...repoDigests, ...repoTags],
          ...(size > 0 && { sizeBytes: size }),
        })),
      problems,
      pressures: eviction.pressures(),
      volumesInUse: kubelet.volumesInUse(),
      now: env.clock.now(),
    };
  }
  const nodeStatus = new NodeStatusManager({
    env,
    client,
    kubelet: options,
    facts,
    prepare: async (registered) => {
      observeNode(registered);
      await Promise.all([registerDriver(client, registered), network.settled()]);
    },
    recordEvent: (reason) => recorder.event(self, 'Normal', reason, `Node ${nodeName} status is now: ${reason}`),
    recordReboot: (id) =>
      recorder.event(self, 'Warning', 'Rebooted', `Node ${nodeName} has been rebooted, boot id: ${id}`),
    signal,
  });

  nodeInformer.addHandler({
    onAddOrUpdate: observeNode,
    onDelete: () => {
      // Register again if the Node is deleted while its kubelet is running.
      if (!signal.aborted) void nodeStatus.register();
    },
  });
  function observeNode(current: Node): void {
    network.observe(current);
    node = current;
    nodeStatus.observe(current);
    kubelet.pokeWaiting();
  }

  const { serve = (host, handler) => env.network.serve(host, handler) } = options;
  const serving = serve(
    `${nodeName}:10250`,
    kubeletHandler({
      runtime,
      meter,
      hollow,
      os,
      clock: env.clock,
      nodeName,
      configz: options.configz,
      machine: () => info,
      pods: () => podInformer.lister.list(),
      pod: (namespace, name) => statics.get(namespace, name) ?? podInformer.lister.get(namespace, name),
      runtimePod: (uid) => kubelet.cache.get(uid),
      probeCounts: () => kubelet.probes.counts(),
      healthy: () => kubelet.runtimeProblem,
    }),
  );

  async function boot(): Promise<void> {
    while (!signal.aborted) {
      try {
        await kubelet.cache.relist();
        break;
      } catch {
        await sleep(env.clock, relistRetryMs, signal).catch(() => {});
      }
    }
    void kubelet.cache.run(signal);
    if (options.disableDefaultCNI) network.watchCni(signal);
    else if (options.routesToken && !hollow)
      void network.watchPeers(new InformerFactory(env, clientWith(options.routesToken)), signal);
    // This is slow under emulation, so it is done while the node waits for its pod CIDR.
    if (runtimeName === 'crun') void network.configureHost();
    statics.start();
    informers.start(signal);
    await nodeStatus.register();
    if (signal.aborted) return;
    booted = true;
    void nodeStatus.run();
    // As upstream does, wait for the Node and Services: pod admission and environment variables need them.
    await Promise.race([
      Promise.all([nodeInformer.synced(), serviceInformer.synced(), podInformer.synced()]),
      aborted(signal),
    ]);
    if (signal.aborted) return;
    podInformer.addHandler({
      onAdd: (pod: Pod) => (isMirrorPod(pod) ? statics.mirrors.update() : kubelet.onPodAdded(pod)),
      onUpdate: (old: Pod, pod: Pod) => (isMirrorPod(pod) ? statics.mirrors.update() : kubelet.onPodUpdated(old, pod)),
      onDelete: (pod: Pod) => (isMirrorPod(pod) ? statics.mirrors.update() : kubelet.onPodRemoved(pod)),
    });
    kubelet.killOrphans();
    synced = true;
    statics.mirrors.update();
    const logAs = (source: string, message: string) => (error: unknown) => {
      // A runtime that is down has been logged already.
      if (!kubelet.runtimeProblem) options.log?.('E', source, message, { err: messageOf(error) });
    };
    eviction.start(logAs('eviction_manager.go', 'Eviction manager: failed to synchronize'));
    if (!hollow) images.start(logAs('kubelet.go', 'Image garbage collection failed'));
    recorder.event(self, 'Normal', 'Starting', 'Starting kubelet.');
  }
  const booting = boot();

  return {
    async stop() {
      if (signal.aborted) return;
      stopping.abort();
      serving.close();
      await booting.catch(() => {});
    },
  };
}

/** Upstream's node events carry the node's name as uid. */
function nodeReference(name: string): Node {
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, uid: name }, spec: {} };
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}
