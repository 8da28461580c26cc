// The registry strategy for CRDs (apiextensions-apiserver/pkg/registry/customresourcedefinition).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { CustomResourceDefinition } from '../../api/generated/types.ts';
import { newBadRequest } from '../../api/status.ts';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { Strategy } from '../registry/strategy.ts';
import { validateDefinition, validateDefinitionStatus } from './definition-validation.ts';
import { unknownFormats } from './formats.ts';
import { subschemas } from './structural.ts';

const asDefinition = (object: KubeObject) => object as unknown as CustomResourceDefinition;

/** Values that mean that a keyword is unset. The decoder does not look under `items` and `additionalProperties`. */
const unset = { default: null, properties: {}, required: [], nullable: false };

const lists = ['allOf', 'anyOf', 'oneOf', 'x-kubernetes-validations'] as const;

function normalize({ versions }: CustomResourceDefinition['spec']): void {
  for (const version of versions ?? [])
    for (const schema of subschemas(version.schema?.openAPIV3Schema)) {
      for (const name of Object.keys(unset) as (keyof typeof unset)[])
        if (deepEqual(schema[name], unset[name])) delete schema[name];
      for (const name of lists)
        if (!Array.isArray(schema[name] ?? [])) throw newBadRequest(`${name} in a schema must be a list`);
      // As in the decoder, a null member is an empty one.
      for (const name of ['properties', ...lists] as const) {
        const members = (schema[name] ?? {}) as Record<string, unknown>;
        for (const key of Object.keys(members)) members[key] ??= {};
      }
    }
}

export const definitionStrategy: Strategy = {
  generation: true,
  hasStatus: true,
  prepareForCreate(object) {
    const { spec } = asDefinition(object);
    normalize(spec);
    const storage = spec.versions?.find((version) => version.storage)?.name;
    object['status'] = {
      acceptedNames: { plural: '', kind: '' },
      storedVersions: storage === undefined ? [] : [storage],
    };
  },
  prepareForUpdate(object) {
    const { spec, status } = asDefinition(object);
    normalize(spec);
    const storage = spec.versions?.find((version) => version.storage)?.name;
    const stored = status?.storedVersions ?? [];
    if (storage !== undefined && !stored.includes(storage))
      object['status'] = { ...status, storedVersions: [...stored, storage] };
  },
  cleanup: 'customresourcecleanup.apiextensions.k8s.io',
  markForDeletion(object, now) {
    const { status } = asDefinition(object);
    if (!status) return;
    const condition = {
      type: 'Terminating',
      status: 'True',
      lastTransitionTime: now,
      reason: 'InstanceDeletionPending',
      message: 'CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon',
    };
    object['status'] = { ...status, conditions: [...(status.conditions ?? []), condition] };
  },
  requireResourceVersion: true,
  warnings(object, old) {
    const before = old ? unknownFormats(asDefinition(old)) : [];
    return unknownFormats(asDefinition(object))
      .filter((format) => !before.includes(format))
      .map((format) => `unrecognized format ${JSON.stringify(format)}`);
  },
  validate: (object) => validateDefinition(asDefinition(object), undefined),
  validateUpdate: (object, old) => validateDefinition(asDefinition(object), asDefinition(old)),
  validateStatus: (object) => validateDefinitionStatus(asDefinition(object)),
};

export const definitionStrategyFor = ({ group, resource }: ResourceInfo): Strategy =>
  group === 'apiextensions.k8s.io' && resource === 'customresourcedefinitions' ? definitionStrategy : {};
