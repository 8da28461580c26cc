// Keeps one route in the node's kernel for the lease of each other node.
// Invariant: nothing is removed when the daemon stops, so traffic continues without it.

import { messageOf } from '../../base/lib/errors.ts';
import { containsCidr } from '../../kubernetes/api/util/ip.ts';
import type { NodeRoute, NodeRouting, VxlanDevice } from '../../kubernetes/cri/node-routing.ts';
import type { Lease } from './lease.ts';
import type { NetConf } from './net-conf.ts';

export type Log = (severity: 'I' | 'W' | 'E', source: string, message: string) => void;

const devicePrefix = 'flannel.';
const defaultVxlanPort = 8472;

/** A tunnel endpoint has the first address of its node's subnet. */
const firstAddress = (subnet: string) => subnet.replace(/\/.*/, '');

export const deviceOf = ({ vni, port }: NetConf, { subnet, publicIp, vtep }: Lease, mtu: number) =>
  vtep &&
  ({
    name: devicePrefix + vni,
    vni,
    port: port || defaultVxlanPort,
    local: publicIp,
    mac: vtep.VtepMAC,
    address: firstAddress(subnet),
    mtu,
  } satisfies VxlanDevice);

export class PeerRoutes {
  readonly #kernel: NodeRouting;
  readonly #config: NetConf;
  readonly #device: VxlanDevice | undefined;
  readonly #log: Log;
  /** By subnet: the lease that was last handled, as JSON, and its route, which may have failed. */
  readonly #peers = new Map<string, { lease: string; route?: NodeRoute }>();

  constructor(kernel: NodeRouting, config: NetConf, device: VxlanDevice | undefined, log: Log) {
    this.#kernel = kernel;
    this.#config = config;
    this.#device = device;
    this.#log = log;
  }

  /** Creates the device, and removes what an earlier daemon made for another backend or for deleted nodes. */
  async start(leases: readonly Lease[]): Promise<void> {
    await this.#kernel.setVxlanDevice(devicePrefix, this.#device);
    for (const route of await this.#kernel.routes()) {
      const isPeerRoute = route.via && containsCidr(this.#config.network, route.destination);
      if (!isPeerRoute) continue;
      const hasLease = leases.some(
        ({ subnet, backend }) => subnet === route.destination && backend === this.#config.backend,
      );
      if (!hasLease) await this.#kernel.deleteRoute(route);
    }
  }

  /** Follows changes of the leases, and restores routes that are missing from the kernel. */
  async sync(leases: readonly Lease[]): Promise<void> {
    const table = await this.#kernel.routes();
    const source = this.#device ? 'vxlan_network.go' : 'route_network.go';
    for (const [subnet, { lease, route }] of this.#peers) {
      const current = leases.find((each) => each.subnet === subnet);
      if (JSON.stringify(current) === lease) continue;
      if (!current) this.#log('I', source, `Subnet removed: ${subnet}`);
      if (route) await this.#kernel.deleteRoute(route);
      this.#peers.delete(subnet);
    }
    const isInKernel = (route: NodeRoute) =>
      table.some(({ destination, via }) => destination === route.destination && via === route.via);
    const expected = [...this.#peers.values()].flatMap(({ route }) => route ?? []);
    const missing = expected.filter((route) => !isInKernel(route));
    if (missing.some(({ tunnel }) => tunnel)) await this.#kernel.setVxlanDevice(devicePrefix, this.#device);
    for (const route of missing)
      await this.#kernel.replaceRoute(route).then(
        () => this.#log('I', source, `Route recovered ${route.destination} : ${route.via}`),
        () => {}, // logged when it first failed
      );
    for (const lease of leases) {
      const { subnet, publicIp, backend, vtep } = lease;
      if (this.#peers.has(subnet)) continue;
      const route = backend === this.#config.backend ? this.#routeTo(lease, table) : undefined;
      this.#peers.set(subnet, { lease: JSON.stringify(lease), ...(route && { route }) });
      if (!route) {
        this.#log('W', source, `Ignoring non-${this.#config.backend} subnet ${subnet}: type=${backend}`);
        continue;
      }
      const event = vtep
        ? `Received Subnet Event with VxLan: BackendType: vxlan, PublicIP: ${publicIp}, BackendData: ${JSON.stringify(vtep)}`
        : `Subnet added: ${subnet} via ${publicIp}`;
      this.#log('I', source, event);
      await this.#kernel
        .replaceRoute(route)
        .catch((error) =>
          this.#log('E', source, `Error adding route to ${subnet} via ${route.via}: ${messageOf(error)}`),
        );
    }
  }

  #routeTo({ subnet, publicIp, vtep }: Lease, table: readonly NodeRoute[]): NodeRoute {
    const isOnLink = table.some(({ destination, via }) => !via && containsCidr(destination, `${publicIp}/32`));
    if (!this.#device || !vtep || (this.#config.directRouting && isOnLink))
      return { destination: subnet, via: publicIp };
    const tunnel = { device: this.#device.name, mac: vtep.VtepMAC, remote: publicIp };
    return { destination: subnet, via: firstAddress(subnet), tunnel };
  }
}
