// The nodes of one cluster that share an engine. A veth pair links every two of them, so their traffic stays in the
// kernel. Its routes are more specific than those through the cluster's Ethernet, which apply again once it is deleted.
// Invariants: an impaired node has no links; links outlive this process, as pods do.

import { Serial } from '../../../base/lib/async/serial.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { runAgent } from '../host/host-tools.ts';
import type { NodeContainer } from '../host/node-container.ts';
import { halvesOf } from '../host/node-requests.ts';
import { EngineRelays } from './engine-relays.ts';

export interface Sibling {
  readonly nodeName: string;
  /** Undefined while the node's container is not running and connected. */
  readonly current: NodeContainer | undefined;
  readonly impaired: boolean;
}

const groups = new Map<string, Siblings>();

export const siblingsOn = (socketPath: string, cluster: string): Siblings =>
  getOrInsert(groups, JSON.stringify([socketPath, cluster]), () => new Siblings());

export class Siblings {
  /** Serializes changes of published ports, because the nodes compete for the engine's ports. */
  readonly portChanges = new Serial();
  /** Serializes changes of data volumes, which all nodes share. */
  readonly volumeChanges = new Serial();
  /** Shared, so that a new publisher can close those of a node that is frozen. */
  readonly engineRelays = new EngineRelays();
  private readonly members = new Set<Sibling>();
  private readonly work = new Serial();

  /** Adds a node, or updates its links after a change. */
  update(node: Sibling): Promise<void> {
    this.members.add(node);
    return this.work.run(async () => {
      for (const other of this.members) {
        const [a, b] = [node.current, other.current];
        if (!a || !b || other.nodeName === node.nodeName) continue;
        const change = node.impaired || other.impaired ? unlink(a, b) : link(a, b);
        // If the other node has stopped, it is linked when it starts again.
        await change.catch((error: unknown) => {
          if (other.current === b) throw error;
        });
      }
    });
  }

  remove(node: Sibling): void {
    this.members.delete(node);
  }

  /** The node that publishes the cluster's ports: the first running one, without faults if possible. */
  get publisher(): Sibling | undefined {
    const running = [...this.members].filter(({ current }) => current);
    running.sort((a, b) => a.nodeName.localeCompare(b.nodeName, 'en', { numeric: true }));
    return running.find(({ impaired }) => !impaired) ?? running[0];
  }
}

/** The name of the device that leads to a node, such as "node0af40102". */
function deviceTo({ ip }: NodeContainer): string {
  const octets = ip.split('.').map((octet) => Number(octet).toString(16).padStart(2, '0'));
  return `node${octets.join('')}`;
}

const hasDevice = (node: NodeContainer, peer: NodeContainer): Promise<boolean> =>
  node.agent.batch(['exists', `/sys/class/net/${deviceTo(peer)}`, '']).then(
    () => true,
    () => false,
  );

async function link(a: NodeContainer, b: NodeContainer): Promise<void> {
  const ends = await Promise.all([hasDevice(a, b), hasDevice(b, a)]);
  if (ends.includes(false)) {
    // One end may remain of the link to a container that has just stopped.
    await unlink(a, b);
    await runAgent(a, 'node-link', [b.pid, deviceTo(b), deviceTo(a)]);
  }
  await Promise.all([route(a, b), route(b, a)]);
}

async function unlink(a: NodeContainer, b: NodeContainer): Promise<void> {
  await a.agent.batch(['link-delete', deviceTo(b)]);
  await b.agent.batch(['link-delete', deviceTo(a)]);
}

function route(node: NodeContainer, peer: NodeContainer): Promise<void> {
  const device = deviceTo(peer);
  const { podCidr, nodeIp } = peer.network;
  const destinations = [...halvesOf(podCidr), ...(nodeIp === peer.ip ? [] : [`${nodeIp}/32`])];
  return node.agent.batch([
    ...['address', device, `${node.network.nodeIp}/32`, 'link-up', device, 'route', `${peer.ip}/32`, device],
    ...destinations.flatMap((destination) => ['route', destination, peer.ip]),
  ]);
}
