// Allocates a node's devices to ResourceClaims. Upstream: k8s.io/dynamic-resource-allocation/structured.
//
// Import this module dynamically: it includes CEL, which is large and needed only when there are claims.

import type { Random } from '../../../../../base/env/random.ts';
import type { Result } from '../../../../../base/lib/result.ts';
import type {
  AllocationResult,
  DeviceClass,
  DeviceRequest,
  Node,
  ResourceSlice,
  ResourceV1ResourceClaim,
} from '../../../../api/generated/types.ts';
import { keyOf } from '../../../../client/index.ts';
import { newestGenerations, type Pool, poolsFor } from './pools.ts';
import { allocationOf } from './result.ts';
import { type Option, Search, SearchTimeout } from './search.ts';
import { selects } from './selectors.ts';
import { Usage } from './usage.ts';

export interface AllocatorContext {
  slices: readonly ResourceSlice[];
  /** Claims with a stored or in-flight allocation. */
  allocated: readonly ResourceV1ResourceClaim[];
  deviceClass(name: string): DeviceClass | undefined;
  random: Random;
  /** The search timeout per node; 0 for none. */
  searchMs: number;
}

export interface Allocated {
  /** One for each claim. */
  allocations: readonly AllocationResult[];
  /** Higher when earlier `firstAvailable` subrequests were satisfied. */
  score: number;
}

/** Upstream's FirstAvailableDeviceRequestMaxSize. */
const maxAlternatives = 8;

/** Rejects a node, with upstream's message. */
class Refusal extends Error {}

export class Allocator {
  readonly #context: AllocatorContext;
  readonly #generations: ReturnType<typeof newestGenerations>;
  readonly #usage: Usage;

  constructor(context: AllocatorContext) {
    this.#context = context;
    this.#generations = newestGenerations(context.slices);
    this.#usage = new Usage(context.allocated);
  }

  /** Returns the allocation, or the reason for failure. Throws on an invalid selector. */
  allocate(node: Node, claims: readonly ResourceV1ResourceClaim[]): Result<Allocated> {
    const pools = poolsFor(node, this.#generations);
    try {
      const wanted = claims.map((claim) => ({
        claim,
        requests: (claim.spec.devices?.requests ?? []).map((request) => this.#optionsOf(claim, request, pools)),
      }));
      const found = new Search(wanted, this.#usage.clone(), this.#context.searchMs).run();
      if (found) {
        const allocations = found.map((choices, i) =>
          allocationOf(claims[i] as ResourceV1ResourceClaim, choices, node, this.#context.random),
        );
        const chosen = new Set(found.flat().map(({ option }) => option));
        const subrequests = [...chosen].filter(({ name }) => name.includes('/'));
        const score = subrequests.reduce((sum, { rank }) => sum + maxAlternatives - rank, 0);
        return { ok: true, value: { allocations, score } };
      }
    } catch (error) {
      if (error instanceof Refusal || error instanceof SearchTimeout) return { ok: false, error: error.message };
      throw error;
    }
    if (pools.some(({ problem }) => problem === 'invalid')) {
      return { ok: false, error: 'invalid resource pools were encountered' };
    }
    return { ok: false, error: 'cannot allocate all claims' };
  }

  #optionsOf(claim: ResourceV1ResourceClaim, request: DeviceRequest, pools: readonly Pool[]): Option[] {
    const options = request.exactly
      ? [{ name: request.name, spec: request.exactly }]
      : (request.firstAvailable ?? []).map((spec) => ({ name: `${request.name}/${spec.name}`, spec }));
    return options.map(({ name, spec }, rank) => {
      const deviceClass = this.#context.deviceClass(spec.deviceClassName);
      const subject = `claim ${keyOf(claim)}`;
      if (!deviceClass)
        throw new Error(`${subject}, request ${name}: could not retrieve device class ${spec.deviceClassName}`);
      const unusablePool = spec.allocationMode === 'All' ? pools.find(({ problem }) => problem) : undefined;
      if (unusablePool) {
        const state = unusablePool.problem === 'incomplete' ? 'being updated' : 'invalid';
        throw new Refusal(
          `${subject}, request ${name}: asks for all devices, but resource pool ${unusablePool.id} is currently ${state}`,
        );
      }
      const devices = pools
        .flatMap(({ candidates }) => candidates)
        .filter(
          (candidate) =>
            selects(deviceClass.spec.selectors, `class ${deviceClass.metadata.name}`, candidate) &&
            selects(spec.selectors, subject, candidate),
        );
      return { name, rank, request: spec, deviceClass, devices };
    });
  }
}
