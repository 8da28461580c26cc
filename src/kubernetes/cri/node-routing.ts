// What a network add-on may change in its node's kernel. Calls reject with the kernel's error.

export interface VxlanDevice {
  name: string;
  vni: number;
  /** UDP. */
  port: number;
  /** The source address of encapsulated packets. */
  local: string;
  mac: string;
  /** The device's own address, a /32. */
  address: string;
  mtu: number;
}

export interface NodeRoute {
  /** A CIDR. */
  destination: string;
  /** The next hop. Empty for a directly connected subnet. */
  via: string;
  /** Encapsulates: adds a neighbour entry from `via` to `mac`, and a forwarding entry from `mac` to `remote`. */
  tunnel?: { device: string; mac: string; remote: string };
}

export interface NodeRouting {
  /** The main routing table, without the `tunnel` of any route. */
  routes(): Promise<NodeRoute[]>;
  replaceRoute(route: NodeRoute): Promise<void>;
  /** Does nothing if there is no such route. */
  deleteRoute(route: NodeRoute): Promise<void>;
  /** Leaves only this VXLAN device, if any, among those whose names start with `prefix`. Keeps its routes if it can. */
  setVxlanDevice(prefix: string, device: VxlanDevice | undefined): Promise<void>;
}
