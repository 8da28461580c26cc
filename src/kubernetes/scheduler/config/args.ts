// Validates plugin arguments. Upstream: apis/config/validation/validation_pluginargs.go.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import {
  duplicate,
  type FieldErrorList,
  type FieldPath,
  forbidden,
  invalid,
  notSupported,
  required,
} from '../../api/field-error.ts';
import { isQualifiedName } from '../../api/names.ts';
import { checkNodeSelector, checkNodeSelectorTerm } from '../../api/validation/node-selector.ts';
import type { PreemptionArgs } from '../plugins/defaultpreemption/index.ts';
import type { NodeAffinityArgs } from '../plugins/nodeaffinity/index.ts';
import type { FitArgs, ResourceSpec, ShapePoint } from '../plugins/noderesources/fit.ts';
import type { PodTopologySpreadArgs } from '../plugins/podtopologyspread/constraints.ts';
import type { VolumeBindingArgs } from '../plugins/volumebinding/index.ts';
import type { PluginArgs } from './configuration.ts';

type Check<T> = (errors: FieldErrorList, at: FieldPath, args: T) => void;

const minBindingTimeoutMs = 1000;
const maxWeight = 100;
const maxPercent = 100;
const maxShapeScore = 10;

const checks: { [Name in keyof PluginArgs]-?: Check<NonNullable<PluginArgs[Name]>> } = {
  DefaultPreemption: checkPreemption,
  DynamicResources(errors, at, { filterTimeout, bindingTimeout }) {
    if ((parseDuration(filterTimeout ?? '') ?? 0) < 0)
      errors.push(invalid(at.child('filterTimeout'), filterTimeout, 'must be zero or positive'));
    if (bindingTimeout !== undefined && (parseDuration(bindingTimeout) ?? 0) < minBindingTimeoutMs)
      errors.push(invalid(at.child('bindingTimeout'), bindingTimeout, 'must be at least 1 second'));
  },
  InterPodAffinity: (errors, at, { hardPodAffinityWeight = 1 }) =>
    checkRange(errors, at.child('hardPodAffinityWeight'), hardPodAffinityWeight, maxWeight),
  NodeAffinity: checkAffinity,
  NodeResourcesBalancedAllocation(errors, at, { resources = [] }) {
    for (const [i, { name = '', weight }] of resources.entries()) {
      const where = at.child('resources').index(i);
      if (resources.findIndex((each) => each.name === name) < i) errors.push(duplicate(where.child('name'), name));
      if (weight && weight !== 1) errors.push(invalid(where.child('weight'), weight, 'must be 1'));
    }
  },
  NodeResourcesFit: checkFit,
  PodTopologySpread: checkSpread,
  VolumeBinding: checkVolumeBinding,
};

export function validateArgs<Name extends keyof PluginArgs>(
  errors: FieldErrorList,
  at: FieldPath,
  name: Name,
  args: object,
): void {
  (checks[name] as Check<object>)(errors, at, args);
}

function checkRange(errors: FieldErrorList, at: FieldPath, value: number, max: number): void {
  if (value < 0 || value > max) errors.push(invalid(at, value, `not in valid range [0, ${max}]`));
}

function checkPreemption(errors: FieldErrorList, at: FieldPath, args: PreemptionArgs): void {
  const { minCandidateNodesPercentage: share = 10, minCandidateNodesAbsolute: count = 100 } = args;
  const shareAt = at.child('minCandidateNodesPercentage');
  const countAt = at.child('minCandidateNodesAbsolute');
  checkRange(errors, shareAt, share, maxPercent);
  if (count < 0) errors.push(invalid(countAt, count, 'not in valid range [0, inf)'));
  if (share !== 0 || count !== 0) return;
  errors.push(invalid(shareAt, share, 'cannot be zero at the same time as minCandidateNodesAbsolute'));
  errors.push(invalid(countAt, count, 'cannot be zero at the same time as minCandidateNodesPercentage'));
}

function checkAffinity(errors: FieldErrorList, at: FieldPath, { addedAffinity }: NodeAffinityArgs): void {
  const {
    requiredDuringSchedulingIgnoredDuringExecution: hard,
    preferredDuringSchedulingIgnoredDuringExecution: soft,
  } = addedAffinity ?? {};
  const where = at.child('addedAffinity');
  if (hard) checkNodeSelector(errors, where.child('requiredDuringSchedulingIgnoredDuringExecution'), hard);
  for (const [i, { preference }] of (soft ?? []).entries())
    checkNodeSelectorTerm(
      errors,
      where.child('preferredDuringSchedulingIgnoredDuringExecution').index(i),
      preference ?? {},
    );
}

function checkNames(errors: FieldErrorList, at: FieldPath, names: readonly string[] = []): void {
  for (const [i, name] of names.entries())
    for (const problem of isQualifiedName(name)) errors.push(invalid(at.index(i), name, problem));
}

function checkFit(errors: FieldErrorList, at: FieldPath, args: FitArgs): void {
  checkNames(errors, at.child('ignoredResources'), args.ignoredResources);
  for (const [i, name] of (args.ignoredResourceGroups ?? []).entries())
    if (name.includes('/'))
      errors.push(invalid(at.child('ignoredResourceGroups').index(i), name, "resource group name can't contain '/'"));
  checkNames(errors, at.child('ignoredResourceGroups'), args.ignoredResourceGroups);
  if (!args.scoringStrategy) return;
  const where = at.child('scoringStrategy');
  const { type = '', resources = [], requestedToCapacityRatio: ratio } = args.scoringStrategy;
  const types = ['LeastAllocated', 'MostAllocated', 'RequestedToCapacityRatio'];
  if (!types.includes(type)) errors.push(notSupported(where.child('type'), type, types));
  checkWeights(errors, where.child('resources'), resources);
  const ratioAt = where.child('requestedToCapacityRatio');
  if (type !== 'RequestedToCapacityRatio') {
    if (ratio) errors.push(forbidden(ratioAt, 'must be nil when type is not RequestedToCapacityRatio'));
  } else if (ratio) checkShape(errors, ratioAt.child('shape'), ratio.shape);
  else errors.push(required(ratioAt, 'must be specified when type is RequestedToCapacityRatio'));
}

function checkWeights(errors: FieldErrorList, at: FieldPath, resources: readonly ResourceSpec[]): void {
  for (const [i, { name = '', weight = 0 }] of resources.entries())
    if (weight < 0 || weight > maxWeight)
      errors.push(
        invalid(at.index(i).child('weight'), weight, `resource weight of ${name} not in valid range (0, 100]`),
      );
}

function checkShape(errors: FieldErrorList, at: FieldPath, shape: readonly ShapePoint[] = []): void {
  if (shape.length === 0) errors.push(required(at, 'at least one point must be specified'));
  const firstUnsorted = shape.findIndex(
    ({ utilization = 0 }, i) => i > 0 && (shape[i - 1]?.utilization ?? 0) >= utilization,
  );
  if (firstUnsorted > 0)
    errors.push(
      invalid(
        at.index(firstUnsorted).child('utilization'),
        shape[firstUnsorted]?.utilization ?? 0,
        'values must be sorted in increasing order',
      ),
    );
  for (const [i, { utilization = 0, score = 0 }] of shape.entries()) {
    checkRange(errors, at.index(i).child('utilization'), utilization, maxPercent);
    checkRange(errors, at.index(i).child('score'), score, maxShapeScore);
  }
}

function checkSpread(errors: FieldErrorList, at: FieldPath, args: PodTopologySpreadArgs): void {
  const { defaultConstraints = [], defaultingType = 'System' } = args;
  const typeAt = at.child('defaultingType');
  if (!['System', 'List'].includes(defaultingType))
    errors.push(notSupported(typeAt, defaultingType, ['List', 'System']));
  else if (defaultingType === 'System' && defaultConstraints.length > 0)
    errors.push(invalid(typeAt, defaultingType, 'when .defaultConstraints are not empty'));
  for (const [i, each] of defaultConstraints.entries()) {
    const { maxSkew = 0, topologyKey = '', whenUnsatisfiable = '', labelSelector } = each;
    const where = at.child('defaultConstraints').index(i);
    if (maxSkew <= 0) errors.push(invalid(where.child('maxSkew'), maxSkew, 'not in valid range (0, inf)'));
    if (topologyKey === '') errors.push(required(where.child('topologyKey'), 'can not be empty'));
    else
      for (const problem of isQualifiedName(topologyKey))
        errors.push(invalid(where.child('topologyKey'), topologyKey, problem));
    const actions = ['DoNotSchedule', 'ScheduleAnyway'];
    if (whenUnsatisfiable === '') errors.push(required(where.child('whenUnsatisfiable'), 'can not be empty'));
    else if (!actions.includes(whenUnsatisfiable))
      errors.push(notSupported(where.child('whenUnsatisfiable'), whenUnsatisfiable, actions));
    if (labelSelector)
      errors.push(
        forbidden(where.child('labelSelector'), 'constraint must not define a selector, as they deduced for each pod'),
      );
    const before = defaultConstraints.slice(0, i);
    if (before.some((other) => other.topologyKey === topologyKey && other.whenUnsatisfiable === whenUnsatisfiable))
      errors.push(duplicate(where, `{${topologyKey}, ${whenUnsatisfiable}}`));
  }
}

function checkVolumeBinding(errors: FieldErrorList, at: FieldPath, args: VolumeBindingArgs): void {
  const { bindTimeoutSeconds = 600, shape } = args;
  if (bindTimeoutSeconds < 0)
    errors.push(
      invalid(
        at.child('bindTimeoutSeconds'),
        bindTimeoutSeconds,
        'invalid BindTimeoutSeconds, should not be a negative value',
      ),
    );
  if (shape)
    errors.push(
      invalid(
        at.child('shape'),
        shape,
        'unexpected field `shape`, remove it or turn on the feature gate StorageCapacityScoring',
      ),
    );
}
