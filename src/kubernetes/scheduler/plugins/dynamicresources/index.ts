// Dynamic Resource Allocation (DRA): allocates devices to a pod's ResourceClaims. Upstream: plugins/dynamicresources.
//
// Invariants: devices count as allocated from Reserve, unless Unreserve releases them. A claim has at most one
// allocation in flight. A pod is bound only when all its claims are reserved for it.

import { type Clock, sleep } from '../../../../base/env/clock.ts';
import type { Random } from '../../../../base/env/random.ts';
import { instantOf, monotonic } from '../../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import { parseDuration } from '../../../../base/lib/go-duration.ts';
import type { Result } from '../../../../base/lib/result.ts';
import type { AllocationResult, Node, Pod, ResourceV1ResourceClaim } from '../../../api/generated/types.ts';
import { isReservedFor, keyOf, nodeSelectorMatches } from '../../../client/index.ts';
import type { DeviceView } from '../../framework/devices.ts';
import { type CycleState, maxNodeScore, type Plugin, type Status, skip, unresolvable } from '../../framework/types.ts';
import type { Allocated, Allocator } from './allocator/allocator.ts';
import { claimsOf, readiness } from './claims.ts';
import { claimFor, type ExtendedRequest, extendedRequests } from './extended.ts';
import type { ClaimWrites } from './writes.ts';

/** Upstream's DynamicResourcesArgs: durations. */
export interface DynamicResourcesArgs {
  /** The search timeout per node; "0s" for none. Default 10 s. */
  filterTimeout?: string;
  /** The timeout for binding conditions. Default 10 minutes. */
  bindingTimeout?: string;
}

export interface DynamicResourcesOptions extends ClaimWrites {
  view: DeviceView;
  clock: Clock;
  random: Random;
  args?: DynamicResourcesArgs | undefined;
}

/** The claim generated for extended resources on a node. */
interface OwnClaim {
  claim: ResourceV1ResourceClaim;
  requests: readonly ExtendedRequest[];
  allocation?: AllocationResult;
}

/** The plugin's cycle state, shared by dry runs. */
interface Cycle {
  /** PreBind replaces these with the API server's responses. */
  claims: ResourceV1ResourceClaim[];
  /** Undefined if all claims are allocated. */
  allocator: Allocator | undefined;
  /** Allocations for the pending claims, by node. */
  found: Map<string, Allocated>;
  /** Requests for extended resources backed by a DeviceClass. */
  extended: readonly ExtendedRequest[];
  /** Generated claims, by node. */
  own: Map<string, OwnClaim>;
  /** The generated claim for the chosen node. */
  reserved: OwnClaim | undefined;
  /** Allocated claims that are unavailable on some node. */
  unavailable: Set<ResourceV1ResourceClaim>;
  /** Reserved allocations, by claim UID. */
  chosen: Map<string, AllocationResult>;
}

const key = 'DynamicResources';
/** The timeout for a created claim to appear in the informer cache. */
const cacheMs = 120_000;
const cachePollMs = 100;
/** The last check of the binding conditions comes this long after their timeout, so that it sees the timeout. */
const timeoutMarginMs = 1000;
const uidOf = ({ metadata }: ResourceV1ResourceClaim) => metadata.uid ?? '';
const isAllocated = ({ status }: ResourceV1ResourceClaim) => status?.allocation !== undefined;
const hasClaims = ({ spec }: Pod) => (spec.resourceClaims ?? []).length > 0;

let allocators: typeof import('./allocator/allocator.ts') | undefined;

/** Await this before scheduling a pod with claims. */
export async function loadAllocator(): Promise<void> {
  allocators ??= await import('./allocator/allocator.ts');
}

export function dynamicResources(options: DynamicResourcesOptions): Plugin {
  const { view, clock, random, args = {} } = options;
  const searchMs = parseDuration(args.filterTimeout ?? '10s') ?? 0;
  const bindingMs = parseDuration(args.bindingTimeout ?? '10m') ?? 0;
  const stateOf = (claim: ResourceV1ResourceClaim) => readiness(claim, instantOf(clock), bindingMs);
  const cycleOf = (state: CycleState) => state.find<Cycle>(key);

  /** Returns an error message if a request refers to a missing DeviceClass. */
  function missingClass({ spec }: ResourceV1ResourceClaim): string | undefined {
    for (const { name, exactly, firstAvailable = [] } of spec.devices?.requests ?? []) {
      const named = firstAvailable.map((each): [string, string] => [`${name}/${each.name}`, each.deviceClassName]);
      if (exactly) named.push([name, exactly.deviceClassName]);
      for (const [request, wanted] of named)
        if (!view.deviceClass(wanted)) return `request ${request}: device class ${wanted} does not exist`;
    }
    return undefined;
  }

  function isAvailable(claim: ResourceV1ResourceClaim, node: Node): boolean {
    const selector = claim.status?.allocation?.nodeSelector;
    if (selector && !nodeSelectorMatches(selector, node)) return false;
    return !(stateOf(claim) instanceof Error);
  }

  /** Resolves when all binding conditions are met, or with an error status if one fails or times out. */
  function allReady(cycle: Cycle): Promise<Status | undefined> {
    return new Promise((resolve) => {
      const check = () => {
        const claims = cycle.claims.map((claim) => view.claims.get(keyOf(claim)) ?? claim);
        const states = claims.map(stateOf);
        const problem = states.find((state) => state instanceof Error);
        if (!problem && states.includes('waiting')) return;
        unsubscribe();
        cancel();
        resolve(problem && failed(problem.message));
      };
      const unsubscribe = view.onClaimChange(check);
      const cancel = clock.after(bindingMs + timeoutMarginMs, check);
      check();
    });
  }

  /** Waits for the informer, since only cached claims can be assumed. Otherwise the devices would appear free. */
  async function assumeNew(claim: ResourceV1ResourceClaim): Promise<void> {
    const deadline = monotonic(clock) + cacheMs;
    while (!view.claims.get(keyOf(claim))) {
      if (monotonic(clock) > deadline) throw new Error(`claim ${keyOf(claim)} did not appear in the cache`);
      await sleep(clock, cachePollMs);
    }
    view.claims.assume(claim);
  }

  return {
    name: 'DynamicResources',
    events: ['claim', 'device', 'node add', 'node label', 'node allocatable'],
    load: (pod) =>
      !allocators && (hasClaims(pod) || extendedRequests(view, pod).length > 0) ? loadAllocator() : undefined,
    preEnqueue(pod) {
      const lookup = claimsOf(view, pod);
      return lookup.ok ? undefined : unresolvable(lookup.error);
    },
    preFilter(state, pod) {
      const lookup = claimsOf(view, pod);
      if (!lookup.ok) return { status: unresolvable(lookup.error) };
      const claims = lookup.value;
      const extended = extendedRequests(view, pod);
      if (claims.length === 0 && extended.length === 0) return { status: skip };
      const pending = claims.filter((claim) => !isAllocated(claim));
      for (const claim of pending) {
        const problem = view.inFlight.has(uidOf(claim))
          ? `resource claim ${keyOf(claim)} is in the process of being allocated`
          : missingClass(claim);
        if (problem) return { status: unresolvable(problem) };
      }
      const allocated = [...view.claims.list().filter(isAllocated), ...view.inFlight.values()];
      const { deviceClass } = view;
      const cycle: Cycle = {
        claims,
        allocator:
          pending.length + extended.length > 0 && allocators
            ? new allocators.Allocator({ slices: view.slices(), allocated, deviceClass, random, searchMs })
            : undefined,
        found: new Map(),
        extended,
        own: new Map(),
        reserved: undefined,
        unavailable: new Set(),
        chosen: new Map(),
      };
      state.write(key, cycle);
      return undefined;
    },
    filter(state, pod, { node, allocatable }) {
      const { claims, allocator, found, unavailable, extended, own } = state.read<Cycle>(key);
      if (!node) return undefined;
      const missed = claims.filter((claim) => isAllocated(claim) && !isAvailable(claim, node));
      for (const claim of missed) unavailable.add(claim);
      if (allocator) {
        const requests = extended.filter(({ resourceName }) => !allocatable.get(resourceName));
        const wanted = requests.length > 0 ? [claimFor(pod, requests)] : [];
        const outcome = allocate(allocator, node, [...claims, ...wanted]);
        if (!outcome.ok) return unresolvable(outcome.error);
        for (const claim of wanted) own.set(node.metadata.name, { claim, requests });
        found.set(node.metadata.name, outcome.value);
      }
      return missed.length > 0 ? unresolvable('resourceclaim not available on the node') : undefined;
    },
    async postFilter(state, pod) {
      const cycle = cycleOf(state);
      if (!cycle) return { message: 'no new claims to deallocate' };
      // Deallocate a claim that no other pod has reserved, so that the next attempt can use another node.
      for (const claim of cycle.unavailable) {
        const { reservedFor = [] } = claim.status ?? {};
        if (reservedFor.some(({ uid }) => uid !== pod.metadata.uid)) continue;
        await options.deallocateClaim(claim, pod);
        return { message: 'deallocation of ResourceClaim completed' };
      }
      return { message: 'still not schedulable' };
    },
    preScore: (state) =>
      [...(cycleOf(state)?.found.values() ?? [])].some(({ score }) => score > 0) ? undefined : skip,
    score: (state, _pod, { name }) => cycleOf(state)?.found.get(name)?.score ?? 0,
    normalizeScores(_state, _pod, scores) {
      const best = Math.max(...scores);
      for (const [i, score] of scores.entries()) scores[i] = Math.floor((score * maxNodeScore) / best);
    },
    reserve(state, _pod, nodeName) {
      const cycle = cycleOf(state);
      const allocations = cycle?.found.get(nodeName)?.allocations ?? [];
      const own = cycle?.own.get(nodeName);
      // Filter puts the generated claim after the pod's other claims.
      const last = allocations.at(-1);
      if (cycle && own && last) {
        cycle.reserved = { ...own, allocation: last };
        view.inFlight.set(uidOf(own.claim), { ...own.claim, status: { allocation: last } });
      }
      const pending = cycle?.claims.filter((each) => !isAllocated(each)) ?? [];
      for (const [i, claim] of pending.entries()) {
        const allocation = allocations[i];
        if (!allocation) return { code: 'Error', reasons: ['claim allocation not found for node'] };
        cycle?.chosen.set(uidOf(claim), allocation);
        view.inFlight.set(uidOf(claim), { ...claim, status: { ...claim.status, allocation } });
      }
      return undefined;
    },
    unreserve(state, pod) {
      const { claims = [], chosen, reserved } = cycleOf(state) ?? {};
      if (reserved) {
        view.inFlight.delete(`extended ${pod.metadata.uid}`);
        // On failure, the claim is garbage-collected with its pod.
        if (isAllocated(reserved.claim)) options.dropClaim(reserved.claim, pod).catch(() => {});
      }
      for (const uid of chosen?.keys() ?? []) view.inFlight.delete(uid);
      for (const claim of claims)
        if (isAllocated(claim) && isReservedFor(claim, pod))
          // On failure, the next attempt reuses the reservation, or the controller removes it when the pod ends.
          options.unreserveClaim(claim, pod).catch(() => {});
    },
    async preBind(state, pod, nodeName) {
      const cycle = cycleOf(state);
      if (!cycle) return undefined;
      for (const [i, claim] of cycle.claims.entries()) {
        if (isReservedFor(claim, pod)) continue;
        try {
          const reserved = await options.reserveClaim(claim, pod, cycle.chosen.get(uidOf(claim)));
          view.claims.assume(reserved);
          cycle.claims[i] = reserved;
        } catch (error) {
          return failed(messageOf(error));
        } finally {
          view.inFlight.delete(uidOf(claim));
        }
      }
      const { reserved } = cycle;
      if (reserved?.allocation) {
        const { claim, allocation, requests } = reserved;
        try {
          reserved.claim = await options.makeClaim(claim, pod, allocation, requests);
          await assumeNew(reserved.claim);
        } catch (error) {
          return failed(messageOf(error));
        } finally {
          view.inFlight.delete(uidOf(claim));
        }
      }
      if (cycle.claims.every((claim) => stateOf(claim) === 'ready')) return undefined;
      options.recordBindingConditions(pod, nodeName);
      return allReady(cycle);
    },
  };
}

const failed = (why: string): Status => ({
  code: 'Error',
  reasons: [`running PreBind plugin "DynamicResources": ${why}`],
});

function allocate(allocator: Allocator, node: Node, claims: readonly ResourceV1ResourceClaim[]): Result<Allocated> {
  try {
    return allocator.allocate(
      node,
      claims.filter((claim) => !isAllocated(claim)),
    );
  } catch (error) {
    throw new Error(`running "DynamicResources" filter plugin: ${messageOf(error)}`);
  }
}
