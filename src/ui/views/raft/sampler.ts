// Reads all etcd members into a frame, and fetches the summaries of entries that are not cached yet.

import type { Cluster, RaftRequest, RaftStatus } from '../../../cluster/cluster.ts';
import { countDown, searchDepth } from './columns.ts';
import { type Frame, type Member, memberOf, termAt } from './frame.ts';
import type { RaftHistory } from './history.ts';

/** Per member and sample, which bounds the cost under heavy load. */
const maxSummaries = 40;

export class Sampler {
  /** The indexes that are on screen. */
  shown: number[] = [];
  #serial = 0;
  readonly #cluster: Cluster;
  readonly #isCut: (a: string, b: string) => boolean;
  readonly #hold: () => RaftRequest;

  constructor(cluster: Cluster, isCut: (a: string, b: string) => boolean, hold: () => RaftRequest) {
    this.#cluster = cluster;
    this.#isCut = isCut;
    this.#hold = hold;
  }

  get names(): string[] {
    return this.#cluster.processes().flatMap(({ name, role }) => (role === 'etcd' ? [name] : []));
  }

  /** Resolves with undefined if the member is not running, or stops before it responds. */
  async request(member: string, request: RaftRequest = {}): Promise<RaftStatus | undefined> {
    let unsubscribe = () => {};
    const stopped = new Promise<undefined>((resolve) => {
      unsubscribe = this.#cluster.onProcesses((processes) => {
        if (!processes.some(({ name, state }) => name === member && state === 'running')) resolve(undefined);
      });
    });
    const response = this.#cluster.debugRaft?.(member, { ...this.#hold(), ...request });
    return Promise.race([stopped, response]).finally(unsubscribe);
  }

  async sample(previous: Frame): Promise<Frame> {
    const { names } = this;
    const { clock, faults } = this.#cluster;
    const frame: Frame = { time: clock.now(), members: [], messages: [], caption: previous.caption };
    const statuses = await Promise.all(names.map((name) => this.request(name)));
    frame.members = names.map((name, i): Member => {
      const cutFrom = names.filter((other) => other !== name && this.#isCut(name, other));
      if (!statuses[i])
        return { ...memberOf(previous, name), state: 'stopped', timer: undefined, saving: false, votes: [], cutFrom };
      const { held, summaries: _, ...status } = statuses[i];
      for (const message of held) {
        const known = previous.messages.find(({ from, id }) => from === name && id === message.id);
        frame.messages.push(known ?? { ...message, serial: ++this.#serial });
      }
      return { ...status, name, cutFrom, state: faults.troubles?.get(name)?.frozen ? 'frozen' : 'running' };
    });
    frame.messages.sort((a, b) => a.serial - b.serial);
    return frame;
  }

  /** Returns whether there are new summaries. */
  async summarize({ members }: Frame, history: RaftHistory): Promise<boolean> {
    let found = false;
    for (const member of members) {
      const isMissing = (index: number) => {
        const term = termAt(member, index);
        return term !== undefined && !history.summaryOf(index, term);
      };
      const missing = [...this.shown, ...countDown(member.lastIndex, searchDepth)].filter(isMissing);
      if (missing.length === 0) continue;
      const status = await this.request(member.name, { summarize: missing.slice(0, maxSummaries) });
      history.addSummaries(status?.summaries ?? []);
      found ||= status !== undefined;
    }
    return found;
  }
}
