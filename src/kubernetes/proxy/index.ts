// kube-proxy: syncs the node's packet rules with Services and EndpointSlices. Upstream: cmd/kube-proxy, pkg/proxy.
// Invariants: nothing is programmed before the informers have synced; rules change atomically, only when needed and at
// most once a second; on a mode change, the old rules are removed after the new ones are installed.

import { sleep } from '../../base/env/clock.ts';
import type { Env, Running } from '../../base/env/env.ts';
import type { Cause } from '../../base/env/trace.ts';
import { since } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { ConfigMap, Pod } from '../api/generated/types.ts';
import {
  causeOf,
  configMaps,
  endpointSlices,
  InformerFactory,
  type KubernetesObject,
  newEventRecorder,
  nodes,
  RestClient,
  services,
} from '../client/index.ts';
import type { NodeOs } from '../cri/node-os.ts';
import { type Backend, clusterCidrIn, modeIn, type ProxyMode, proxyModes } from './backend.ts';
import { readyPodPath, readyPodsOf, waitForProxies } from './endpoint-sync.ts';
import { HealthChecks } from './health-checks.ts';
import { iptablesBackend } from './iptables/backend.ts';
import { nftablesBackend } from './nftables/backend.ts';
import { reportRejectedRules } from './rejected-rules.ts';
import { type ProxyNode, routesOf } from './routes.ts';
import { BoundedFrequencyRunner } from './runner.ts';
import { userspaceBackend } from './userspace/backend.ts';

export interface KubeProxyOptions {
  /** "http://kube-apiserver:6443". */
  server: string;
  /** Bearer token of system:kube-proxy. */
  token: string;
  nodeName: string;
  nodeIp: string;
  /** "10.244.0.0/16". */
  clusterCidr: string;
  /** "10.96.0.0/16". If set, traffic to its unallocated addresses is dropped. */
  serviceCidr?: string;
  os: NodeOs;
  /** Whether to read the mode and the cluster CIDR from the ConfigMap kube-system/kube-proxy. Otherwise it is nftables. */
  configured?: boolean;
  /** With `configured`: route no Service until that ConfigMap exists. */
  needsConfigMap?: boolean | undefined;
  /** The longest retry delay of kube-proxy's informers. */
  maxBackoffMs?: number | undefined;
  /** Default 1000. */
  minSyncPeriodMs?: number;
}

export interface KubeProxy extends Running {
  /** Resolves when the proxies of all nodes have synced a pod's termination. */
  waitForProxies(pod: Pod, signal: AbortSignal): Promise<void>;
}

const maxCauses = 32;
const notRouted = { reason: 'FailedToSyncProxyRules', effect: 'The current Services are not routed on this node' };
const healthzPort = 10256;
const defaultMinSyncPeriodMs = 1000;
const syncRetryMs = 5000;
const syncedPollMs = 20;
/** The health endpoints fail when a change has waited this long for its sync. */
const stuckAfterMs = 60_000;

/**
 * Resolves when its informers run; the first rules follow as soon as they have listed. Serves /healthz and /livez on
 * `<nodeName>:10256`.
 */
export async function startKubeProxy(env: Env, options: KubeProxyOptions): Promise<KubeProxy> {
  const { nodeName, os, maxBackoffMs } = options;
  const stopping = new AbortController();
  const { signal } = stopping;
  const client = new RestClient({
    fetch: (input, init) => env.network.fetch(input, init),
    server: options.server,
    token: options.token,
    userAgent: 'kube-proxy/v1.36.0',
    clock: env.clock,
  });
  const recorder = newEventRecorder(env, client, { component: 'kube-proxy', host: nodeName });
  const informers = new InformerFactory(env, client, { maxBackoffMs });
  const proxied = '!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name';
  const serviceInformer = informers.of(services, { labelSelector: proxied });
  const sliceInformer = informers.of(endpointSlices, { labelSelector: proxied });
  const nodeInformer = informers.of(nodes, { fieldSelector: `metadata.name=${nodeName}` });

  const self = { apiVersion: 'v1', kind: 'Node', metadata: { name: nodeName, uid: nodeName } };
  /** Undefined where this machine lacks what a mode needs. */
  const backends: Record<ProxyMode, () => Backend | undefined> = {
    nftables: () => nftablesBackend(os),
    iptables: () => os.iptables && iptablesBackend(os.iptables),
    userspace: () => os.ports && userspaceBackend(os, os.ports, os.clock ?? env.clock, signal),
  };
  let current = { mode: 'nftables' as ProxyMode, backend: nftablesBackend(os) };
  /** The backends of previous modes, whose rules are still installed. */
  const former = new Map<ProxyMode, Backend>();
  const healthChecks =
    os.ports &&
    new HealthChecks(env.clock, os.ports, ({ namespace, name, healthCheckNodePort: port }, error) => {
      const message = `node ${nodeName} failed to start healthcheck "${namespace}/${name}" on port ${port}: ${messageOf(error)}`;
      const service = serviceInformer.lister.get(namespace, name);
      if (service) recorder.event(service, 'Warning', 'FailedToStartServiceHealthcheck', message);
    });
  let wantedMode: string = current.mode;
  let { clusterCidr } = options;
  let isInstalled = !(options.configured && options.needsConfigMap);
  let hasCacheSynced = false;
  let causes: Cause[] = [];
  let lastUpdated = env.clock.now();
  let pendingSince: number | undefined;
  let lastError = '';
  /** Pods that are ready in the current rules, or in those being written. */
  let readyPods = new Set<string>();
  /** Counts of the changes seen, and of those that are in the rules. */
  const changes = { seen: 0, synced: 0 };

  function zone(): string {
    return nodeInformer.lister.get(undefined, nodeName)?.metadata.labels?.['topology.kubernetes.io/zone'] ?? '';
  }

  function changeMode(): void {
    const mode = proxyModes.find((each) => each === wantedMode);
    const backend = mode && (former.get(mode) ?? backends[mode]());
    if (backend) {
      former.set(current.mode, current.backend);
      former.delete(mode);
      current = { mode, backend };
      return;
    }
    const message = `kube-proxy does not support the mode ${JSON.stringify(wantedMode)} here: staying in ${current.mode} mode`;
    recorder.event(self, 'Warning', 'UnknownProxyMode', message);
    wantedMode = current.mode;
  }

  async function sync(): Promise<void> {
    const node: ProxyNode = {
      nodeName,
      nodeIp: options.nodeIp,
      clusterCidr,
      ...(options.serviceCidr ? { serviceCidr: options.serviceCidr } : {}),
      zone: zone(),
    };
    const allServices = serviceInformer.lister.list();
    const allSlices = sliceInformer.lister.list();
    if (wantedMode !== current.mode) changeMode();
    const { mode, backend } = current;
    const routes = routesOf(isInstalled ? allServices : [], allSlices, node);
    const pending = backend.next(routes, node);
    const nextReadyPods = readyPodsOf(allSlices);
    for (const uid of nextReadyPods) readyPods.add(uid);
    const { seen } = changes;
    const syncCauses = causes;
    causes = [];
    if (pending) {
      const context = env.trace.span();
      const held = env.trace.gate({
        gate: 'sync proxy',
        context,
        subject: { apiVersion: 'v1', kind: 'Node', name: nodeName },
        causes: syncCauses,
        saw: { services: allServices.length, endpointSlices: allSlices.length },
        intents: [{ type: 'syncServiceRules', mode }],
        detail: { bytes: pending.bytes },
      });
      if (held) await held;
      try {
        await pending.write();
      } catch (error) {
        causes = [...syncCauses, ...causes].slice(-maxCauses);
        lastError = messageOf(error);
        if (!pending.isPartial) reportRejectedRules(recorder, nodeName, notRouted, error);
        throw error;
      }
    }
    readyPods = new Set(nextReadyPods);
    changes.synced = seen;
    if (!signal.aborted) healthChecks?.follow(routes);
    for (const [formerMode, formerBackend] of former) {
      await formerBackend.remove();
      former.delete(formerMode);
      recorder.event(self, 'Normal', 'ProxyModeChanged', `kube-proxy switched to ${mode} mode`);
    }
    lastError = '';
    lastUpdated = env.clock.now();
    pendingSince = undefined;
  }

  const runner = new BoundedFrequencyRunner({
    clock: env.clock,
    minIntervalMs: options.minSyncPeriodMs ?? defaultMinSyncPeriodMs,
    retryMs: syncRetryMs,
    run: sync,
  });
  function changed(object: KubernetesObject): void {
    changes.seen++;
    causes.push(causeOf(object));
    if (causes.length > maxCauses) causes.shift();
    pendingSince ??= env.clock.now();
    runner.request();
  }

  function configure(configMap: ConfigMap): void {
    wantedMode = modeIn(configMap.data?.['config.conf']);
    const wantedCidr = clusterCidrIn(configMap.data?.['config.conf']) ?? clusterCidr;
    const hasChanged = wantedMode !== current.mode || wantedCidr !== clusterCidr || !isInstalled;
    clusterCidr = wantedCidr;
    isInstalled = true;
    if (hasCacheSynced && hasChanged) changed(configMap);
  }
  if (options.configured) {
    const selection = { namespace: 'kube-system', fieldSelector: 'metadata.name=kube-proxy' };
    const configuration = new InformerFactory(env, client, { maxBackoffMs }).of(configMaps, selection);
    configuration.addHandler({ onAddOrUpdate: configure });
    void configuration.run(signal);
  }

  const serving = env.network.serve(`${nodeName}:${healthzPort}`, async (request) => {
    const { pathname } = new URL(request.url);
    if (pathname.startsWith(readyPodPath))
      return new Response(null, { status: readyPods.has(pathname.slice(readyPodPath.length)) ? 200 : 404 });
    if (pathname === '/synced') {
      const { seen } = changes;
      while (changes.synced < seen && !lastError && !signal.aborted)
        await sleep(env.clock, syncedPollMs, request.signal);
      return new Response(null, { status: 204 });
    }
    if (pathname !== '/healthz' && pathname !== '/livez') return new Response('404 page not found', { status: 404 });
    const now = env.clock.now();
    const stuck = pendingSince !== undefined && since(env.clock, pendingSince) > stuckAfterMs;
    const deleted = nodeInformer.lister.get(undefined, nodeName)?.metadata.deletionTimestamp !== undefined;
    const ok = !stuck && (pathname === '/livez' || !deleted);
    const body = {
      lastUpdated: new Date(lastUpdated).toISOString(),
      currentTime: new Date(now).toISOString(),
      ...(lastError ? { lastError } : {}),
    };
    return new Response(JSON.stringify(body), {
      status: ok ? 200 : 503,
      headers: { 'Content-Type': 'application/json' },
    });
  });

  informers.start(signal);
  void informers.waitForCacheSync(signal).then((synced) => {
    if (!synced) return;
    hasCacheSynced = true;
    for (const informer of [serviceInformer, sliceInformer]) informer.addHandler({ onAnyEvent: changed });
    let knownZone = zone();
    nodeInformer.addHandler({
      onUpdate: (_, node) => {
        if (zone() === knownZone) return;
        knownZone = zone();
        changed(node);
      },
    });
    runner.request();
    recorder.event(self, 'Normal', 'Starting', '');
  });

  return {
    waitForProxies: (pod, abort) => waitForProxies(env, client, pod, abort),
    async stop() {
      if (signal.aborted) return;
      stopping.abort();
      runner.stop();
      healthChecks?.follow([]);
      serving.close();
    },
  };
}
