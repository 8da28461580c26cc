// Selects the bindings and params with which a validating or mutating admission policy is simulated.

import type {
  MutatingAdmissionPolicy,
  ParamKind,
  ParamRef,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { at, clone, groupVersion, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { NotModelledReason } from '../scenario.ts';
import { creationRequests, matchingRules, matchingSelectors, type Request } from '../simulation/admission-requests.ts';
import type { AdmissionInput, Plan } from './admission.ts';
import { identityVariableOf } from './admission-identity.ts';
import { namespaceObject } from './dependencies.ts';
import { isBuiltIn, ofKind } from './workloads.ts';

export const policyKinds = ['ValidatingAdmissionPolicy', 'MutatingAdmissionPolicy'];
export const bindingKinds = policyKinds.map((kind) => `${kind}Binding`);

type PolicySpec = ValidatingAdmissionPolicy['spec'] & Pick<NonNullable<MutatingAdmissionPolicy['spec']>, 'mutations'>;
type BindingSpec = ValidatingAdmissionPolicyBinding['spec'];

const policySpecOf = ({ spec = {} }: KubeObject) => spec as PolicySpec;
const bindingSpecOf = ({ spec = {} }: KubeObject) => spec as unknown as BindingSpec;

/** The expressions that decide what a policy does. Those of messages and audit annotations do not. */
export function expressionsOf(policy: KubeObject): string[] {
  const { matchConditions = [], variables = [], validations = [], mutations = [] } = policySpecOf(policy);
  const patches = mutations.map(({ applyConfiguration, jsonPatch }) => applyConfiguration ?? jsonPatch);
  return [...matchConditions, ...variables, ...validations, ...patches].flatMap((each) => each?.expression ?? []);
}

export const definitionOf = ({ apiVersion = '', kind }: ParamKind, objects: readonly KubeObject[]) =>
  ofKind(objects, 'CustomResourceDefinition').find(
    (each) =>
      at(each, 'spec', 'group') === groupVersion(apiVersion).group && at(each, 'spec', 'names', 'kind') === kind,
  );

/** Without a namespace, `ref` means that of each request. */
function findParams(paramKind: ParamKind, ref: ParamRef, requests: readonly Request[], objects: readonly KubeObject[]) {
  const namespaces = ref.namespace ? [ref.namespace] : requests.map(({ namespace }) => namespace);
  const { group } = groupVersion(paramKind.apiVersion ?? '');
  return objects.filter(
    ({ apiVersion, kind, metadata: { name, namespace, labels } }) =>
      kind === paramKind.kind &&
      groupVersion(apiVersion).group === group &&
      (!namespace || namespaces.includes(namespace)) &&
      (ref.name ? name === ref.name : matches(ref.selector, labels)),
  );
}

/** No conversion webhook runs in a simulation. */
function withoutConversion(definition: KubeObject): KubeObject {
  const copy = clone(definition);
  delete copy.spec?.['conversion'];
  return copy;
}

function planParams(paramKind: ParamKind, ref: ParamRef, requests: readonly Request[], input: AdmissionInput): Plan {
  const { apiVersion = '', kind = '' } = paramKind;
  const isCustom = !isBuiltIn({ apiVersion, kind });
  // A Secret's values must not be stored with a run, and other built-in objects are not copied as they are.
  if (!isCustom && kind !== 'ConfigMap') return { obstacle: { type: 'policyParams', kind } };
  const definition = definitionOf(paramKind, input.objects);
  const params = findParams(paramKind, ref, requests, input.objects);
  // Files often leave an object to be created in another way. Of a cluster, only the ConfigMaps are all known.
  const mayBeElsewhere = input.source === 'files' ? ref.parameterNotFoundAction === 'Deny' : isCustom;
  if ((isCustom && !definition) || (params.length === 0 && mayBeElsewhere)) {
    return { obstacle: { type: 'policyParams', kind, isMissing: true } };
  }
  const given = ofKind(input.objects, 'Namespace');
  const namespaces = params
    .flatMap(({ metadata }) => metadata.namespace ?? [])
    .map((name) => given.find(({ metadata }) => metadata.name === name) ?? namespaceObject(name));
  return { objects: [...namespaces, ...(definition ? [withoutConversion(definition)] : []), ...params] };
}

function identityObstacle(policy: KubeObject, { source }: AdmissionInput): NotModelledReason | undefined {
  const variable = expressionsOf(policy)
    .map((expression) => identityVariableOf(expression, source))
    .find(Boolean);
  return variable && { type: 'policyIdentity', variable };
}

/** An experiment edits an autoscaler in place of load, which no policy could refuse. */
function exceptAutoscalers(original: KubeObject): KubeObject {
  const policy = clone(original);
  const { matchConstraints = {} } = policySpecOf(policy);
  const rule = { apiGroups: ['autoscaling'], apiVersions: ['*'], operations: ['*'], resources: ['*'] };
  matchConstraints.excludeResourceRules = [...(matchConstraints.excludeResourceRules ?? []), rule];
  return policy;
}

export function planPolicy(policy: KubeObject, runtime: readonly Request[], input: AdmissionInput): Plan {
  const { matchConstraints = {}, paramKind, failurePolicy } = policySpecOf(policy);
  const created = creationRequests([...input.workloads, ...input.services]);
  const requests = matchingRules([...runtime, ...created], matchConstraints.resourceRules);
  if (requests.length === 0) return {};

  const objects: KubeObject[] = [];
  const selections = [{ selectors: matchConstraints, requests }];
  const candidates = matchingSelectors(requests, matchConstraints, input.objects);
  for (const binding of ofKind(input.objects, `${policy.kind}Binding`)) {
    const { policyName, matchResources = {}, paramRef, validationActions = ['Deny'] } = bindingSpecOf(binding);
    // A param that is missing denies requests, whatever the actions are.
    const needsParams = paramKind && paramRef?.parameterNotFoundAction === 'Deny' && failurePolicy !== 'Ignore';
    const isEnforced = validationActions.includes('Deny');
    if (policyName !== policy.metadata.name || !(isEnforced || needsParams)) continue;
    selections.push({ selectors: matchResources, requests });

    const { resourceRules = [] } = matchResources;
    const bound = resourceRules.length > 0 ? matchingRules(candidates, resourceRules) : candidates;
    const params = paramKind && paramRef ? planParams(paramKind, paramRef, requests, input) : {};
    const obstacle = params.obstacle ?? (isEnforced ? identityObstacle(policy, input) : undefined);
    if (!obstacle) objects.push(...(params.objects ?? []), binding);
    else if (matchingSelectors(bound, matchResources, input.objects).length > 0) return { obstacle };
  }
  return objects.length > 0 ? { objects: [exceptAutoscalers(policy), ...objects], selections } : { selections };
}
