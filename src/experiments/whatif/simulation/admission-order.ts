// When the set-up creates each admission policy and webhook configuration.

import type { Rule } from '../../../kubernetes/apiserver/admission/matching.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { at } from '../../../tools/kubectl/object.ts';
import { admissionKinds } from '../input/admission.ts';
import { bindingKinds } from '../input/admission-policies.ts';
import { webhookKinds } from '../input/admission-webhooks.ts';
import { hasKind, objectKey } from '../input/workloads.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { creationRequests, matchingRules } from './admission-requests.ts';
import { podSpecOf } from './objects.ts';

export interface AdmissionOrder {
  /** Before the Services, PVCs and workloads. */
  early: KubeObject[];
  /** Once their pods run. */
  late: KubeObject[];
  /** The workloads that have no pods in the learner's cluster, perhaps because of a late policy. */
  last: KubeObject[];
}

/**
 * A webhook is registered when its server runs, as an installer does. The policies of files apply to everything. A
 * cluster's objects and pods have been admitted, perhaps before a policy existed, but new copies of the pods still
 * need their mutations.
 */
export function admissionOrder({ source, objects, workloads }: Scenario): AdmissionOrder {
  function mutatesOnlyPods(policy: KubeObject): boolean {
    const copied = objects.filter((each) => each.kind !== 'Pod' && (podSpecOf(each) || hasKind(each, 'Service')));
    const rules = at(policy, 'spec', 'matchConstraints', 'resourceRules') as Rule[] | undefined;
    return policy.kind === 'MutatingAdmissionPolicy' && matchingRules(creationRequests(copied), rules).length === 0;
  }
  function isEarly(object: KubeObject): boolean {
    if (webhookKinds.includes(object.kind)) return false;
    // A binding does nothing without its policy.
    return source === 'files' || bindingKinds.includes(object.kind) || mutatesOnlyPods(object);
  }
  const all = objects.filter((object) => hasKind(object, ...admissionKinds));
  const late = all.filter((object) => !isEarly(object));
  const withoutPods = source === 'cluster' && late.length > 0 ? workloads.filter(({ placement }) => !placement) : [];
  const last = objects.filter((object) => withoutPods.some((workload) => keyOf(workload) === objectKey(object)));
  return { early: all.filter(isEarly), late, last };
}
