// Decides which admission policies, webhooks and APIServices are simulated.
// Invariant: one that can match a request of an experiment is simulated, or blocks the verdict, or is a stated assumption.

import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Assumption, NotModelled, NotModelledReason, Scenario } from '../scenario.ts';
import {
  matchingRules,
  namespaceNameLabel,
  type Request,
  runtimeRequests,
  type Selectors,
} from '../simulation/admission-requests.ts';
import { bindingKinds, planPolicy, policyKinds } from './admission-policies.ts';
import { planWebhooks, webhookKinds } from './admission-webhooks.ts';
import { hasKind, nameOf, objectKey, ofKind } from './workloads.ts';

export const admissionKinds = [...policyKinds, ...bindingKinds, ...webhookKinds];
export const extensionKinds = [...admissionKinds, 'APIService'];

export interface AdmissionInput {
  source: Scenario['source'];
  /** The whole input. */
  objects: readonly KubeObject[];
  /** Those that are simulated. The pod templates of webhooks' servers are changed in place. */
  workloads: readonly KubeObject[];
  services: readonly KubeObject[];
}

/** What becomes of one policy, webhook configuration or APIService. With no field, it cannot affect the result. */
export interface Plan {
  /** What the simulation creates for it. */
  objects?: KubeObject[];
  obstacle?: NotModelledReason | undefined;
  assumptions?: Assumption[];
  /** The selectors that decide whether it applies, with the requests that its rules match. */
  selections?: { selectors: Selectors; requests: readonly Request[] }[];
}

export interface Admission {
  /** Policies, bindings, their params and webhook configurations. */
  objects: KubeObject[];
  notModelled: NotModelled[];
  assumptions: Assumption[];
}

/** It matters only if it takes over a group that experiments write to. */
function planApiService({ spec }: KubeObject, requests: readonly Request[]): Plan {
  const { service, group = '', version } = spec as { service?: object; group?: string; version: string };
  const rule = { operations: ['*'], apiGroups: [group], apiVersions: [version], resources: ['*'] };
  return service && matchingRules(requests, [rule]).length > 0 ? { obstacle: { type: 'apiExtension' } } : {};
}

function selectsByLabel({ namespaceSelector: { matchLabels = {}, matchExpressions = [] } = {} }: Selectors): boolean {
  const keys = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
  return keys.some((key) => key !== namespaceNameLabel);
}

/** For the application's namespaces whose labels matter, but are not in the input. */
function unlabelledNamespaces(plans: readonly Plan[], { objects, workloads }: AdmissionInput): Assumption[] {
  const selections = plans
    .flatMap(({ selections = [] }) => selections)
    .filter((each) => selectsByLabel(each.selectors));
  const selected = new Set(selections.flatMap(({ requests }) => requests.map(({ namespace }) => namespace)));
  const given = new Set(ofKind(objects, 'Namespace').map(({ metadata }) => metadata.name));
  const used = new Set(workloads.flatMap(({ metadata }) => metadata.namespace ?? []));
  const names = [...used.intersection(selected).difference(given)];
  return names.map((name) => ({ object: { kind: 'Namespace', name }, type: 'namespaceWithoutLabels' }));
}

export function planAdmission(input: AdmissionInput): Admission {
  const extensions = input.objects.filter((object) => hasKind(object, ...policyKinds, ...webhookKinds, 'APIService'));
  const requests = extensions.length > 0 ? runtimeRequests(input.workloads, input.services) : [];
  function planOf(object: KubeObject): Plan {
    if (object.kind === 'APIService') return planApiService(object, requests);
    return (policyKinds.includes(object.kind) ? planPolicy : planWebhooks)(object, requests, input);
  }

  const plans = extensions.map((object) => ({ object, ...planOf(object) }));
  const notModelled = plans.flatMap(({ object, objects, obstacle, assumptions }): NotModelled[] => {
    if (obstacle) return [{ object: nameOf(object), reason: obstacle, blocksVerdict: true }];
    if (objects || assumptions?.length || object.metadata.labels?.[addonLabel] !== undefined) return [];
    return [{ object: nameOf(object), reason: { type: 'affectsNoRequest' }, blocksVerdict: false }];
  });
  // Policies may share a param.
  const objects = new Map(plans.flatMap(({ objects = [] }) => objects).map((object) => [objectKey(object), object]));
  return {
    objects: [...objects.values()],
    notModelled,
    assumptions: [...plans.flatMap(({ assumptions = [] }) => assumptions), ...unlabelledNamespaces(plans, input)],
  };
}
