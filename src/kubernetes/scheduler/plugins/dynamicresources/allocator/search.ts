// A backtracking search for devices that satisfy all claims on one node. Upstream: structured/internal allocateOne.
//
// Invariants: devices are tried in pool and slice order, and subrequests in their listed order. The first solution
// wins. A failed search undoes all its choices.

import type {
  DeviceAttribute,
  DeviceClass,
  DeviceConstraint,
  DeviceSubRequest,
  ExactDeviceRequest,
  ResourceV1ResourceClaim,
} from '../../../../api/generated/types.ts';
import { findUntoleratedTaint } from '../../../../client/index.ts';
import { type Amounts, amountsOf } from './capacity.ts';
import type { Candidate } from './pools.ts';
import type { Undo, Usage } from './usage.ts';

/** One way to fulfil a request. */
export interface Option {
  /** "gpu", or "gpu/large" for a subrequest. */
  name: string;
  /** The index in `firstAvailable`. */
  rank: number;
  request: ExactDeviceRequest | DeviceSubRequest;
  deviceClass: DeviceClass;
  /** Devices that match the selectors of both the class and the request. */
  devices: readonly Candidate[];
}

export interface Wanted {
  claim: ResourceV1ResourceClaim;
  /** The options of each request. */
  requests: readonly (readonly Option[])[];
}

export interface Choice {
  option: Option;
  candidate: Candidate;
  amounts: Amounts;
}

/** Per claim. */
const maxDevices = 32;
/** The search is exponential. Its timeout is counted in steps, so that it is deterministic. */
const stepsPerMs = 5;

export class SearchTimeout extends Error {}

const isAdmin = ({ request }: Option) => 'adminAccess' in request && request.adminAccess === true;

/** Attribute names in the driver's domain may be unqualified. */
function attributeOf({ device, slice }: Candidate, name: string): DeviceAttribute | undefined {
  const [domain, id = ''] = name.split('/');
  return device.attributes?.[name] ?? (domain === slice.spec.driver ? device.attributes?.[id] : undefined);
}

export class Search {
  readonly #wanted: readonly Wanted[];
  readonly #usage: Usage;
  readonly #choices: Choice[][];
  readonly #maxSteps: number;
  #steps = 0;

  /** @param ms the timeout; 0 for none */
  constructor(wanted: readonly Wanted[], usage: Usage, ms: number) {
    this.#maxSteps = ms === 0 ? Number.POSITIVE_INFINITY : ms * stepsPerMs;
    this.#wanted = wanted;
    this.#usage = usage;
    this.#choices = wanted.map(() => []);
  }

  /** Returns each claim's choices, or undefined if there is no solution. Throws SearchTimeout. */
  run(): readonly (readonly Choice[])[] | undefined {
    return this.#fulfil(0, 0) ? this.#choices : undefined;
  }

  #fulfil(claim: number, request: number): boolean {
    const wanted = this.#wanted[claim];
    if (!wanted) return true;
    const options = wanted.requests[request];
    if (!options) return this.#fulfil(claim + 1, 0);
    return options.some((option) => {
      const all = option.request.allocationMode === 'All';
      const count = all ? option.devices.length : (option.request.count ?? 1);
      const withinLimit = (this.#choices[claim]?.length ?? 0) + count <= maxDevices;
      return count > 0 && withinLimit && this.#choose(claim, request, option, count, 0);
    });
  }

  /** Chooses `count` more devices, from index `start` on. */
  #choose(claim: number, request: number, option: Option, count: number, start: number): boolean {
    if (count === 0) return this.#fulfil(claim, request + 1);
    for (let i = start; i + count <= option.devices.length; i++) {
      if (++this.#steps > this.#maxSteps) throw new SearchTimeout('timed out trying to allocate devices');
      const undo = this.#use(claim, option, option.devices[i] as Candidate);
      if (!undo) continue;
      if (this.#choose(claim, request, option, count - 1, i + 1)) return true;
      undo();
    }
    return false;
  }

  #use(claim: number, option: Option, candidate: Candidate): Undo | undefined {
    const { device } = candidate;
    const choices = this.#choices[claim] as Choice[];
    if (findUntoleratedTaint(device.taints, option.request.tolerations)) return undefined;
    if (!device.allowMultipleAllocations && choices.some((choice) => choice.candidate.id === candidate.id))
      return undefined;
    const amounts = amountsOf(device, option.request.capacity);
    if (!amounts) return undefined;
    const choice = { option, candidate, amounts };
    const constraints = this.#wanted[claim]?.claim.spec.devices?.constraints ?? [];
    if (!constraints.every((constraint) => isSatisfied(constraint, choices, choice))) return undefined;
    const release = isAdmin(option) ? () => {} : this.#usage.take(candidate, amounts);
    if (!release) return undefined;
    choices.push(choice);
    return () => {
      choices.pop();
      release();
    };
  }
}

function isSatisfied(
  { requests = [], matchAttribute, distinctAttribute }: DeviceConstraint,
  choices: readonly Choice[],
  next: Choice,
): boolean {
  const appliesTo = ({ option: { name } }: Choice) =>
    requests.length === 0 || requests.includes(name) || requests.includes(name.split('/')[0] ?? '');
  if (!appliesTo(next)) return true;
  const attributeIn = ({ candidate }: Choice) =>
    JSON.stringify(attributeOf(candidate, matchAttribute ?? distinctAttribute ?? ''));
  const value = attributeIn(next);
  if (value === undefined) return false;
  const others = choices.filter(appliesTo).map(attributeIn);
  return matchAttribute === undefined ? !others.includes(value) : others.every((other) => other === value);
}
