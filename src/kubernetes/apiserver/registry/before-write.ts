// The steps that prepare and validate an object before a registry writes it. None reads or writes storage. Upstream:
// rest.BeforeCreate and rest.BeforeUpdate.

import type { FieldErrorList } from '../../api/field-error.ts';
import { blankObject, writeLists } from '../../api/serializer/decode.ts';
import { newInvalid } from '../../api/status.ts';
import { validateMetaUpdate } from '../../api/validation/common.ts';
import type { KubeObject } from '../object.ts';
import type { RequestContext } from '../request/context.ts';
import type { ResourceInfo } from './resource.ts';
import { withoutStoredErrors } from './stored-errors.ts';
import type { Strategy } from './strategy.ts';
import { keepSystemFields } from './system-fields.ts';
import { copyField, desiredChanged } from './update-rules.ts';

/** Schema-driven validation, provided by the api layer. */
export interface Checks {
  validate(resource: ResourceInfo, object: KubeObject, old?: KubeObject, endpoint?: 'main' | 'status'): FieldErrorList;
}

/** Subresources that do not increment metadata.generation. */
const subresourcesWithoutGeneration = ['status', 'binding'];

export class BeforeWrite {
  private readonly resource: ResourceInfo;
  private readonly strategy: Strategy;
  private readonly checks: Checks;

  constructor(resource: ResourceInfo, strategy: Strategy, checks: Checks) {
    this.resource = resource;
    this.strategy = strategy;
    this.checks = checks;
  }

  prepareCreate(object: KubeObject, context: RequestContext): void {
    const { strategy, resource } = this;
    if (strategy.generation) object.metadata.generation = 1;
    if (strategy.hasStatus && !strategy.statusAtCreate) {
      const status = resource.type && blankObject(resource.type)['status'];
      if (status) object['status'] = status;
      else delete object['status'];
    }
    strategy.prepareForCreate?.(object, context);
    writeLists(resource.type, object, true);
  }

  /** Throws Invalid, or adds the strategy's warnings to the response. */
  validateCreate(object: KubeObject, context: RequestContext): void {
    const { strategy, resource } = this;
    this.throwIfInvalid(object, withoutStoredErrors(this.errorsOfNew(object), resource, context));
    for (const warning of strategy.warnings?.(object, undefined) ?? []) context.warnings.add(warning);
  }

  /** Resets the fields that this endpoint may not change. `subresource` is '' for the main endpoint. */
  prepareUpdate(object: KubeObject, old: KubeObject, subresource: string, context: RequestContext): void {
    const { strategy, resource } = this;
    keepSystemFields(resource, object, old);
    if (subresource === '') {
      if (strategy.hasStatus) copyField(object, old, 'status');
      strategy.prepareForUpdate?.(object, old, context);
    } else if (subresource === 'status') {
      for (const field in object) if (field !== 'status' && field !== 'metadata') copyField(object, old, field);
      for (const field in old) if (!(field in object) && field !== 'status') copyField(object, old, field);
      strategy.prepareStatusUpdate?.(object, old);
    }
    strategy.subresources?.[subresource]?.prepare(object, old, context);
  }

  /** Increments metadata.generation if the desired state changed. */
  setGeneration(object: KubeObject, old: KubeObject, subresource: string): void {
    if (this.strategy.generation !== true || subresourcesWithoutGeneration.includes(subresource)) return;
    if (desiredChanged(object, old)) object.metadata.generation = (old.metadata.generation ?? 0) + 1;
  }

  /** Throws Invalid, or adds the strategy's warnings to the response. */
  validateUpdate(object: KubeObject, old: KubeObject, subresource: string, context: RequestContext): void {
    const { strategy } = this;
    this.throwIfInvalid(object, [
      ...this.errorsOfUpdate(object, old, subresource, context),
      ...(strategy.subresources?.[subresource]?.validate?.(object, old, context.warnings) ?? []),
    ]);
    const warn = subresource === 'status' ? strategy.statusWarnings : strategy.warnings;
    for (const warning of warn?.(object, old) ?? []) context.warnings.add(warning);
  }

  private errorsOfNew(object: KubeObject): FieldErrorList {
    return [...this.checks.validate(this.resource, object), ...(this.strategy.validate?.(object) ?? [])];
  }

  private errorsOfUpdate(
    object: KubeObject,
    old: KubeObject,
    subresource: string,
    context: RequestContext,
  ): FieldErrorList {
    const { strategy, resource } = this;
    if (subresource === '') {
      const errors = [
        ...this.checks.validate(resource, object, old),
        ...(strategy.validateUpdate?.(object, old, context.warnings) ?? []),
      ];
      return withoutStoredErrors(errors, resource, context, () => this.errorsOfNew(old));
    }
    if (subresource === 'status') {
      const errors = this.checks.validate(resource, object, old, 'status');
      return [...errors, ...(strategy.validateStatus?.(object, old, context.warnings) ?? [])];
    }
    return validateMetaUpdate(object.metadata, old.metadata);
  }

  private throwIfInvalid(object: KubeObject, errors: FieldErrorList): void {
    if (errors.length > 0) throw newInvalid(this.resource.groupKind, object.metadata.name, errors);
  }
}
