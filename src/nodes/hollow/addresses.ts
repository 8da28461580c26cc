// Allocates pod IPs round-robin, like the host-local CNI plugin. It skips the network (.0), bridge (.1) and broadcast
// addresses.

import { RuntimeError } from '../../kubernetes/cri/runtime.ts';

const firstPodOffset = 2;
const cidrSyntax = /^(?<address>\d+\.\d+\.\d+\.\d+)\/(?<prefixLength>\d+)$/;

const toNumber = (ip: string) => ip.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

export class AddressPool {
  private readonly base: number;
  private readonly size: number;
  private next = firstPodOffset;
  private readonly used = new Set<number>();

  /** `cidr`: "10.244.1.0/24". */
  constructor(cidr: string) {
    const { address, prefixLength } = cidrSyntax.exec(cidr)?.groups ?? {};
    if (!address) throw new RuntimeError('InvalidArgument', `invalid CIDR address: ${cidr}`);
    this.size = 2 ** (32 - Number(prefixLength));
    this.base = Math.floor(toNumber(address) / this.size) * this.size;
  }

  allocate(): string {
    const broadcastOffset = this.size - 1;
    for (let tried = 0; tried < this.size; tried++) {
      const candidate = this.next;
      this.next = this.next + 1 < broadcastOffset ? this.next + 1 : firstPodOffset;
      if (candidate < firstPodOffset || candidate >= broadcastOffset || this.used.has(candidate)) continue;
      this.used.add(candidate);
      const n = this.base + candidate;
      return [n >>> 24, (n >>> 16) & 255, (n >>> 8) & 255, n & 255].join('.');
    }
    throw new RuntimeError('Unavailable', 'failed to allocate for range 0: no IP addresses available in range set');
  }

  /** Marks an address as allocated. */
  reserve(ip: string): void {
    const offset = toNumber(ip) - this.base;
    this.used.add(offset);
    this.next = Math.max(this.next, offset + 1);
  }

  release(ip: string): void {
    this.used.delete(toNumber(ip) - this.base);
  }
}
