// Allocates node ports. A number belongs to one Service, regardless of protocol
// (pkg/registry/core/service/storage/alloc.go and portallocator).

import { type Random, randomInt } from '../../../base/env/random.ts';
import { invalid, path } from '../../api/field-error.ts';
import type { Service, ServicePort } from '../../api/generated/types.ts';
import { newInternalError, newInvalid } from '../../api/status.ts';
import { needsHealthCheck } from '../../api/validation/cluster/service-traffic.ts';
import type { Take } from './service-addresses.ts';
import { allocatesNodePorts, needsNodePorts } from './service-fields.ts';

/** A port's allocation key, distinguishable from an IP address. */
export const portName = (number: number): string => `port/${number}`;

export interface PortAllocation {
  service: Service;
  old: Service | undefined;
  /** Keys of allocated ports. New allocations are added. */
  used: Set<string>;
  range: readonly [number, number];
  random: Random;
  take: Take;
}

/** The band for static assignment is 1/32 of the range, within these limits. */
const staticBand = { divisor: 32, min: 16, max: 128 };

class Ports {
  readonly #allocation: PortAllocation;

  constructor(allocation: PortAllocation) {
    this.#allocation = allocation;
  }

  /** Allocates a requested port. Returns an error message on failure. */
  async claim(number: number): Promise<string | undefined> {
    const { range, used, take } = this.#allocation;
    const [first, last] = range;
    if (number < first || number > last)
      return `provided port is not in the valid range. The range of valid ports is ${first}-${last}`;
    if (used.has(portName(number)) || !(await take(portName(number)))) return 'provided port is already allocated';
    used.add(portName(number));
    return undefined;
  }

  /** Allocates a free port. The lower band is meant for static assignment (KEP-3668), so it is used last. */
  async next(): Promise<number | undefined> {
    const { range, used, random, take } = this.#allocation;
    const [first, last] = range;
    const count = last - first + 1;
    const band = Math.min(staticBand.max, Math.max(staticBand.min, Math.floor(count / staticBand.divisor)));
    const lowerSize = count < staticBand.min ? 0 : band;
    const upperSize = count - lowerSize;
    const start = upperSize > 0 ? randomInt(random, upperSize) : 0;
    // Goes once around the upper band from a random start, and then through the lower band.
    for (let i = 0; i < count; i++) {
      const number = first + (i < upperSize ? lowerSize + ((start + i) % upperSize) : i - upperSize);
      if (used.has(portName(number)) || !(await take(portName(number)))) continue;
      used.add(portName(number));
      return number;
    }
    return undefined;
  }

  async claimAt(index: number, number: number): Promise<void> {
    const why = await this.claim(number);
    if (why)
      throw newInvalid({ group: '', kind: 'Service' }, this.#allocation.service.metadata.name, [
        invalid(path('spec', 'ports').index(index).child('nodePort'), number, why),
      ]);
  }

  async nextOrFail(): Promise<number> {
    const number = await this.next();
    if (number === undefined) throw newInternalError('failed to allocate a nodePort: range is full');
    return number;
  }
}

/** Allocates node ports and, if needed, the healthCheckNodePort. Throws Invalid or InternalError. */
export async function choosePorts(allocation: PortAllocation): Promise<void> {
  const { service, old } = allocation;
  const ports = new Ports(allocation);
  const list = service.spec.ports ?? [];
  if (needsNodePorts(service)) await (old ? changedPorts(ports, list, service, old) : newPorts(ports, list, service));
  if (needsHealthCheck(service) && !(old && needsHealthCheck(old))) await healthPort(ports, service);
}

/** Ports with the same number and different protocols share a node port. */
async function newPorts(ports: Ports, list: readonly ServicePort[], service: Service): Promise<void> {
  const shared = new Map<number, number>();
  for (const [i, port] of list.entries()) {
    if (!port.nodePort && !allocatesNodePorts(service)) continue;
    const given = shared.get(port.port);
    if (given === undefined) {
      const wanted = list.find((each) => each.port === port.port && each.nodePort)?.nodePort;
      if (wanted) await ports.claimAt(i, wanted);
      port.nodePort = wanted ?? (await ports.nextOrFail());
      shared.set(port.port, port.nodePort);
    } else if (!port.nodePort) {
      port.nodePort = given;
    } else if (port.nodePort !== given) {
      await ports.claimAt(i, port.nodePort);
    }
  }
}

async function changedPorts(ports: Ports, list: readonly ServicePort[], service: Service, old: Service): Promise<void> {
  const own = new Set((old.spec.ports ?? []).map(({ nodePort }) => nodePort));
  for (const [i, port] of list.entries()) {
    if (!port.nodePort) {
      if (allocatesNodePorts(service)) port.nodePort = await ports.nextOrFail();
    } else if (!own.has(port.nodePort)) {
      await ports.claimAt(i, port.nodePort);
      own.add(port.nodePort);
    }
  }
}

async function healthPort(ports: Ports, { spec }: Service): Promise<void> {
  const wanted = spec.healthCheckNodePort;
  if (wanted) {
    const why = await ports.claim(wanted);
    if (why) throw newInternalError(`failed to allocate requested HealthCheck NodePort ${wanted}: ${why}`);
    return;
  }
  const number = await ports.next();
  if (number === undefined) throw newInternalError('failed to allocate a HealthCheck NodePort 0: range is full');
  spec.healthCheckNodePort = number;
}
