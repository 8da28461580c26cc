// Admission mutates or rejects a write after authorization and before storage (apiserver/pkg/admission).
//
// Invariants: plugins run in upstream's recommended order, all mutating ones before any validating one. If a policy or
// webhook changes the object, the mutating plugins are reinvoked exactly once.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { qualifiedResource } from '../../api/status.ts';
import { deepCopy, type KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { RequestContext, UserInfo } from '../request/context.ts';
import { Refusal, type RefusalListener } from './refusal.ts';

export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

/** Tracks which policies or webhooks of a plugin need reinvocation in one request (reinvocationPolicy IfNeeded). */
export class Calls {
  readonly #rounds: Rounds;
  readonly #reinvocable = new Set<string>();
  readonly #due = new Set<string>();
  #output: KubeObject | undefined;

  constructor(rounds: Rounds) {
    this.#rounds = rounds;
  }

  /** Starts a round. If the object changed since this plugin's last round, its IfNeeded hooks become due. */
  begin(object: KubeObject | undefined): void {
    if (this.#rounds.again && this.#reinvocable.size > 0 && !deepEqual(this.#output, object)) this.#allDue();
  }

  /** Whether the hook identified by `key` is skipped in this round. */
  skips(key: string): boolean {
    return this.#rounds.again && !this.#due.has(key);
  }

  /** Records a call: whether the hook's reinvocationPolicy is IfNeeded, and whether it changed the object. */
  called(key: string, ifNeeded: boolean, changed: boolean): void {
    if (changed) this.changed();
    if (ifNeeded) this.#reinvocable.add(key);
  }

  /** Records a mutation, which triggers a second round for the IfNeeded hooks called so far. */
  changed(): void {
    this.#rounds.wanted = true;
    this.#allDue();
  }

  /** Ends a round, saving the object so that `begin` can detect later changes. */
  end(object: KubeObject | undefined): void {
    if (this.#reinvocable.size > 0) this.#output = object && (deepCopy(object) as KubeObject);
  }

  #allDue(): void {
    for (const key of this.#reinvocable) this.#due.add(key);
  }
}

/** Reinvocation state of one request. Mutating admission runs for one or two rounds. */
export class Rounds {
  /** This is the second round. */
  again = false;
  /** A second round is needed. */
  wanted = false;
  readonly #calls = new Map<string, Calls>();

  of(plugin: string): Calls {
    return getOrInsert(this.#calls, plugin, () => new Calls(this));
  }
}

export interface AdmissionAttributes {
  operation: Operation;
  resource: ResourceInfo;
  subresource: string;
  namespace: string;
  name: string;
  /**
   * In the request's API version. Mutating plugins change it in place or return a new object. For a subresource this is
   * the request body (an Eviction, a Scale); for CONNECT it is the options, which have no metadata.
   */
  object: KubeObject | undefined;
  old: KubeObject | undefined;
  user: UserInfo;
  dryRun: boolean;
  context: RequestContext;
  /** Set only during mutating admission. */
  rounds?: Rounds;
}

/** The object's name in errors (admission.NewForbidden). Mutating plugins run before a name is generated. */
export const calledIn = ({ name, object }: Pick<AdmissionAttributes, 'name' | 'object'>): string =>
  name || object?.metadata?.name || object?.metadata?.generateName || 'Unknown';

export interface AdmissionPlugin {
  name: string;
  /** The resources it handles ("pods", "jobs.batch"). Defaults to all. */
  resources?: readonly string[];
  mutate?(attributes: AdmissionAttributes): Promise<KubeObject | undefined> | KubeObject | undefined;
  validate?(attributes: AdmissionAttributes): Promise<void> | void;
}

type Mutating = AdmissionPlugin & Required<Pick<AdmissionPlugin, 'mutate'>>;
type Validating = AdmissionPlugin & Required<Pick<AdmissionPlugin, 'validate'>>;

interface Chain {
  mutating: readonly Mutating[];
  validating: readonly Validating[];
}

export class Admission {
  readonly #plugins: readonly AdmissionPlugin[];
  readonly #chains = new WeakMap<ResourceInfo, Chain>();
  readonly #onRefusal: RefusalListener | undefined;

  constructor(plugins: readonly AdmissionPlugin[], onRefusal?: RefusalListener) {
    this.#plugins = plugins;
    this.#onRefusal = onRefusal;
  }

  #chain(resource: ResourceInfo): Chain {
    let chain = this.#chains.get(resource);
    if (!chain) {
      const name = qualifiedResource(resource.groupResource);
      const applicable = this.#plugins.filter(({ resources }) => resources === undefined || resources.includes(name));
      chain = {
        mutating: applicable.filter((plugin): plugin is Mutating => plugin.mutate !== undefined),
        validating: applicable.filter((plugin): plugin is Validating => plugin.validate !== undefined),
      };
      this.#chains.set(resource, chain);
    }
    return chain;
  }

  /** Returns the mutated object. Plugin errors propagate. */
  async mutate(attributes: AdmissionAttributes): Promise<KubeObject | undefined> {
    const rounds = new Rounds();
    const object = await this.#round({ ...attributes, rounds });
    if (!rounds.wanted) return object;
    rounds.again = true;
    return this.#round({ ...attributes, object, rounds });
  }

  async #round(attributes: AdmissionAttributes): Promise<KubeObject | undefined> {
    const current = { ...attributes };
    for (const plugin of this.#chain(attributes.resource).mutating) {
      const changed = plugin.mutate(current);
      current.object =
        (changed instanceof Promise ? await this.#observed(changed, current) : changed) ?? current.object;
    }
    return current.object;
  }

  /** Only policies and webhooks throw a Refusal, and they are asynchronous. */
  #observed<T>(result: Promise<T>, attributes: AdmissionAttributes): Promise<T> {
    result.catch((error) => {
      if (error instanceof Refusal) this.#onRefusal?.(error.by, attributes);
    });
    return result;
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    for (const plugin of this.#chain(attributes.resource).validating) {
      const result = plugin.validate(attributes);
      if (result instanceof Promise) await this.#observed(result, attributes);
    }
    // A webhook may have outlasted the request, whose write must then not be stored.
    attributes.context.deadline?.throwIfAborted();
  }
}
