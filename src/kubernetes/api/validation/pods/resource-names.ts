// Names of resources and what they imply (pkg/apis/core/helper, pkg/apis/core/validation:
// ValidateContainerResourceName, validatePodResourceName).

import { type FieldErrorList, type FieldPath, invalid, notSupported } from '../../field-error.ts';
import { isQualifiedName } from '../../names.ts';
import { type Quantity, tryParseQuantity } from '../../quantity.ts';
import { countedResources, isExtendedResource, isNativeResource } from '../cluster/resource-names.ts';

const nanosPerUnit = 1_000_000_000n;
const containerResources = ['cpu', 'memory', 'ephemeral-storage'];
/** The other standard resource names, which quotas use. */
const quotaResources = [
  'requests.cpu',
  'requests.memory',
  'requests.ephemeral-storage',
  'limits.cpu',
  'limits.memory',
  'limits.ephemeral-storage',
  'storage',
  'requests.storage',
  ...countedResources,
];

export const isHugePages = (name: string): boolean => name.startsWith('hugepages-');
/** Whether a container may request less than its limit. */
export const isOvercommitAllowed = (name: string): boolean => isNativeResource(name) && !isHugePages(name);

/** Whether the quantity is a multiple of the page size in the resource name. */
export function isWholePages(name: string, quantity: Quantity): boolean {
  const page = tryParseQuantity(name.slice('hugepages-'.length));
  if (!page || page.nanos <= 0n || page.nanos % nanosPerUnit !== 0n) return false;
  const whole = (quantity.nanos + nanosPerUnit - 1n) / nanosPerUnit;
  return whole % (page.nanos / nanosPerUnit) === 0n;
}

/** Whether the name is well-formed and, without a prefix, one that Kubernetes knows. */
export function checkStandard(errors: FieldErrorList, at: FieldPath, name: string): boolean {
  const messages = isQualifiedName(name);
  for (const message of messages) errors.push(invalid(at, name, message));
  if (messages.length > 0) return false;
  if (name.includes('/') || containerResources.includes(name) || quotaResources.includes(name)) return true;
  if (isHugePages(name) || name.startsWith('requests.hugepages-')) return true;
  errors.push(invalid(at, name, 'must be a standard resource type or fully qualified'));
  return false;
}

export function checkContainerResource(errors: FieldErrorList, at: FieldPath, name: string): void {
  if (containerResources.includes(name)) return;
  checkStandard(errors, at, name);
  if (!name.includes('/')) {
    if (!isHugePages(name)) errors.push(invalid(at, name, 'must be a standard resource for containers'));
  } else if (!isNativeResource(name) && !isExtendedResource(name))
    errors.push(invalid(at, name, "doesn't follow extended resource name standard"));
}

export function checkPodResource(errors: FieldErrorList, at: FieldPath, name: string): void {
  if (name === 'cpu' || name === 'memory') return;
  if (checkStandard(errors, at, name) && !isHugePages(name))
    errors.push(notSupported(at, name, ['cpu', 'hugepages-', 'memory']));
}
