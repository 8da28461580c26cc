// The generic registry: create, update and delete, with upstream's order of steps
// (apiserver/pkg/registry/generic/registry/store.go). Its reads are in reader.ts.
//
// Invariants: every write is validated. An update is a compare-and-swap on the revision it was computed from, and is
// recomputed on conflict. A dry run performs every step except the write.

import { rfc3339 } from '../../../base/env/clock.ts';
import { randomUuid } from '../../../base/env/random.ts';
import { invalid, path } from '../../api/field-error.ts';
import { writeLists } from '../../api/serializer/decode.ts';
import {
  ApiError,
  isAlreadyExists,
  newAlreadyExists,
  newBadRequest,
  newConflict,
  newGenerateNameConflict,
  newInvalid,
  newNotFound,
  optimisticLockMessage,
  quote,
} from '../../api/status.ts';
import { encodeForStorage, type KubeObject } from '../object.ts';
import type { RequestContext } from '../request/context.ts';
import { Entry } from '../storage/entry.ts';
import type { Store, WriteResult } from '../storage/store.ts';
import { BeforeWrite, type Checks } from './before-write.ts';
import { commitObserver, notePrecondition } from './commit-trace.ts';
import { type DeletionPlan, planDeletion } from './deletion.ts';
import { checkPreconditions, type DeleteOptions, uidPrecondition } from './preconditions.ts';
import { RegistryReader } from './reader.ts';
import type { ResourceInfo } from './resource.ts';
import type { Strategy } from './strategy.ts';
import { generatedName } from './system-fields.ts';
import { equalIgnoringTimestamps, shouldDeleteDuringUpdate } from './update-rules.ts';

export interface WriteOptions {
  dryRun: boolean;
  /** Runs after strategy and validation, just before the write (validating admission). */
  admit?: (object: KubeObject, old: KubeObject | undefined) => Promise<void>;
}

export interface UpdateOptions extends WriteOptions {
  /** '' for the main endpoint. Subresources skip prepareForUpdate, so the caller must limit what changes. */
  subresource: string;
  /** A full replacement (PUT), whose UID acts as a precondition. */
  replaces?: boolean;
  /** Builds the object if it does not exist (create on PUT or apply). */
  create?: () => Promise<KubeObject>;
}

export interface UpdateResult {
  entry: Entry;
  created: boolean;
}

export class Registry extends RegistryReader {
  readonly strategy: Strategy;
  readonly #before: BeforeWrite;
  /** Objects with a generated name, which is regenerated after a collision. */
  readonly #generated = new WeakSet<KubeObject>();

  constructor(resource: ResourceInfo, store: Store, strategy: Strategy, checks: Checks) {
    super(resource, store);
    this.strategy = strategy;
    this.#before = new BeforeWrite(resource, strategy, checks);
  }

  /** Sets system metadata after mutating admission (rest.FillObjectMetaSystemFields and generateName). */
  fillSystemFields(object: KubeObject, context: RequestContext): void {
    const { metadata } = object;
    metadata.uid = randomUuid(context.env.random);
    metadata.creationTimestamp = rfc3339(context.env.clock.now());
    if (!metadata.generateName || metadata.name) return;
    metadata.name = generatedName(metadata.generateName, context);
    this.#generated.add(object);
  }

  /** Creates `object`, on which mutating admission and fillSystemFields have run. Throws AlreadyExists, Invalid. */
  async create(object: KubeObject, context: RequestContext, options: WriteOptions): Promise<Entry> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#create(object, context, options);
      } catch (error) {
        if (!isAlreadyExists(error) || !this.#generated.has(object) || attempt === maxNamesTried) throw error;
        object.metadata.name = generatedName(object.metadata.generateName ?? '', context);
      }
    }
  }

  async #create(object: KubeObject, context: RequestContext, options: WriteOptions): Promise<Entry> {
    const { strategy } = this;
    const { metadata } = object;
    const generated = metadata.generateName !== undefined && metadata.generateName !== '';
    this.#before.prepareCreate(object, context);
    const rollback = await strategy.beginCreate?.(object, context);
    try {
      this.#before.validateCreate(object, context);
      await options.admit?.(object, undefined);
      strategy.beforeWrite?.(object);
      const key = this.key(metadata.namespace ?? '', metadata.name);
      if (metadata.resourceVersion) throw newBadRequest('resourceVersion should not be set on objects to be created');
      if (options.dryRun) {
        const existing = await this.find(metadata.namespace ?? '', metadata.name, context);
        if (existing) throw this.#exists(object, existing, generated);
        return new Entry(key, 0, encodeForStorage(object));
      }
      const result = await this.objects.create(key, object, commitObserver(context, 'create'));
      if ('conflict' in result) throw this.#exists(object, result.conflict, generated);
      return result.entry;
    } catch (error) {
      rollback?.();
      throw error;
    }
  }

  #exists(object: KubeObject, existing: Entry | undefined, generated: boolean): Error {
    const { name } = object.metadata;
    const { groupResource } = this.resource;
    const error = generated ? newGenerateNameConflict(groupResource, name) : newAlreadyExists(groupResource, name);
    if (!existing?.object.metadata.deletionTimestamp) return error;
    return new ApiError({ ...error.status, message: `object is being deleted: ${error.message}` });
  }

  /**
   * A read-modify-write, retried if another writer wins. `transform` computes the new object, including mutating
   * admission. A resourceVersion in its result is a precondition. Throws Conflict, NotFound, Invalid.
   */
  async update(
    namespace: string,
    name: string,
    context: RequestContext,
    transform: (current: Entry) => Promise<KubeObject>,
    options: UpdateOptions,
  ): Promise<UpdateResult> {
    const { resource } = this;
    const key = this.key(namespace, name);
    // The first attempt uses the cached object, so its failure may only mean that the cache is stale.
    let current = options.dryRun ? undefined : this.objects.known(resource.storagePrefix, key);
    let isFresh = current === undefined;
    if (isFresh) current = await this.find(namespace, name, context);
    for (let attempt = 0; ; attempt++) {
      if (!current) {
        if (!options.create) throw newNotFound(resource.groupResource, name);
        const object = await options.create();
        try {
          return { entry: await this.create(object, context, options), created: true };
        } catch (error) {
          current = attempt < maxCreateRetries ? await this.objects.getFromStore(key) : undefined;
          isFresh = true;
          if (!current) throw error;
          continue;
        }
      }
      let outcome: Entry | { conflict: Entry | undefined };
      try {
        const object = await transform(current);
        notePrecondition(context, resource.kind, object.metadata.resourceVersion, current);
        this.#checkIdentity(object, current.object, name, options);
        const old = this.strategy.afterRead?.(current.object) ?? current.object;
        outcome = await this.#write(current, old, object, context, options);
        if (outcome instanceof Entry && outcome !== current && !options.dryRun)
          context.onUpdate?.(current.object, outcome);
        if (outcome instanceof Entry && (outcome !== current || isFresh)) return { entry: outcome, created: false };
      } catch (error) {
        if (isFresh || !(error instanceof ApiError)) throw error;
        const latest = await this.find(namespace, name);
        if (latest?.revision === current.revision) throw error;
        current = latest;
        isFresh = true;
        continue;
      }
      if (outcome instanceof Entry) {
        // A no-op against a possibly stale object: confirm it with a consistent read.
        const latest = await this.find(namespace, name);
        if (latest?.revision === current.revision) return { entry: outcome, created: false };
        current = latest;
      } else {
        if (attempt >= maxConflictRetries) throw newConflict(resource.groupResource, name, optimisticLockMessage);
        current = outcome.conflict;
      }
      isFresh = true;
    }
  }

  /** Throws Conflict if the new object's resourceVersion or UID differs from the stored one. */
  #checkIdentity(object: KubeObject, old: KubeObject, name: string, { replaces }: UpdateOptions): void {
    const { groupResource } = this.resource;
    const { uid, resourceVersion: wanted = '' } = object.metadata;
    if (replaces && uid && uid !== old.metadata.uid)
      throw newConflict(groupResource, name, uidPrecondition(this.key(old.metadata.namespace ?? '', name), uid, old));
    if (wanted !== '' && !/^\d+$/.test(wanted))
      throw newBadRequest(`strconv.ParseUint: parsing ${quote(wanted)}: invalid syntax`);
    if (wanted === '' || wanted === '0') {
      if (replaces && this.strategy.requireResourceVersion)
        throw newInvalid({ group: groupResource.group, kind: groupResource.resource }, name, [
          invalid(path('metadata', 'resourceVersion'), 0, 'must be specified for an update'),
        ]);
    } else if (wanted !== old.metadata.resourceVersion) {
      throw newConflict(groupResource, name, optimisticLockMessage);
    }
  }

  /** Throws Conflict if a create-on-update specifies a UID. */
  checkAbsent({ metadata }: KubeObject): void {
    const { uid, name, namespace = '' } = metadata;
    if (uid)
      throw newConflict(this.resource.groupResource, name, uidPrecondition(this.key(namespace, name), uid, undefined));
  }

  async #write(
    current: Entry,
    old: KubeObject,
    object: KubeObject,
    context: RequestContext,
    options: UpdateOptions,
  ): Promise<Entry | { conflict: Entry | undefined }> {
    const { strategy, resource } = this;
    const { subresource } = options;
    this.#before.prepareUpdate(object, old, subresource, context);
    const rollback = subresource === '' ? await strategy.beginUpdate?.(object, old, context) : undefined;
    writeLists(resource.type, object, true);
    try {
      this.#before.setGeneration(object, old, subresource);
      this.#before.validateUpdate(object, old, subresource, context);
      await options.admit?.(object, old);
      strategy.beforeWrite?.(object);
      object.metadata.resourceVersion = old.metadata.resourceVersion;
      if (equalIgnoringTimestamps(object, current.object) && !current.outdated) return current;
      if (options.dryRun) return new Entry(current.key, current.revision, encodeForStorage(object));
      const observer = commitObserver(context, context.info.verb === 'patch' ? 'patch' : 'update');
      if (shouldDeleteDuringUpdate(object)) {
        // Removing the last finalizer of a terminating object deletes it.
        const result = await this.objects.delete(current, observer);
        if ('conflict' in result) return result;
        strategy.afterDelete?.(object);
        return new Entry(current.key, result.entry.revision, encodeForStorage(object));
      }
      const result = await this.objects.replace(current, object, observer);
      if ('conflict' in result) rollback?.();
      else if (subresource === '') strategy.afterUpdate?.(object, old);
      return 'conflict' in result ? result : result.entry;
    } catch (error) {
      rollback?.();
      throw error;
    }
  }

  /**
   * Removes the object, or sets its deletionTimestamp if it has a grace period or finalizers. Returns its last state
   * and whether it was removed. `admit` runs before any change.
   */
  async delete(
    namespace: string,
    name: string,
    context: RequestContext,
    options: DeleteOptions,
    admit?: (object: KubeObject) => Promise<void>,
  ): Promise<{ entry: Entry; gone: boolean }> {
    const { resource, strategy } = this;
    const dryRun = (options.dryRun?.length ?? 0) > 0;
    const observer = commitObserver(context, 'delete');
    let current = dryRun ? undefined : this.objects.known(resource.storagePrefix, this.key(namespace, name));
    let isFresh = current === undefined;
    if (isFresh) current = await this.get(namespace, name);
    let marked: Entry | undefined;
    for (;;) {
      // Another request removed the marked object first. A new object with the same name must not be deleted.
      if (marked && current?.object.metadata.uid !== marked.object.metadata.uid) return { entry: marked, gone: true };
      if (!current) throw newNotFound(resource.groupResource, name);
      let plan: DeletionPlan;
      try {
        if (!marked) {
          notePrecondition(context, resource.kind, options.preconditions?.resourceVersion, current);
          if (options.preconditions) checkPreconditions(resource, current.object, options.preconditions);
          await admit?.(current.object);
        }
        plan = planDeletion(strategy, current.object, options, context.env.clock.now());
      } catch (error) {
        if (isFresh || !(error instanceof ApiError)) throw error;
        current = await this.find(namespace, name);
        isFresh = true;
        continue;
      }
      if (plan.action === 'keep') {
        if (isFresh) return { entry: current, gone: false };
        current = await this.find(namespace, name);
        isFresh = true;
        continue;
      }
      if (dryRun)
        return {
          entry: new Entry(current.key, current.revision, encodeForStorage(plan.object)),
          gone: plan.action === 'remove' || plan.done === true,
        };
      const result: WriteResult =
        plan.action === 'remove'
          ? await this.objects.delete(current, observer)
          : await this.objects.replace(current, plan.object, observer);
      if ('conflict' in result) {
        current = result.conflict;
        isFresh = true;
        continue;
      }
      if (plan.done) {
        marked = result.entry;
        current = marked;
        continue;
      }
      if (plan.action === 'remove') strategy.afterDelete?.(current.object);
      return { entry: result.entry, gone: plan.action === 'remove' };
    }
  }
}

const maxNamesTried = 8;
const maxCreateRetries = 5;
const maxConflictRetries = 100;
