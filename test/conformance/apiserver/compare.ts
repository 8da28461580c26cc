// Compares our response to a generated write with the real API server's: status code, warnings, and the whole object
// with its managedFields or, for a rejection, the fields and reasons that it names. Message texts are not compared.

import type { ManagedFieldsEntry, ServiceSpec, Status } from '../../../src/api/generated/types.ts';
import { FieldSet } from '../../../src/api/managed-fields/field-set.ts';
import type { KubeObject } from '../../../src/apiserver/object.ts';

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
/**
 * Known differences: nulls deep inside objects, which we neither write nor own, and a field that upstream hides on
 * read.
 */
const omitted = /^f:(apiGroup|topologyKeys|internalTrafficPolicy)$/;
const withoutIdentifiers = (text: string) =>
  text.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|kube-api-access-\w{5}|10\.96\.\d+\.\d+/g, '<assigned>');

const managerOf = ({ manager, operation, subresource }: ManagedFieldsEntry) =>
  [manager, operation, subresource].join('/');

/**
 * A write to /scale can leave upstream with two entries for one manager, one of which it then loses. We do not copy
 * that.
 */
export const hasDuplicateManagers = ({ metadata: { managedFields = [] } }: KubeObject): boolean =>
  new Set(managedFields.map(managerOf)).size < managedFields.length;

function normalize({ metadata: { managedFields = [], annotations, ...metadata }, ...rest }: KubeObject): unknown {
  const owners: Record<string, unknown> = {};
  for (const entry of managedFields) {
    const name = managerOf(entry);
    owners[name] = FieldSet.fromJson(owners[name]).union(FieldSet.fromJson(entry.fieldsV1)).toJson();
  }
  // We do not serve this annotation of autoscaling/v1.
  const served = { ...annotations, 'autoscaling.alpha.kubernetes.io/current-metrics': undefined };
  const spec = rest['spec'] as ServiceSpec | undefined;
  if (spec?.type === 'ExternalName') rest['spec'] = { ...spec, internalTrafficPolicy: undefined };
  const object = { ...rest, metadata: { ...metadata, annotations: served }, owners };
  const text = JSON.stringify(object, (key, value) =>
    omitted.test(key) ? undefined : value && assigned.test(key) ? '<assigned>' : (value ?? undefined),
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

function diffSets(ours: string[], real: string[], path: string): Difference[] {
  const only = { ours: ours.filter((each) => !real.includes(each)), real: real.filter((each) => !ours.includes(each)) };
  return only.ours.length + only.real.length > 0 ? [{ path, ...only }] : [];
}

const summary = ({ status, body }: Reply) => `${status} ${status >= 400 ? body['message'] : ''}`;
const causes = ({ body }: Reply) =>
  ((body as Status).details?.causes ?? []).map(
    ({ field, reason }) => `${field?.replace('reportingComponent', 'reportingController')} ${reason}`,
  );

export function compareResponses(ours: Reply, real: Reply): Difference[] {
  // Upstream reports many malformed patches as internal errors, which we report as client errors.
  if (real.status === 500 && ours.status >= 400) return [];
  if (ours.status !== real.status) return [{ path: 'status', ours: summary(ours), real: summary(real) }];
  if (real.status < 400)
    return [
      ...diff(normalize(ours.body), normalize(real.body), ''),
      ...diffSets(ours.warnings, real.warnings, 'warnings'),
    ];
  // The same goes for the errors that follow from an unparsable IP address in a dual-stack list.
  if (causes(real).some((cause) => cause.endsWith('InternalError'))) return [];
  const differences = diffSets(causes(ours), causes(real), 'causes');
  return differences.length > 0 ? [...differences, { path: 'message', ours: summary(ours), real: summary(real) }] : [];
}
