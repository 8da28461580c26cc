// An API server's copy of the cluster's rules for request faults. It loads nothing until there is a rule.

import type { RequestFaultPolicy } from '../../apiserver/faults/request-faults.ts';
import type { ActiveRule, ClaimFault, RulePolicy } from '../../apiserver/faults/rule-policy.ts';
import { loadModule } from '../../env/load-module.ts';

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
      const module = await loadModule(() => import('../../apiserver/faults/rule-policy.ts'));
      policy ??= new module.RulePolicy(claim);
      policy.set(rules);
    },
  };
}
