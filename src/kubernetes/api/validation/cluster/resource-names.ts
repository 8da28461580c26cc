// Integer resources and quantity validation (pkg/apis/core/helper, pkg/apis/core/validation:
// ValidateResourceQuantityValue).

import { type FieldErrorList, type FieldPath, invalid } from '../../field-error.ts';
import { isQualifiedName } from '../../names.ts';
import { parseQuantity } from '../../quantity.ts';
import { nonNegativeMessage } from '../common.ts';

export const countedResources: readonly string[] = [
  'pods',
  'resourcequotas',
  'services',
  'replicationcontrollers',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'services.nodeports',
  'services.loadbalancers',
];

const nanosPerUnit = 1_000_000_000n;

/** Whether the name has no domain prefix, or a kubernetes.io one. */
export const isNativeResource = (name: string): boolean => !name.includes('/') || name.includes('kubernetes.io/');

/** A third-party resource, such as "example.com/gpu". */
export const isExtendedResource = (name: string): boolean =>
  !isNativeResource(name) && !name.startsWith('requests.') && isQualifiedName(`requests.${name}`).length === 0;

export function checkQuantityOf(errors: FieldErrorList, at: FieldPath, resource: string, quantity: string): void {
  const { nanos } = parseQuantity(quantity);
  if (nanos < 0n) errors.push(invalid(at, quantity, nonNegativeMessage));
  if (nanos % nanosPerUnit !== 0n && (countedResources.includes(resource) || isExtendedResource(resource)))
    errors.push(invalid(at, quantity, 'must be an integer'));
}
