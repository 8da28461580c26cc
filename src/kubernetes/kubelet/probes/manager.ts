// Manages the probe workers of all pods on the node. Upstream: pkg/kubelet/prober prober_manager.go.
// Invariant: a probe that is not configured counts as successful as soon as the container runs.

import type { Env } from '../../../base/env/env.ts';
import type { Labels } from '../../../base/lib/exposition.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Container, Pod, Probe } from '../../api/generated/types.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import type { ContainerRuntime, ContainerStatus } from '../../cri/runtime.ts';
import type { ProbeVerdict, Verdicts } from '../pods/compute-actions.ts';
import { allContainers, isRestartableInit } from '../pods/pod.ts';
import type { Readiness } from '../status/generate.ts';
import { type ProbeResult, runProbe } from './prober.ts';
import { type ProbeKind, ProbeWorker } from './worker.ts';

export interface ProbeManagerOptions {
  env: Env;
  runtime: ContainerRuntime;
  os: NodeOs;
  /** The newest container of a pod, as last listed. */
  containerStatus(podUid: string, container: string): ContainerStatus | undefined;
  /** Probes wait for the start to complete, because a premature failure costs a whole period. */
  pendingStart(containerId: string): Promise<void> | undefined;
  podIp(podUid: string): string;
  /** Called when a verdict changes and the pod needs a sync. `spanId` identifies the trace record. */
  onVerdict(podUid: string, spanId: string): void;
  event(pod: Pod, container: Container, type: 'Normal' | 'Warning', reason: string, message: string): void;
}

interface ProbedPod {
  pod: Pod;
  /** The probe workers, keyed by container name and probe kind: "container kind". */
  workers: Map<string, ProbeWorker>;
  /** How often each had each result, keyed by "container kind verdict". */
  counts: Map<string, { labels: Labels; count: number }>;
}

const title: Record<ProbeKind, string> = { liveness: 'Liveness', readiness: 'Readiness', startup: 'Startup' };
const resultLabel = { success: 'successful', failure: 'failed', error: 'unknown' };

export class ProbeManager {
  private readonly options: ProbeManagerOptions;
  private readonly pods = new Map<string, ProbedPod>();

  constructor(options: ProbeManagerOptions) {
    this.options = options;
  }

  /** Starts any missing probe workers, and gives existing ones the latest version of the pod. */
  addPod(pod: Pod): void {
    const uid = pod.metadata.uid ?? '';
    const entry = getOrInsert(this.pods, uid, () => ({ pod, workers: new Map(), counts: new Map() }));
    entry.pod = pod;
    for (const { container, kind } of allContainers(pod)) {
      if (kind === 'ephemeral' || (kind === 'init' && !isRestartableInit(container))) continue;
      const probes = {
        startup: container.startupProbe,
        readiness: container.readinessProbe,
        liveness: container.livenessProbe,
      };
      for (const [probeKind, probe] of Object.entries(probes) as [ProbeKind, Probe | undefined][]) {
        const key = `${container.name} ${probeKind}`;
        if (probe && !entry.workers.has(key))
          entry.workers.set(key, this.worker(uid, entry, container, probeKind, probe));
      }
    }
  }

  /** Wakes the pod's probe workers after a container change. */
  trigger(podUid: string): void {
    for (const worker of this.pods.get(podUid)?.workers.values() ?? []) worker.trigger();
  }

  /** Liveness and startup probes must not kill a container during graceful termination. */
  stopLivenessAndStartup(podUid: string): void {
    for (const [key, worker] of this.pods.get(podUid)?.workers ?? []) if (!key.endsWith(' readiness')) worker.stop();
  }

  removePod(podUid: string): void {
    for (const worker of this.pods.get(podUid)?.workers.values() ?? []) worker.stop();
    this.pods.delete(podUid);
  }

  stop(): void {
    for (const uid of [...this.pods.keys()]) this.removePod(uid);
  }

  /** The probe verdicts of one pod. */
  of(podUid: string): Readiness & Verdicts {
    const workers = () => this.pods.get(podUid)?.workers;
    const passed = (containerId: string, container: string, kind: ProbeKind) => {
      const worker = workers()?.get(`${container} ${kind}`);
      return worker ? worker.verdictOf(containerId) === 'success' : true;
    };
    const verdict = (containerId: string, kind: ProbeKind) => {
      for (const [key, worker] of workers() ?? []) {
        const found = key.endsWith(` ${kind}`) ? worker.verdictOf(containerId) : undefined;
        if (found) return found;
      }
      return undefined;
    };
    return {
      started: (containerId, container) => passed(containerId, container, 'startup'),
      ready: (containerId, container) => passed(containerId, container, 'readiness'),
      liveness: (containerId) => verdict(containerId, 'liveness'),
      startup: (containerId) => verdict(containerId, 'startup'),
    };
  }

  private worker(uid: string, entry: ProbedPod, container: Container, kind: ProbeKind, probe: Probe): ProbeWorker {
    const { env, runtime, os } = this.options;
    return new ProbeWorker({
      kind,
      pod: () => entry.pod,
      container,
      probe,
      clock: os.clock ?? env.clock,
      clusterClock: env.clock,
      status: () => this.options.containerStatus(uid, container.name),
      started: (id) => this.of(uid).started(id, container.name),
      pendingStart: (containerId) => this.options.pendingStart(containerId),
      containerClock: (containerId) => runtime.containerClock?.(containerId).catch(() => undefined),
      probeOnce: (containerId, deadline) =>
        runProbe({ runtime, os, container, containerId, podIp: this.options.podIp(uid), deadline }, probe),
      onProbeChange: (containerId, callback) => runtime.onProbeChange?.(containerId, callback),
      onAllowanceExceeded: () =>
        this.options.event(
          entry.pod,
          container,
          'Warning',
          'EmulationAllowanceExceeded',
          `The container has computed for too long without passing its ${kind} probe, which no longer allows for emulation`,
        ),
      onResult: (_, result) => this.recordResult(entry, container, kind, result),
      onVerdict: (containerId, verdict) => this.changed(uid, entry, container, kind, containerId, verdict),
    });
  }

  /** The samples of prober_probe_total. */
  counts(): [Labels, number][] {
    const all = [...this.pods.values()].flatMap(({ counts }) => [...counts.values()]);
    return all.map(({ labels, count }) => [labels, count]);
  }

  private recordResult({ pod, counts }: ProbedPod, container: Container, kind: ProbeKind, result: ProbeResult): void {
    const { namespace, name, uid } = pod.metadata;
    getOrInsert(counts, `${container.name} ${kind} ${result.verdict}`, () => ({
      labels: {
        container: container.name,
        namespace,
        pod: name,
        pod_uid: uid,
        probe_type: title[kind],
        result: resultLabel[result.verdict],
      },
      count: 0,
    })).count++;
    if (result.verdict === 'failure')
      this.options.event(pod, container, 'Warning', 'Unhealthy', `${title[kind]} probe failed: ${result.message}`);
    else if (result.verdict === 'error')
      this.options.event(
        pod,
        container,
        'Warning',
        'Unhealthy',
        `${title[kind]} probe errored and resulted in unknown state: ${result.message}`,
      );
  }

  private changed(
    uid: string,
    entry: ProbedPod,
    container: Container,
    kind: ProbeKind,
    containerId: string,
    verdict: ProbeVerdict,
  ): void {
    const { trace } = this.options.env;
    const context = trace.span();
    const { name, namespace } = entry.pod.metadata;
    trace.record({
      gate: 'probe',
      context,
      subject: { apiVersion: 'v1', kind: 'Pod', namespace, name, uid },
      intents: [{ type: 'probe', probe: kind, container: container.name, verdict }],
      detail: { container: container.name, containerId, probe: kind, verdict },
    });
    if (kind === 'startup' && verdict === 'success') this.trigger(uid);
    this.options.onVerdict(uid, context.spanId);
  }
}
