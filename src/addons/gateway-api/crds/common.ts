// Schemas that several Gateway API kinds share. Limits, patterns and validation messages follow the standard channel.

import { type Schema, schema as s } from '../../shared/crd.ts';
import { group } from '../api.ts';

export type Rule = [rule: string, message: string];

const label = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
export const subdomain = `${label}(\\.${label})*`;
export const domainPath = `${subdomain}\\/[A-Za-z0-9\\/\\-._~%!$&'()*+,;=:]+`;
export const hostnamePattern = `^(\\*\\.)?${subdomain}$`;

export const text = (maxLength: number, description?: string, pattern?: string) =>
  s.string({ minLength: 1, maxLength, description, pattern });
export const list = (maxItems: number, items: Schema, description: string, rules?: Rule[]) =>
  s.array(items, { maxItems, description, rules, 'x-kubernetes-list-type': 'atomic' });
export const set = (maxItems: number, items: Schema, description: string, rules?: Rule[]) =>
  s.array(items, { maxItems, description, rules, 'x-kubernetes-list-type': 'set' });
export const namedList = (maxItems: number, fields: Record<string, Schema>, description: string, rules?: Rule[]) =>
  s.listMap(['name'], s.object(fields), { maxItems, description, rules });
export const nonEmpty = (array: Schema) => s.extend(array, { minItems: 1 });
export const withDefault = (value: Schema['default'], field: Schema) => s.extend(field, { default: value });

export const dnsName = (description: string) => text(253, description, `^${subdomain}$`);
export const hostname = (description?: string) => text(253, description, hostnamePattern);
export const port = (description: string) => s.int32({ minimum: 1, maximum: 65535, description });
export const options = (description: string) =>
  s.map(s.string({ minLength: 0, maxLength: 4096 }), { maxProperties: 16, description });

export const apiGroup = s.string({
  maxLength: 253,
  pattern: `^$|^${subdomain}$`,
  description: 'The API group. The core group is "".',
});
export const kind = text(63, 'The kind of object.', '^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$');
export const objectName = text(253, 'The name of the object.');
export const namespace = text(63, 'The namespace of the object.', `^${label}$`);
export const controller = text(253, 'Identifies a controller, in the form DOMAIN/PATH.', `^${domainPath}$`);

export const localReference = { 'group!': apiGroup, 'kind!': kind, 'name!': objectName };

export const referenceTo = (defaultKind: string, defaultGroup = '') => ({
  group: withDefault(defaultGroup, apiGroup),
  kind: withDefault(defaultKind, kind),
  'name!': objectName,
  namespace: s.extend(namespace, 'The namespace of the object. Defaults to that of the referring object.'),
});

export const conditions = s.listMap(
  ['type'],
  s.object({
    'type!': s.string({
      maxLength: 316,
      pattern: `^(${subdomain}/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$`,
      description: 'The aspect that is reported, such as Accepted.',
    }),
    'status!': s.enum(['True', 'False', 'Unknown'], 'Whether the condition holds.'),
    'reason!': text(1024, 'The cause, in CamelCase.', '^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$'),
    'message!': s.string({ maxLength: 32768, description: 'The cause, as a sentence.' }),
    'lastTransitionTime!': s.string({ format: 'date-time', description: 'When the status last changed.' }),
    observedGeneration: s.int64({ minimum: 0, description: 'The metadata.generation that the condition is based on.' }),
  }),
  { maxItems: 8, description: 'What the controller has observed.' },
);

/** A status whose conditions are Unknown until a controller sets them. */
export function pendingStatus(types: string[], fields: Record<string, Schema>): Schema {
  const pending = types.map((type) => ({
    type,
    status: 'Unknown',
    reason: 'Pending',
    message: 'Waiting for controller',
    lastTransitionTime: '1970-01-01T00:00:00Z',
  }));
  return s.object(
    { conditions: withDefault(pending, conditions), ...fields },
    { default: { conditions: pending }, description: 'The state that the controller reports.' },
  );
}

export const parentRef = s.object(
  {
    ...referenceTo('Gateway', group),
    sectionName: dnsName('Selects only the listener with this name.'),
    port: port('Selects only the listeners on this port.'),
  },
  'A parent, usually a Gateway.',
);

const sameOptional = (field: string) =>
  `(has(a.${field}) ? has(b.${field}) && a.${field} == b.${field} : !has(b.${field}))`;

/** Several references to one object must name different sections. */
export function distinctSections(role: 'parent' | 'target'): Rule[] {
  // CEL escapes the field name `namespace`, which is a reserved word.
  const sameNamespace = role === 'parent' ? ` && ${sameOptional('__namespace__')}` : '';
  const same = `a.name == b.name && a.kind == b.kind && a.group == b.group${sameNamespace}`;
  const when = `when ${role}Refs includes 2 or more references to the same ${role}`;
  return [
    [
      `!self.exists(a, self.exists(b, ${same} && has(a.sectionName) != has(b.sectionName)))`,
      `sectionName must be specified ${when}`,
    ],
    [
      `self.all(a, self.exists_one(b, ${same} && ${sameOptional('sectionName')}))`,
      `sectionName must be unique ${when}`,
    ],
  ];
}

export const routeSchema = (description: string, spec: Record<string, Schema>) =>
  s.object(
    {
      'spec!': s.object(
        {
          parentRefs: list(
            32,
            parentRef,
            'The Gateways to attach to. A listener must also allow the route.',
            distinctSections('parent'),
          ),
          ...spec,
        },
        'The parents and rules of the route.',
      ),
      status: s.object(
        {
          'parents!': list(
            32,
            s.object({ 'parentRef!': parentRef, 'controllerName!': controller, 'conditions!': nonEmpty(conditions) }),
            'One entry for each parent that a controller manages.',
          ),
        },
        'The state that controllers report.',
      ),
    },
    description,
  );

export const backendRef = (fields: Record<string, Schema> = {}) =>
  s.object(
    { ...referenceTo('Service'), port: port("The Service's port, not its targetPort."), ...fields },
    {
      description: 'A backend. One in another namespace needs a ReferenceGrant there.',
      rules: [["has(self.port) || self.kind != 'Service' || self.group != ''", 'Must have port for Service reference']],
    },
  );

export const backendRefs = (fields: Record<string, Schema> = {}) =>
  list(
    16,
    backendRef({
      weight: s.int32({
        default: 1,
        minimum: 0,
        maximum: 1_000_000,
        description: 'Its share of the traffic is this weight divided by the sum of all weights.',
      }),
      ...fields,
    }),
    'The backends that share the matching traffic.',
  );

export const ruleName = dnsName('A name for the rule.');
