// Configures the node's pod CIDR and routes to the other nodes' pod CIDRs, as kubenet or kindnet does. With
// `disableDefaultCNI` the routes are an add-on's job, and the network is ready once it has installed its CNI
// configuration.
// Invariant: the machine is reconfigured only when the configuration changes.

import { messageOf } from '../../../base/lib/errors.ts';
import type { Node } from '../../api/generated/types.ts';
import { podCidrPending } from '../../api/node-messages.ts';
import { containsCidr } from '../../api/util/ip.ts';
import { type InformerFactory, nodes } from '../../client/index.ts';
import type { NodeNetworkConfig, NodeOs } from '../../cri/node-os.ts';
import type { KubeletOptions } from '../config.ts';
import { type MachineState, machineState } from '../machine-state.ts';
import { type CniConfig, cniDirectory, loadCniConfig, podMtu } from './cni.ts';

const lastTwoOctetsAndPrefix = /\d+\.\d+\/\d+$/;

export class NodeNetwork {
  private readonly os: NodeOs;
  private readonly options: KubeletOptions;
  private readonly onReady: () => void;
  private readonly state: MachineState;
  private applied = '';
  private work: Promise<void> = Promise.resolve();
  private configured = false;
  private lastError = '';
  /** Undefined with the default network. */
  private cni: CniConfig | undefined;
  private hasWaitingPods = false;

  constructor(os: NodeOs, options: KubeletOptions, onReady: () => void) {
    this.os = os;
    this.state = machineState(os);
    this.options = options;
    this.onReady = onReady;
    if (options.disableDefaultCNI) this.cni = loadCniConfig(new Map());
  }

  /** Why the pod network is not ready, or undefined if it is. */
  problem(): string | undefined {
    const cniError = this.cni?.ok === false ? this.cni.problem : '';
    if (this.configured && !cniError) return undefined;
    // The suffix tells a node that is still starting from one that lacks a network add-on.
    const why = this.lastError || cniError || `cni plugin not initialized: ${podCidrPending}`;
    return `container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: ${why}`;
  }

  watchCni(signal: AbortSignal): void {
    const changed = (files: ReadonlyMap<string, Uint8Array>) => {
      const before = this.problem();
      this.cni = loadCniConfig(files);
      if (this.problem() !== before) this.onReady();
    };
    this.work = this.work
      .then(() => this.os.watchFiles?.(cniDirectory, signal, changed))
      .catch((error) => {
        this.cni = { ok: false, problem: messageOf(error) };
      });
  }

  async podMtu(): Promise<number | undefined> {
    if (!this.cni?.ok) return undefined;
    return podMtu(this.os, this.cni.plugins).catch((error) => {
      this.hasWaitingPods = true;
      throw error;
    });
  }

  /** Resolves when the pending configuration has been applied or has failed. */
  settled(): Promise<void> {
    return this.work;
  }

  /** Takes the pod CIDR from this kubelet's own Node. */
  observe(node: Node): void {
    this.state.podCidr = node.spec?.podCIDR ?? this.state.podCidr;
    this.apply();
    // A network add-on updates the Node once it is up, so its pods need not wait for their next retry.
    if (this.hasWaitingPods) {
      this.hasWaitingPods = false;
      this.onReady();
    }
  }

  /** Maintains a route to each other node's pod CIDR. Resolves once the first list of Nodes has been applied. */
  async watchPeers(informers: InformerFactory, signal: AbortSignal): Promise<void> {
    const { peers } = this.state;
    const informer = informers.of(nodes);
    informer.addHandler({
      onAddOrUpdate: ({ metadata, spec, status }) => {
        if (metadata.name === this.options.nodeName) return;
        const via = status?.addresses?.find((address) => address.type === 'InternalIP')?.address;
        if (spec?.podCIDR && via) peers.set(metadata.name, { podCidr: spec.podCIDR, via });
        else peers.delete(metadata.name);
        this.apply();
      },
      onDelete: ({ metadata }) => {
        if (peers.delete(metadata.name)) this.apply();
      },
    });
    informers.start(signal);
    if (!(await informers.waitForCacheSync(signal))) return;
    // Nodes may have been deleted while no kubelet was running.
    for (const name of peers.keys()) if (!informer.lister.get(undefined, name)) peers.delete(name);
    this.apply();
  }

  /** Gives the machine its name and IP address even if it has no pod CIDR yet, which is enough for hostNetwork pods. */
  configureHost(): Promise<void> {
    this.apply({ evenWithoutCidr: true });
    return this.work;
  }

  private apply({ evenWithoutCidr = false } = {}): void {
    const { podCidr = '' } = this.state;
    if (!podCidr && !evenWithoutCidr) return;
    const { clusterCidr = '10.244.0.0/16' } = this.options;
    const config: NodeNetworkConfig = {
      nodeName: this.options.nodeName,
      nodeIp: this.options.nodeIp,
      podCidr,
      // `kubeadm init` may have chosen another range. Its first /16 has room for every node.
      clusterCidr:
        containsCidr(clusterCidr, podCidr) || !podCidr
          ? clusterCidr
          : podCidr.replace(lastTwoOctetsAndPrefix, '0.0/16'),
      routes: [...this.state.peers.values()].sort((a, b) => (a.podCidr < b.podCidr ? -1 : 1)),
    };
    const signature = JSON.stringify(config);
    if (signature === this.applied) return;
    this.applied = signature;
    this.work = this.work.then(async () => {
      if (this.applied !== signature) return;
      try {
        await this.os.configureNetwork(config);
        this.configured = podCidr !== '';
        this.lastError = '';
      } catch (error) {
        this.applied = '';
        this.lastError = messageOf(error);
      }
      if (podCidr) this.onReady();
    });
  }
}
