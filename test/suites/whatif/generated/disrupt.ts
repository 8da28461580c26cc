// Performs a disruption as the reference describes it, with kubectl and the cluster's faults.

import { sleep } from '../../../../src/base/env/clock.ts';
import { lostNodesOf } from '../../../../src/experiments/whatif/experiment/losses.ts';
import { controlPlaneOutageMs } from '../../../../src/experiments/whatif/report.ts';
import type { Deployed } from './cluster.ts';
import type { Sampler } from './sampler.ts';
import { maxReplicasOf } from './workload.ts';

const nodeUpgradeMs = 3 * 60_000;
const upgradePollMs = 5000;
const scaleUpMs = 3 * 60_000;

export class Operator {
  /** The node whose drain has not finished. */
  draining: string | undefined;
  readonly #deployed: Deployed;

  constructor(deployed: Deployed) {
    this.#deployed = deployed;
  }

  /** Scales up, if the disruption starts at the autoscaler's peak. Only the first workload may have one. */
  async prepare(): Promise<void> {
    const { application, cluster } = this.#deployed;
    const { disruption, workloads } = application;
    if (disruption.type !== 'scaleToMinimum' && disruption.type !== 'applyAgain') return;
    const workload = workloads[0]!;
    await cluster.simulation.finish(this.#pin(workload.name, maxReplicasOf(workload)));
    await cluster.simulation.fastForward(scaleUpMs);
  }

  /** `attempt` chooses among interchangeable pods. It stays pending while a drain is blocked. */
  async disrupt(sampler: Sampler, attempt: number): Promise<void> {
    const { application, cluster, kubectl } = this.#deployed;
    const { disruption } = application;
    switch (disruption.type) {
      case 'deletePod': {
        const { kind, name } = disruption.workload;
        const candidates = sampler.healthyPods(name).map(({ metadata }) => metadata.name);
        const pod = candidates.sort()[kind === 'StatefulSet' ? 0 : attempt % candidates.length];
        return pod === undefined ? undefined : kubectl(`delete pod ${pod} --wait=false`);
      }
      case 'drainNode':
        return this.#drain(disruption.node);
      case 'upgradeNodes':
        for (const node of disruption.nodes) await this.#upgrade(node, sampler);
        return;
      case 'loseNode':
      case 'loseRack':
      case 'loseZone':
        for (const node of lostNodesOf(disruption)) cluster.faults.kill(node);
        return;
      case 'rollout':
        return kubectl(`rollout restart ${disruption.workload.kind}/${disruption.workload.name}`);
      case 'badRollout':
        return kubectl(`set image ${disruption.workload.kind}/${disruption.workload.name} server=nginx:does-not-exist`);
      case 'scaleToMaximum':
      case 'scaleToMinimum':
        return this.#pin(disruption.autoscaler.name, disruption.replicas);
      case 'applyAgain':
        // Without the autoscaler, whose limits stand for the load.
        return kubectl('apply -f app.yaml --selector=autoscaled');
      case 'loseControlPlane': {
        const controlPlane = cluster.processes().filter(({ role }) => role !== 'node');
        for (const { name } of controlPlane) cluster.faults.kill(name);
        await sleep(cluster.simulation, controlPlaneOutageMs);
        for (const { name } of controlPlane) cluster.faults.start(name);
      }
    }
  }

  #pin(autoscaler: string, replicas: number): Promise<void> {
    const patch = JSON.stringify({ spec: { minReplicas: replicas, maxReplicas: replicas } });
    return this.#deployed.kubectl(`patch hpa ${autoscaler} --type=merge --patch=${patch}`);
  }

  async #drain(node: string): Promise<void> {
    this.draining = node;
    await this.#deployed.kubectl(`drain ${node} --ignore-daemonsets --delete-emptydir-data --force`);
    this.draining = undefined;
  }

  async #upgrade(node: string, sampler: Sampler): Promise<void> {
    const { application, cluster, kubectl } = this.#deployed;
    const allServe = () =>
      application.workloads.every(({ name }) => sampler.healthyPods(name).length === sampler.activePods(name).length);
    await this.#drain(node);
    for (let waitedMs = 0; waitedMs < nodeUpgradeMs; waitedMs += upgradePollMs) {
      await sleep(cluster.simulation, upgradePollMs);
      if (allServe()) break;
    }
    await kubectl(`uncordon ${node}`);
  }
}
