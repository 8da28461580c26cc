// Validation of Events (pkg/apis/core/validation/events.go). Those of events.k8s.io are validated after conversion to
// the core group, and more strictly.

import { type FieldErrorList, invalid, path, required } from '../../field-error.ts';
import type { CoreV1Event } from '../../generated/types.ts';
import { isDns1123Subdomain, isQualifiedName } from '../../names.ts';
import { check, immutable, metadataPath, semanticEqual, validateFinalizers } from '../common.ts';

const limits = { reportingInstance: 128, action: 128, reason: 128, message: 1024 };

/** The core group's checks. */
export function validateCoreEvent(event: CoreV1Event): FieldErrorList {
  const errors: FieldErrorList = [];
  const namespace = event.metadata.namespace ?? '';
  const objectNamespace = event.involvedObject?.namespace ?? '';
  const mismatch = invalid(path('involvedObject', 'namespace'), objectNamespace, 'does not match event.namespace');
  if (!event.eventTime) {
    const allowedNamespaces = objectNamespace === '' ? ['', 'default'] : [objectNamespace];
    if (!allowedNamespaces.includes(namespace)) errors.push(mismatch);
  } else {
    if (objectNamespace === '' && namespace !== 'default' && namespace !== 'kube-system') errors.push(mismatch);
    const reporter = event.reportingComponent ?? '';
    if (reporter === '') errors.push(required(path('reportingController')));
    check(errors, path('reportingController'), reporter, isQualifiedName);
    for (const field of ['reportingInstance', 'action', 'reason'] as const)
      checkText(errors, field, event[field] ?? '', { isRequired: true });
    checkText(errors, 'message', event.message ?? '', { isRequired: false });
  }
  check(errors, path('namespace'), namespace, isDns1123Subdomain);
  return errors;
}

function checkText(
  errors: FieldErrorList,
  field: keyof typeof limits,
  text: string,
  { isRequired }: { isRequired: boolean },
): void {
  if (isRequired && text === '') errors.push(required(path(field)));
  if (text.length > limits[field])
    errors.push(invalid(path(field), '', `can have at most ${limits[field]} characters`));
}

function checkSeries(errors: FieldErrorList, { series }: CoreV1Event): void {
  if (!series) return;
  if ((series.count ?? 0) < 2) errors.push(invalid(path('series.count'), '', 'should be at least 2'));
  if (!series.lastObservedTime) errors.push(required(path('series.lastObservedTime')));
}

/** The additional checks of events.k8s.io for a new Event. */
export function validateStrictEvent(event: CoreV1Event): FieldErrorList {
  const errors: FieldErrorList = [];
  check(errors, metadataPath.child('name'), event.metadata.name ?? '', isDns1123Subdomain);
  validateFinalizers(errors, event.metadata.finalizers, metadataPath.child('finalizers'));
  checkSeries(errors, event);
  if (!event.eventTime) errors.push(required(path('eventTime')));
  if (event.type !== 'Normal' && event.type !== 'Warning')
    errors.push(invalid(path('type'), '', `has invalid value: ${event.type ?? ''}`));
  for (const field of ['firstTimestamp', 'lastTimestamp', 'count'] as const)
    if (event[field]) errors.push(invalid(path(field), '', 'needs to be unset'));
  if (event.source?.component || event.source?.host) errors.push(invalid(path('source'), '', 'needs to be unset'));
  return errors;
}

const immutableFields: readonly [field: keyof CoreV1Event, nameInErrors?: string][] = [
  ['involvedObject'],
  ['reason'],
  ['message'],
  ['source'],
  ['firstTimestamp'],
  ['lastTimestamp'],
  ['count'],
  ['type'],
  ['eventTime'],
  ['action'],
  ['related'],
  ['reportingComponent', 'reportingController'],
  ['reportingInstance'],
];

/** In events.k8s.io, only an Event's series is mutable. */
export function validateStrictEventUpdate(event: CoreV1Event, old: CoreV1Event): FieldErrorList {
  const errors: FieldErrorList = [];
  validateFinalizers(errors, event.metadata.finalizers, metadataPath.child('finalizers'));
  if (!semanticEqual(event.series, old.series)) checkSeries(errors, event);
  for (const [field, name = field] of immutableFields) immutable(errors, path(name), event[field], old[field]);
  return errors;
}
