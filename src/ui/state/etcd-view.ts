// Parses an etcd member's status (Cluster.inspect) for the cluster view. Unreported fields are omitted.

import type { Json } from '../../base/env/env.ts';
import type { Cluster } from '../../cluster/cluster.ts';

export interface EtcdView {
  role?: 'leader' | 'follower' | 'candidate' | 'learner' | undefined;
  term?: number | undefined;
  leader?: string | undefined;
  commit?: number | undefined;
  applied?: number | undefined;
  last?: number | undefined;
  revision?: number | undefined;
  /** Earlier revisions have been compacted. */
  compactRevision?: number | undefined;
}

/** Returns undefined if the member reported no status. */
function viewEtcd(status: Json | undefined): EtcdView | undefined {
  if (!status || typeof status !== 'object' || Array.isArray(status)) return undefined;
  const flat: Record<string, Json> = { ...status };
  for (const inner of [status['raft'], status['status']])
    if (inner && typeof inner === 'object' && !Array.isArray(inner)) Object.assign(flat, inner);
  const firstNumber = (...names: string[]) => {
    for (const name of names) {
      const value = flat[name];
      if (typeof value === 'number') return value;
      if (typeof value === 'string' && /^\d+$/.test(value)) return Number(value);
    }
    return undefined;
  };
  const isLearner = [flat['learners']].flat().includes(flat['name'] ?? '');
  const roleName = isLearner ? 'learner' : String(flat['role'] ?? flat['state'] ?? '').toLowerCase();
  return {
    role: (['leader', 'follower', 'candidate', 'learner'] as const).find((role) => roleName.includes(role)),
    term: firstNumber('term', 'raftTerm'),
    leader: typeof flat['leader'] === 'string' ? flat['leader'] : undefined,
    commit: firstNumber('commit', 'commitIndex', 'committed'),
    applied: firstNumber('applied', 'appliedIndex', 'raftAppliedIndex'),
    last: firstNumber('lastIndex', 'last', 'raftIndex'),
    revision: firstNumber('revision', 'currentRevision'),
    compactRevision: firstNumber('compactRevision'),
  };
}

/** The latest status of each running member. */
export class MemberViews {
  latest: Readonly<Record<string, EtcdView>> = {};
  readonly #cluster: Pick<Cluster, 'processes' | 'inspect'>;
  #nextIndex = 0;

  constructor(cluster: Pick<Cluster, 'processes' | 'inspect'>) {
    this.#cluster = cluster;
  }

  /**
   * Unless `all`, polls members without a status and one other, round-robin. When idle, only the revision changes, and
   * each poll wakes two threads.
   */
  async poll(all: boolean): Promise<void> {
    const members = this.#cluster.processes().filter(({ role, state }) => role === 'etcd' && state === 'running');
    const polledIndex = this.#nextIndex++ % members.length;
    const statuses = await Promise.all(
      members.map(async ({ name }, at) => {
        const isDue = all || at === polledIndex;
        const cached = isDue ? undefined : this.latest[name];
        const view = cached ?? viewEtcd(await this.#cluster.inspect(name).catch(() => undefined));
        return view ? [[name, view] as const] : [];
      }),
    );
    this.latest = Object.fromEntries(statuses.flat());
  }
}
