// Validation of StorageVersionMigrations (pkg/apis/storagemigration/validation).

import { type FieldErrorList, invalid, path, required } from '../../field-error.ts';
import type { V1beta1StorageVersionMigration as Migration } from '../../generated/types.ts';
import { immutable, specPath } from '../common.ts';
import { validateConditions } from '../conditions.ts';

export const validateMigration = ({ spec }: Migration): FieldErrorList =>
  spec?.resource?.resource ? [] : [required(specPath.child('resource').child('resource'), 'resource is required')];

export function validateMigrationUpdate({ spec }: Migration, old: Migration): FieldErrorList {
  const errors: FieldErrorList = [];
  for (const field of ['group', 'resource'] as const)
    immutable(errors, path(field), spec?.resource?.[field] ?? '', old.spec?.resource?.[field] ?? '');
  return errors;
}

const is = ({ status }: Migration, type: string) =>
  status?.conditions?.some((each) => each.type === type && each.status === 'True') === true;

export function validateMigrationStatus(now: Migration, old: Migration): FieldErrorList {
  const { resourceVersion = '', conditions = [] } = now.status ?? {};
  const [versionPath, conditionsPath] = [path('status', 'resourceVersion'), path('status', 'conditions')];
  const errors: FieldErrorList = [];
  if (!/^\d*$/.test(resourceVersion))
    errors.push(invalid(versionPath, resourceVersion, `failed to parse resource version "${resourceVersion}"`));
  validateConditions(errors, conditions, conditionsPath);
  if (old.status?.resourceVersion) immutable(errors, versionPath, resourceVersion, old.status.resourceVersion);
  const [running, succeeded, failed] = [is(now, 'Running'), is(now, 'Succeeded'), is(now, 'Failed')];
  for (const [isSo, message] of [
    [succeeded && failed, 'Both success and failed conditions cannot be true at the same time'],
    [succeeded && running, 'Running condition cannot be true when success condition is true'],
    [failed && running, 'Running condition cannot be true when failed condition is true'],
    [is(old, 'Succeeded') && !succeeded, 'Success condition cannot be set to false once it is true'],
    [is(old, 'Failed') && !failed, 'Failed condition cannot be set to false once it is true'],
  ] as const)
    if (isSo) errors.push(invalid(conditionsPath, conditions, message));
  return errors;
}
