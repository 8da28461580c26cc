// The variables that admission policies and matchConditions can reference, with their types
// (apiserver/pkg/admission/plugin/cel).

import { type Environment, environmentOf } from './index.ts';
import { boolType, dynType, listOf, mapOf, objectType, opaque, stringType, type Type } from './types.ts';

const fields = (name: string, ...list: [string, Type][]) => objectType(name, list);
const kindType = fields(
  'kubernetes.GroupVersionKind',
  ['group', stringType],
  ['version', stringType],
  ['kind', stringType],
);
const resourceType = fields(
  'kubernetes.GroupVersionResource',
  ['group', stringType],
  ['version', stringType],
  ['resource', stringType],
);
const userType = fields(
  'kubernetes.UserInfo',
  ['username', stringType],
  ['uid', stringType],
  ['groups', listOf(stringType)],
  ['extra', mapOf(stringType, listOf(stringType))],
);
const requestType = fields(
  'kubernetes.AdmissionRequest',
  ['kind', kindType],
  ['resource', resourceType],
  ['subResource', stringType],
  ['requestKind', kindType],
  ['requestResource', resourceType],
  ['requestSubResource', stringType],
  ['name', stringType],
  ['namespace', stringType],
  ['operation', stringType],
  ['userInfo', userType],
  ['dryRun', boolType],
  ['options', dynType],
);
const text = (name: string): [string, Type] => [name, stringType];
const namespaceType = fields(
  'kubernetes.Namespace',
  [
    'metadata',
    fields(
      'kubernetes.NamespaceMetadata',
      text('name'),
      text('generateName'),
      text('namespace'),
      ['labels', mapOf(stringType, stringType)],
      ['annotations', mapOf(stringType, stringType)],
      text('UID'),
      ['creationTimestamp', { kind: 'timestamp' }],
      ['deletionGracePeriodSeconds', { kind: 'int' }],
      ['deletionTimestamp', { kind: 'timestamp' }],
      ['generation', { kind: 'int' }],
      text('resourceVersion'),
      ['finalizers', listOf(stringType)],
    ),
  ],
  ['spec', fields('kubernetes.NamespaceSpec', ['finalizers', listOf(stringType)])],
  ['status', fields('kubernetes.NamespaceStatus', text('phase'))],
);

const patchType = fields('JSONPatch', text('op'), text('path'), text('from'), ['value', dynType]);

/** The types that mutations construct: JSONPatch, Object and its nested types. */
function mutationStructs(name: string): Type | undefined {
  if (name === 'JSONPatch') return patchType;
  return name === 'Object' || name.startsWith('Object.') ? opaque(name) : undefined;
}

export interface Scope {
  params: boolean;
  authorizer: boolean;
  /** Expressions may build patches. */
  mutation?: boolean;
  /** The type of the objects, where it is known. */
  object?: Type;
  /** The types of the preceding spec.variables. */
  variables: ReadonlyMap<string, Type>;
}

/** The CEL environment for a scope. */
export function admissionEnvironment({
  params,
  authorizer,
  mutation,
  object = dynType,
  variables,
}: Scope): Environment {
  const list: [string, Type][] = [
    ['object', object],
    ['oldObject', object],
    ['namespaceObject', namespaceType],
    ['request', requestType],
  ];
  if (params) list.push(['params', dynType]);
  if (authorizer)
    list.push(
      ['authorizer', opaque('kubernetes.authorization.Authorizer')],
      ['authorizer.requestResource', opaque('kubernetes.authorization.ResourceCheck')],
    );
  if (variables.size > 0) list.push(['variables', objectType('kubernetes.variables', variables)]);
  return environmentOf(list, mutation ? mutationStructs : undefined);
}
