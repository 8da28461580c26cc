// Compares our response to a generated write with the real API server's: status code, warnings, and the whole object
// with its managedFields or, for a rejection, the fields and reasons that it names. Message texts are not compared.

import type { Status } from '../../../src/kubernetes/api/generated/types.ts';
import { FieldSet } from '../../../src/kubernetes/api/managed-fields/field-set.ts';
import type { KubeObject } from '../../../src/kubernetes/apiserver/object.ts';
import { isIgnored, managerOf } from './known-differences.ts';

export interface Reply {
  status: number;
  warnings: string[];
  body: KubeObject;
}

export interface Difference {
  path: string;
  ours: unknown;
  real: unknown;
}

/** Values that each server picks for itself. */
const assigned =
  /^(resourceVersion|creationTimestamp|time|lastPhaseTransitionTime|lastTransitionTime|lastUpdateTime|nodePort|healthCheckNodePort)$/;
const withoutIdentifiers = (text: string) =>
  text.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|kube-api-access-\w{5}|10\.96\.\d+\.\d+/g, '<assigned>');

function normalize({ metadata: { managedFields = [], ...metadata }, ...rest }: KubeObject): unknown {
  const owners: Record<string, unknown> = {};
  for (const entry of managedFields) {
    const name = managerOf(entry);
    owners[name] = FieldSet.fromJson(owners[name]).union(FieldSet.fromJson(entry.fieldsV1)).toJson();
  }
  const object = { ...rest, metadata: { annotations: {}, ...metadata }, owners };
  const text = JSON.stringify(object, (key, value) =>
    isIgnored(key, object) ? undefined : value && assigned.test(key) ? '<assigned>' : (value ?? undefined),
  );
  return JSON.parse(withoutIdentifiers(text));
}

function diff(ours: unknown, real: unknown, path: string): Difference[] {
  if (ours === real) return [];
  if (!(ours instanceof Object && real instanceof Object)) return [{ path, ours, real }];
  return Object.keys({ ...ours, ...real }).flatMap((key) =>
    diff(Reflect.get(ours, key), Reflect.get(real, key), `${path}.${key}`),
  );
}

/** One difference for each item that only one side has. */
const diffSets = (ours: string[], real: string[], path: string): Difference[] => [
  ...ours.filter((each) => !real.includes(each)).map((each) => ({ path, ours: each, real: undefined })),
  ...real.filter((each) => !ours.includes(each)).map((each) => ({ path, ours: undefined, real: each })),
];

const summary = ({ status, body }: Reply) => `${status} ${status >= 400 ? body['message'] : ''}`;
const causes = ({ body }: Reply) =>
  ((body as Status).details?.causes ?? []).map(
    ({ field, reason }) => `${field?.replace('reportingComponent', 'reportingController')} ${reason}`,
  );

export function compareResponses(ours: Reply, real: Reply): Difference[] {
  if (ours.status !== real.status) return [{ path: 'status', ours: summary(ours), real: summary(real) }];
  if (real.status >= 400) return diffSets(causes(ours), causes(real), 'causes');
  return [
    ...diff(normalize(ours.body), normalize(real.body), ''),
    ...diffSets(ours.warnings, real.warnings, 'warnings'),
  ];
}
