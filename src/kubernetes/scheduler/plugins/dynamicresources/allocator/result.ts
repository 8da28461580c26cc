// Builds a claim's status.allocation. Upstream: structured/internal Allocate and createNodeSelector.

import { type Random, randomUuid } from '../../../../../base/env/random.ts';
import type {
  AllocationResult,
  DeviceAllocationConfiguration,
  DeviceRequestAllocationResult,
  Node,
  NodeSelector,
  NodeSelectorRequirement,
  ResourceV1ResourceClaim,
} from '../../../../api/generated/types.ts';
import { formatQuantity } from '../../../../api/quantity.ts';
import type { Choice, Option } from './search.ts';

export function allocationOf(
  claim: ResourceV1ResourceClaim,
  choices: readonly Choice[],
  node: Node,
  random: Random,
): AllocationResult {
  const config = configOf(claim, [...new Set(choices.map(({ option }) => option))]);
  const nodeSelector = nodesWith(choices, node);
  return {
    devices: { results: choices.map((choice) => resultOf(choice, random)), ...(config.length > 0 && { config }) },
    ...(nodeSelector && { nodeSelector }),
  };
}

function resultOf({ option, candidate, amounts }: Choice, random: Random): DeviceRequestAllocationResult {
  const { device, slice } = candidate;
  const { request } = option;
  const { bindingConditions, bindingFailureConditions } = device;
  const shared = device.allowMultipleAllocations === true;
  const parts = [...amounts].map(([name, amount]) => [name, formatQuantity(amount)]);
  return {
    request: option.name,
    driver: slice.spec.driver,
    pool: slice.spec.pool.name,
    device: device.name,
    ...('adminAccess' in request && request.adminAccess && { adminAccess: true }),
    ...(request.tolerations && { tolerations: request.tolerations }),
    ...(bindingConditions && { bindingConditions }),
    ...(bindingFailureConditions && { bindingFailureConditions }),
    ...(shared && { shareID: randomUuid(random) }),
    ...(shared && parts.length > 0 && { consumedCapacity: Object.fromEntries(parts) }),
  };
}

/** Driver configuration for the allocated requests: each class's once, then the claim's. */
function configOf(claim: ResourceV1ResourceClaim, options: readonly Option[]): DeviceAllocationConfiguration[] {
  const { requests = [], config = [] } = claim.spec.devices ?? {};
  /** Omits `requests` if the configuration applies to all of them. */
  const scopedTo = (names: readonly string[]) => (names.length < requests.length ? { requests: [...names] } : {});
  const classes = new Map(options.map(({ deviceClass }) => [deviceClass.metadata.name, deviceClass]));
  const ofClasses = [...classes.values()].flatMap((deviceClass) => {
    const names = options.filter((option) => option.deviceClass === deviceClass).map(({ name }) => name);
    return (deviceClass.spec.config ?? []).map((each) => ({ ...each, source: 'FromClass', ...scopedTo(names) }));
  });
  const chosen = new Set(options.flatMap(({ name }) => [name, name.split('/')[0] ?? '']));
  const ofClaim = config
    .filter((each) => !each.requests?.length || each.requests.some((name) => chosen.has(name)))
    .map(({ requests: names = [], ...each }) => ({
      ...each,
      source: 'FromClaim',
      ...(names.length > 0 && scopedTo(names)),
    }));
  return [...ofClasses, ...ofClaim];
}

/** Selects the nodes that can access the devices. Undefined means all nodes. */
function nodesWith(choices: readonly Choice[], node: Node): NodeSelector | undefined {
  const fields: NodeSelectorRequirement[] = [];
  const labels: NodeSelectorRequirement[] = [];
  const add = (to: NodeSelectorRequirement[], from: readonly NodeSelectorRequirement[] = []) => {
    const known = new Set(to.map((each) => JSON.stringify(each)));
    to.push(...from.filter((each) => !known.has(JSON.stringify(each))));
  };
  for (const { candidate } of choices) {
    const { device, slice } = candidate;
    const { nodeName, nodeSelector } = slice.spec.perDeviceNodeSelection ? device : slice.spec;
    if (nodeName || device.bindsToNode) {
      const matchFields = [{ key: 'metadata.name', operator: 'In', values: [node.metadata.name] }];
      return { nodeSelectorTerms: [{ matchFields }] };
    }
    const [term] = nodeSelector?.nodeSelectorTerms ?? [];
    add(fields, term?.matchFields);
    add(labels, term?.matchExpressions);
  }
  if (fields.length + labels.length === 0) return undefined;
  const term = {
    ...(fields.length > 0 && { matchFields: fields }),
    ...(labels.length > 0 && { matchExpressions: labels }),
  };
  return { nodeSelectorTerms: [term] };
}
