// The lifecycle of a node on a Docker host: configuring its network, connecting to its agent, reconnecting and closing.
// The host's own network and files are not modified.
// Invariants: each resource carries the node's label; leftovers of an earlier run are adopted; a closed host holds no
// session, even if it was closed during startup.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import type { NodeNetworkConfig } from '../../../kubernetes/cri/node-os.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerClient } from '../client/client.ts';
import { clusterLabel, filtersFor, kindLabel, nodeLabel } from '../client/labels.ts';
import type { DockerNodeOptions } from '../index.ts';
import { HostEthernet } from '../network/ethernet.ts';
import { type NodeServices, openNodeServices } from '../network/node-services.ts';
import { type Siblings, siblingsOn } from '../network/siblings.ts';
import type { DockerSettings } from '../settings.ts';
import { mountsOf } from '../storage/node-mounts.ts';
import { type DockerVolume, protectVolumes } from '../storage/protected-volumes.ts';
import { ensureAgentImage } from './agent-image.ts';
import { type AgentSession, openAgent } from './agent-session.ts';
import { pathOnHost, sysctlSteps } from './host-tools.ts';
import { inspectNodeContainer, type NodeContainer, startNodeContainer } from './node-container.ts';
import { claimNode, findOwnContainer, type Labels, refuseForeign } from './node-ownership.ts';
import { type NodeNames, nodeNames, volumeRequest } from './node-requests.ts';
import { killContainers, removeNodeResources } from './node-resources.ts';

const reconnectDelayMs = 1000;
/** The node answers ARP requests for its pods on its Docker network, without the kernel's random delay. */
const proxyArp = { 'net/ipv4/conf/eth0/proxy_arp': '1', 'net/ipv4/neigh/eth0/proxy_delay': '0' };

interface NetworkInspected {
  Name: string;
  IPAM: { Config: { Subnet: string }[] | null };
}

export class DockerHost {
  readonly docker: DockerClient;
  readonly nodeName: string;
  /** Name of the node's network, volume and container. */
  readonly name: string;
  /** The node's container, while it runs and is connected. */
  current: NodeContainer | undefined;
  readonly services: NodeServices | undefined;
  readonly ethernet: HostEthernet | undefined;
  /** Empty for an ephemeral cluster. */
  readonly cluster: string;
  readonly settings: DockerSettings;
  readonly siblings: Siblings;
  /** Serializes changes of pinned mounts, because removing the last one also removes their directory. */
  readonly pinChanges = new Serial();
  /** Whether the node's traffic must cross the cluster's switch. */
  impaired = false;
  private readonly clock: Clock;
  private readonly names: NodeNames;
  private network: NodeNetworkConfig | undefined;
  private root: Promise<string> | undefined;
  private running: Promise<NodeContainer> | undefined;
  private session: AgentSession | undefined;
  private closed = false;

  constructor(
    docker: DockerClient,
    clock: Clock,
    { nodeName, cluster = '', settings = {}, services, onFrames }: Omit<DockerNodeOptions, 'socketPath'>,
  ) {
    this.docker = docker;
    this.clock = clock;
    this.nodeName = nodeName;
    this.cluster = cluster;
    this.settings = settings;
    this.siblings = siblingsOn(docker.socketPath, cluster);
    this.services = services;
    this.ethernet = onFrames && new HostEthernet(docker, onFrames);
    this.names = nodeNames(nodeName, cluster);
    this.name = this.names.name;
  }

  image(): Promise<string> {
    return ensureAgentImage(this.docker);
  }

  /** The directory on the host that holds the pods' files. */
  directory(): Promise<string> {
    const { docker, name } = this;
    this.root ??= docker
      .json('POST', '/volumes/create', { body: volumeRequest(this.names) })
      // The create response has no labels if the engine has restarted since it created the volume.
      .then(() => docker.json<{ Mountpoint: string; Labels: Labels }>('GET', `/volumes/${name}`))
      .then(({ Mountpoint, Labels }) => {
        refuseForeign(this.names, 'volume', Labels);
        return Mountpoint;
      })
      .catch((error: unknown) => {
        this.root = undefined;
        throw error;
      });
    return this.root;
  }

  /** Rejects if the node belongs to another cluster or is in use by another process. */
  claim(): Promise<void> {
    return claimNode(this.docker, this.clock, this.names, () => this.session !== undefined);
  }

  /** Ensures that the pod network exists with this CIDR, and attaches the node's container to it. */
  async configure(config: NodeNetworkConfig): Promise<void> {
    const before = this.network;
    if (before?.podCidr === config.podCidr && before.nodeIp === config.nodeIp) {
      this.network = config;
      const { agent } = await this.node();
      await this.ethernet?.syncRoutes(agent, config);
      return;
    }
    await this.claim();
    const found = await this.docker.json<NetworkInspected[]>('GET', '/networks', {
      query: { filters: filtersFor(this.nodeName) },
    });
    // Existing pods cannot move to another CIDR, so they are removed with the old network.
    if (found.some(({ IPAM }) => IPAM.Config?.[0]?.Subnet !== config.podCidr)) await this.clear();
    this.network = config;
    await this.node();
  }

  /**
   * The node's container and agent, restarted after an engine restart. Rejects with Unavailable until the network is
   * configured.
   */
  node(): Promise<NodeContainer> {
    if (this.closed) return Promise.reject(closedError());
    if (!this.running) {
      const running = this.start();
      this.running = running;
      running.catch(() => {
        if (this.running === running) this.running = undefined;
      });
    }
    return this.running;
  }

  setImpaired(impaired: boolean): Promise<void> {
    this.impaired = impaired;
    return this.closed ? Promise.resolve() : this.siblings.update(this);
  }

  /** The path under which the node's container finds a file of the host. */
  pathInNode(node: NodeContainer, path: string): string {
    return pathOnHost(node, path);
  }

  /** The host directory with a pod's hosts, hostname and resolv.conf. */
  async podFiles(sandboxId: string): Promise<string> {
    return `${await this.directory()}/sandboxes/${sandboxId}`;
  }

  private async start(): Promise<NodeContainer> {
    const { network } = this;
    if (!network) throw new RuntimeError('Unavailable', 'cni plugin not initialized: the node has no pod CIDR');
    await this.siblings.volumeChanges.run(() => protectVolumes(this.docker, this.nodeName, (each) => this.uses(each)));
    if (this.closed) throw closedError();
    const id = await startNodeContainer(this.docker, this.names, network, mountsOf(this));
    const session = await openAgent(this.docker, id);
    if (this.closed) {
      session.close();
      throw closedError();
    }
    this.session = session;
    void session.ended.then(() => this.reconnect(session));
    try {
      await this.ethernet?.connect(session, id, network);
      const node = await this.initialize(session, id, network);
      if (this.closed) throw closedError();
      this.current = node;
      await this.siblings.update(this);
      return node;
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** Whether it is the node's own volume, or a data volume of its cluster. */
  private uses({ Labels }: DockerVolume): boolean {
    if (Labels?.[kindLabel] === 'data') return Labels[clusterLabel] === this.cluster;
    return Labels?.[nodeLabel] === this.nodeName;
  }

  /** Opens the node's services for pods, and describes the running container. */
  private async initialize(session: AgentSession, id: string, network: NodeNetworkConfig): Promise<NodeContainer> {
    const { docker, clock, services } = this;
    if (services) await openNodeServices(session, services, { docker, clock, podCidr: network.podCidr });
    const node = { ...(await inspectNodeContainer(this.docker, this.name, id, session)), network };
    // Without the cluster's Ethernet, no device has the node's own address.
    const ownAddress = this.ethernet || node.ip === network.nodeIp ? [] : ['address', 'lo', `${network.nodeIp}/32`];
    await session.agent.batch([...sysctlSteps(node, proxyArp), ...ownAddress]);
    return node;
  }

  /** Replaces a session that ended: pods need the node's services even while the kubelet is idle. */
  private async reconnect(ended: AgentSession): Promise<void> {
    if (this.session !== ended) return;
    this.running = undefined;
    this.current = undefined;
    while (this.session === ended) {
      await sleep(this.clock, reconnectDelayMs);
      if (this.session === ended) await this.node().catch(() => {});
    }
  }

  /** Closes the session permanently, leaving the resources on the host. */
  close(): void {
    this.closed = true;
    this.siblings.remove(this);
    this.endSession();
  }

  /** Closes the host, and kills the node's containers. Rejects if they are another cluster's. */
  async powerOff(): Promise<void> {
    const starting = this.running;
    this.close();
    // A start that is under way could otherwise start the node's container afterwards.
    await starting?.catch(() => {});
    await findOwnContainer(this.docker, this.names);
    await killContainers(this.docker, this.nodeName);
  }

  private endSession(): void {
    const { session } = this;
    this.session = undefined;
    this.running = undefined;
    this.current = undefined;
    session?.close();
  }

  /** Removes all that carries the node's label: its pods, their files, the network and the node's container. */
  async clear(): Promise<void> {
    this.root = undefined;
    this.network = undefined;
    this.endSession();
    const remove = () => removeNodeResources(this.docker, this.nodeName);
    const isEphemeral = this.cluster === '';
    // An ephemeral cluster's data volumes are removed with the node, so no other node may create one meanwhile.
    await (isEphemeral ? this.siblings.volumeChanges.run(remove) : remove());
  }
}

const closedError = () => new RuntimeError('Unavailable', 'this Docker host is no longer in use as a node');
