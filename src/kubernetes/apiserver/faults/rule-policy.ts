// Selects faults by rules. The rules are plain data, so each API server can have a copy, wherever it runs.

import { qualifiedResource } from '../../api/status.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { RequestFault, RequestFaultPolicy } from './request-faults.ts';
import type { WatchFault } from './watch-faults.ts';

/** A fault, and the requests of a user that it affects. */
export type RequestRule = (RequestFault | { fault: 'stalledWatch' }) & {
  /** As in RBAC. */
  verbs?: readonly string[];
  /** As in RBAC: "pods" does not include "pods/status". It may have a group: "deployments.apps/scale". */
  resource?: string;
  /** It affects only this many requests. */
  times?: number;
};

export type ActiveRule = RequestRule & { id: number; user: string };

/** Uses up one of a rule's `times`, which all API servers share. False if none is left, or the rule was cleared. */
export type ClaimFault = (id: number) => Promise<boolean>;

function matches(rule: ActiveRule, user: string, info: RequestInfo): boolean {
  if (rule.user !== user || (rule.verbs && !rule.verbs.includes(info.verb))) return false;
  if (rule.resource === undefined) return true;
  const [resource, subresource = ''] = rule.resource.split('/');
  return subresource === info.subresource && (resource === info.resource || resource === qualifiedResource(info));
}

export class RulePolicy implements RequestFaultPolicy {
  readonly #claim: ClaimFault;
  #rules: readonly ActiveRule[] = [];
  /** The watches that are holding events, by their requests. */
  readonly #stalls = new Map<RequestInfo, { user: string; release(): void }>();

  constructor(claim: ClaimFault) {
    this.#claim = claim;
  }

  /** Replaces the rules, and releases the watches that they no longer stall. */
  set(rules: readonly ActiveRule[]): void {
    this.#rules = rules;
    for (const [info, { user }] of this.#stalls) if (!this.#isStalled(user, info)) this.#release(info);
  }

  request(user: string, info: RequestInfo): Promise<RequestFault | undefined> | undefined {
    const candidates = this.#rules
      .filter((rule) => rule.fault !== 'stalledWatch')
      .filter((rule) => matches(rule, user, info));
    return candidates.length > 0 ? this.#claimFirst(candidates) : undefined;
  }

  watch(user: string, info: RequestInfo): WatchFault | undefined {
    if (!this.#isStalled(user, info)) return undefined;
    // Further chunks queue behind the first.
    if (this.#stalls.has(info)) return undefined;
    const until = new Promise<void>((release) => this.#stalls.set(info, { user, release }));
    return { fault: 'stalledWatch', until, abandon: () => this.#release(info) };
  }

  #release(info: RequestInfo): void {
    this.#stalls.get(info)?.release();
    this.#stalls.delete(info);
  }

  async #claimFirst(rules: (RequestFault & ActiveRule)[]): Promise<RequestFault | undefined> {
    for (const rule of rules) if (rule.times === undefined || (await this.#claim(rule.id))) return rule;
    return undefined;
  }

  #isStalled(user: string, info: RequestInfo): boolean {
    return this.#rules.some((rule) => rule.fault === 'stalledWatch' && matches(rule, user, info));
  }
}
