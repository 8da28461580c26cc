// An API server's copy of the cluster's rules for request faults. It loads nothing until there is a rule.

import { loadModule } from '../../base/env/load-module.ts';
import type { RequestFaultPolicy } from '../../kubernetes/apiserver/faults/request-faults.ts';
import type { ActiveRule, ClaimFault, RulePolicy } from '../../kubernetes/apiserver/faults/rule-policy.ts';

/** Replaces the rules. */
export type SetRequestRules = (rules: readonly ActiveRule[], claim: ClaimFault) => Promise<void>;

export interface RequestFaults {
  requestFaults(): RequestFaultPolicy | undefined;
  setRequestRules: SetRequestRules;
}

export function createRequestFaults(): RequestFaults {
  let policy: RulePolicy | undefined;
  return {
    requestFaults: () => policy,
    async setRequestRules(rules, claim) {
      const module = await loadModule(() => import('../../kubernetes/apiserver/faults/rule-policy.ts'));
      policy ??= new module.RulePolicy(claim);
      policy.set(rules);
    },
  };
}
