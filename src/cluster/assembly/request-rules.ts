// The rules for faults in clients' requests. The cluster keeps them, so that they apply to every API server, survive its
// restart, and count their `times` once.

import type { ProcessIntent } from '../../base/env/intent.ts';
import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { ActiveRule, RequestRule } from '../../kubernetes/apiserver/faults/rule-policy.ts';
import type { ProcessTable } from './process-table.ts';
import { readRequestRules } from './read-request-rules.ts';

type Processes = Pick<ProcessTable<unknown>, 'processes' | 'onProcesses' | 'run'>;

interface Entry {
  id: number;
  user: string;
  /** `times` is what is left of it. */
  rule: RequestRule;
}

export class RequestRules {
  readonly #table: Processes;
  readonly #record: (user: string, ...intents: ProcessIntent[]) => void;
  #entries: Entry[] = [];
  #nextId = 1;

  constructor(table: Processes, record: (user: string, ...intents: ProcessIntent[]) => void) {
    this.#table = table;
    this.#record = record;
  }

  get all(): readonly Pick<Entry, 'user' | 'rule'>[] {
    return this.#entries.map(({ user, rule }) => ({ user, rule }));
  }

  /** Replaces a user's rules. Resolves when every running API server has them. */
  async set(user: string, given: readonly RequestRule[]): Promise<void> {
    this.#checkUser(user);
    const rules = readRequestRules(given);
    const hasChanged = !deepEqual(rules, this.#rulesOf(user));
    if (hasChanged) {
      const others = this.#entries.filter((entry) => entry.user !== user);
      this.#entries = [...others, ...rules.map((rule) => ({ id: this.#nextId++, user, rule }))];
      this.#recordRules(user);
    }
    const servers = this.#table.processes().filter(({ role }) => role === 'kube-apiserver');
    await Promise.all(servers.map(({ name }) => this.sendTo(name)));
  }

  /** Resolves when an API server has the current rules, or has ended. */
  async sendTo(server: string): Promise<void> {
    const run = this.#table.run(server);
    if (!run) return;
    const rules = this.#entries.map(({ id, user, rule }): ActiveRule => ({ ...rule, id, user }));
    let unsubscribe = () => {};
    // A worker that is terminated never responds.
    const ended = new Promise<void>((resolve) => {
      unsubscribe = this.#table.onProcesses(() => this.#table.run(server) !== run && resolve());
    });
    await Promise.race([run.setRequestRules(rules, async (id) => this.#claim(id)), ended]).finally(unsubscribe);
  }

  /** An API server keeps a rule that is used up until the next change, but can no longer claim it. */
  #claim(id: number): boolean {
    const entry = this.#entries.find((each) => each.id === id);
    if (!entry) return false;
    const times = (entry.rule.times ?? 1) - 1;
    entry.rule = { ...entry.rule, times };
    if (times === 0) {
      this.#entries = this.#entries.filter((each) => each !== entry);
      this.#recordRules(entry.user);
    }
    return true;
  }

  #rulesOf(user: string): RequestRule[] {
    return this.#entries.flatMap((entry) => (entry.user === user ? [entry.rule] : []));
  }

  #recordRules(user: string): void {
    const intents = this.#rulesOf(user).map((rule): ProcessIntent => ({ type: 'requestFault', ...rule }));
    this.#record(user, ...(intents.length > 0 ? intents : [{ type: 'healed' as const }]));
  }

  /** Any name may authenticate with a certificate or a token, so only the likely mistakes can be refused. */
  #checkUser(user: string): void {
    if (typeof user !== 'string' || user === '')
      throw new Error('the user must be a name, such as system:kube-scheduler');
    const process = this.#table.processes().find(({ name, role }) => name === user || role === user);
    if (process?.role === 'node' && process.name === user)
      throw new Error(`${user} is a process, not a user: its kubelet is system:node:${user}`);
    if (process?.role === 'kube-scheduler' || process?.role === 'kube-controller-manager')
      throw new Error(`${user} is a process, not a user: its requests are those of system:${process.role}`);
    if (process?.name === user) throw new Error(`${user} is a process, not a user`);
  }
}
