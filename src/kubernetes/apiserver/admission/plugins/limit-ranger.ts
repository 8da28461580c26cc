// LimitRanger applies LimitRange defaults and bounds to containers, pods and PVCs (plugin/pkg/admission/limitranger).

import { joinErrors } from '../../../../base/lib/errors.ts';
import type {
  Container,
  LimitRange,
  LimitRangeItem,
  PersistentVolumeClaim,
  Pod,
  ResourceRequirements,
} from '../../../api/generated/types.ts';
import { compareQuantity, formatQuantity, parseQuantity, quantityMilliValue } from '../../../api/quantity.ts';
import { podAmounts } from '../../../api/quota/pod-resources.ts';
import { newForbidden } from '../../../api/status.ts';
import type { Catalog } from '../../registry/catalog.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../admission.ts';

type Quantities = Record<string, string>;

export function limitRanger(catalog: Catalog): AdmissionPlugin {
  const items = async ({ namespace, context }: AdmissionAttributes): Promise<LimitRangeItem[]> => {
    const registry = catalog.registry('', 'limitranges');
    return (await registry.lookUpAll(namespace, context)).flatMap(
      ({ object }) => (object as unknown as LimitRange).spec.limits ?? [],
    );
  };
  // A pod's resources are set at creation and change only through the resize subresource.
  const appliesTo = ({ operation, resource: { group, resource }, subresource }: AdmissionAttributes) => {
    if (group !== '') return false;
    if (resource === 'pods')
      return (operation === 'CREATE' && subresource === '') || (operation === 'UPDATE' && subresource === 'resize');
    return resource === 'persistentvolumeclaims' && subresource === '' && ['CREATE', 'UPDATE'].includes(operation);
  };
  return {
    name: 'LimitRanger',
    resources: ['pods', 'persistentvolumeclaims'],
    async mutate(attributes) {
      const { object, resource } = attributes;
      if (!appliesTo(attributes) || !object || resource.resource !== 'pods') return undefined;
      const pod = object as unknown as Pod;
      const notes: string[] = [];
      for (const item of await items(attributes)) {
        if (item.type !== 'Container') continue;
        for (const container of pod.spec?.containers ?? []) notes.push(...applyDefaults(container, item, 'container'));
        for (const container of pod.spec?.initContainers ?? [])
          notes.push(...applyDefaults(container, item, 'init container'));
      }
      if (notes.length > 0)
        pod.metadata.annotations = {
          ...pod.metadata.annotations,
          'kubernetes.io/limit-ranger': `LimitRanger plugin set: ${notes.join('; ')}`,
        };
      return object;
    },
    async validate(attributes) {
      const { object, resource } = attributes;
      if (!appliesTo(attributes) || !object) return;
      const errors: string[] = [];
      for (const item of await items(attributes)) {
        if (resource.resource === 'persistentvolumeclaims') {
          if (item.type !== 'PersistentVolumeClaim') continue;
          const requests = ((object as unknown as PersistentVolumeClaim).spec?.resources?.requests ?? {}) as Quantities;
          errors.push(...claimBounds(item, requests));
          continue;
        }
        const pod = object as unknown as Pod;
        if (item.type === 'Container')
          for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers])
            errors.push(...bounds(item, container.resources ?? {}));
        if (item.type === 'Pod') errors.push(...bounds(item, podTotals(pod)));
      }
      if (errors.length > 0) throw newForbidden(resource.groupResource, object.metadata.name, joinErrors(errors));
    },
  };
}

/** Applies default requests and limits. Returns descriptions of them for the pod's annotation. */
function applyDefaults(
  container: Container,
  { default: limits, defaultRequest }: LimitRangeItem,
  what: string,
): string[] {
  const own: ResourceRequirements = { ...container.resources };
  const notes: string[] = [];
  // API defaulting has already copied the container's own limits to its missing requests.
  const merge = (field: 'requests' | 'limits', wanted: Quantities | undefined, word: string) => {
    const added = Object.keys(wanted ?? {}).filter((name) => own[field]?.[name] === undefined);
    if (added.length === 0) return;
    own[field] = { ...wanted, ...own[field] };
    notes.push(`${added.sort().join(', ')} ${word} for ${what} ${container.name}`);
  };
  merge('requests', defaultRequest, 'request');
  merge('limits', limits, 'limit');
  if (own.requests || own.limits) container.resources = own;
  return notes;
}

const canonical = (quantity: string): string => formatQuantity(parseQuantity(quantity));

/** Reports at most one violation per resource, checking the request first. */
function minimum(item: LimitRangeItem, requests: Quantities, limits: Quantities): string[] {
  return Object.entries(item.min ?? {}).flatMap(([name, min]) => {
    const start = `minimum ${name} usage per ${item.type} is ${canonical(min)}`;
    const request = requests[name];
    const limit = limits[name];
    if (request === undefined) return [`${start}.  No request is specified`];
    if (compareQuantity(request, min) < 0) return [`${start}, but request is ${canonical(request)}`];
    return limit !== undefined && compareQuantity(limit, min) < 0 ? [`${start}, but limit is ${canonical(limit)}`] : [];
  });
}

/** Reports at most one violation per resource, checking the limit first. */
function maximum(item: LimitRangeItem, requests: Quantities, limits: Quantities): string[] {
  return Object.entries(item.max ?? {}).flatMap(([name, max]) => {
    const start = `maximum ${name} usage per ${item.type} is ${canonical(max)}`;
    const request = requests[name];
    const limit = limits[name];
    if (limit === undefined) return [`${start}.  No limit is specified`];
    if (compareQuantity(limit, max) > 0) return [`${start}, but limit is ${canonical(limit)}`];
    return request !== undefined && compareQuantity(request, max) > 0
      ? [`${start}, but request is ${canonical(request)}`]
      : [];
  });
}

/** For a PVC, only requests are checked. */
function claimBounds(item: LimitRangeItem, requests: Quantities): string[] {
  const aboveMaximum = Object.entries(item.max ?? {}).flatMap(([name, max]) => {
    const start = `maximum ${name} usage per ${item.type} is ${canonical(max)}`;
    const request = requests[name];
    if (request === undefined) return [`${start}.  No request is specified`];
    return compareQuantity(request, max) > 0 ? [`${start}, but request is ${canonical(request)}`] : [];
  });
  return [...minimum(item, requests, {}), ...aboveMaximum];
}

function bounds(item: LimitRangeItem, { requests = {}, limits = {} }: ResourceRequirements): string[] {
  const out = [...minimum(item, requests, limits), ...maximum(item, requests, limits)];
  const what = item.type;
  for (const [name, ratio] of Object.entries(item.maxLimitRequestRatio ?? {})) {
    const request = requests[name];
    const limit = limits[name];
    const start = `${name} max limit to request ratio per ${what} is ${canonical(ratio)}`;
    if (request === undefined || quantityMilliValue(request) === 0) {
      out.push(`${start}, but no request is specified or request is 0`);
      continue;
    }
    if (limit === undefined || quantityMilliValue(limit) === 0) {
      out.push(`${start}, but no limit is specified or limit is 0`);
      continue;
    }
    const actual = quantityMilliValue(limit) / quantityMilliValue(request);
    if (actual > quantityMilliValue(ratio) / 1000) out.push(`${start}, but provided ratio is ${actual.toFixed(6)}`);
  }
  return out;
}

/** The sum of containers and sidecars, or an init container's needs if greater. Pod overhead is excluded. */
function podTotals({ metadata, spec: { overhead: _, ...spec } }: Pod): ResourceRequirements {
  const list = (field: 'requests' | 'limits'): Quantities =>
    Object.fromEntries(
      [...podAmounts({ metadata, spec } as Pod, field)].map(([name, quantity]) => [name, formatQuantity(quantity)]),
    );
  return { requests: list('requests'), limits: list('limits') };
}
