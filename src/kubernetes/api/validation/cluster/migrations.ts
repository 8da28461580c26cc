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

const hasCondition = ({ status }: Migration, type: string) =>
  status?.conditions?.some((each) => each.type === type && each.status === 'True') === true;

export function validateMigrationStatus(now: Migration, old: Migration): FieldErrorList {
  const { resourceVersion = '', conditions = [] } = now.status ?? {};
  const versionPath = path('status', 'resourceVersion');
  const conditionsPath = path('status', 'conditions');
  const errors: FieldErrorList = [];
  if (!/^\d*$/.test(resourceVersion))
    errors.push(invalid(versionPath, resourceVersion, `failed to parse resource version "${resourceVersion}"`));
  validateConditions(errors, conditions, conditionsPath);
  if (old.status?.resourceVersion) immutable(errors, versionPath, resourceVersion, old.status.resourceVersion);

  const running = hasCondition(now, 'Running');
  const succeeded = hasCondition(now, 'Succeeded');
  const failed = hasCondition(now, 'Failed');
  const reject = (message: string) => errors.push(invalid(conditionsPath, conditions, message));
  if (succeeded && failed) reject('Both success and failed conditions cannot be true at the same time');
  if (succeeded && running) reject('Running condition cannot be true when success condition is true');
  if (failed && running) reject('Running condition cannot be true when failed condition is true');
  if (hasCondition(old, 'Succeeded') && !succeeded) reject('Success condition cannot be set to false once it is true');
  if (hasCondition(old, 'Failed') && !failed) reject('Failed condition cannot be set to false once it is true');
  return errors;
}
