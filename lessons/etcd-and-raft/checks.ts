import { intentOf, isElected } from '../../src/base/trace/intents.ts';
import { type Check, isKill, type Look } from '../../src/lessons/check.ts';
import { lostQuorum } from '../_helpers/queries.ts';

const members = (look: Look) => look.cluster.processes().filter(({ role }) => role === 'etcd');
const stopped = (look: Look) => members(look).flatMap(({ name, state }) => (state === 'running' ? [] : [name]));
const exists = async (look: Look, name: string) =>
  (await look.get(`/api/v1/namespaces/default/configmaps/${name}`)) !== undefined;

/** Whether an election followed the kill of a member that is still stopped. Killing a follower causes none. */
function leaderWasReplaced(look: Look): boolean {
  const names = stopped(look);
  const kill = look.trace
    .events({ gates: ['process'] })
    .find((event) => names.includes(event.component) && isKill(event));
  return kill !== undefined && look.trace.events({ gates: ['raft'], afterSeq: kill.seq }).some(isElected);
}

/**
 * Whether a ConfigMap was written after a member was isolated. If the trace no longer has the partition, it is older
 * than every write that the trace still has.
 */
function writtenDuringPartition(look: Look, name: string, isolated: string): boolean {
  const partition = look.trace
    .events({ gates: ['process'], component: isolated })
    .findLast((event) => intentOf(event, 'cut'));
  const writes = look.trace.events({
    gates: ['committed'],
    subject: { kind: 'ConfigMap', namespace: 'default', name },
    afterSeq: partition?.seq ?? 0,
  });
  return writes.length > 0;
}

export const checks: Record<string, Check> = {
  'new-leader': async (look) => {
    if (stopped(look).length === 0) return 'In the Raft view, press Kill in the row of the leader.';
    if (!leaderWasReplaced(look))
      return 'No new leader has been elected yet. If you killed a follower, start it and kill the leader instead.';
    return (await exists(look, 'after-failover')) || 'A new leader was elected. Create the ConfigMap after-failover.';
  },

  frozen: lostQuorum,

  thawed: async (look) => {
    if (stopped(look).length > 0) return `Start ${stopped(look).join(' and ')}.`;
    if (!(await exists(look, 'after-failover'))) return 'The ConfigMap after-failover from step 1 does not exist.';
    return (await exists(look, 'after-recovery')) || 'All members are running. Create the ConfigMap after-recovery.';
  },

  island: async (look) => {
    if (stopped(look).length > 0) return `All members must be running. Start ${stopped(look).join(' and ')}.`;
    const isolated = members(look).find(({ name }) =>
      look.cluster.faults.cuts.some(({ a, b }) => a === name || b === name),
    )?.name;
    const written = await exists(look, 'during-partition');
    if (!isolated)
      return written
        ? 'No member is disconnected. Delete during-partition, disconnect a member, and create it again.'
        : 'Every member still receives every write.';
    if (!written) return `${isolated} is disconnected. Create the ConfigMap during-partition.`;
    return (
      writtenDuringPartition(look, 'during-partition', isolated) ||
      `The ConfigMap was written before the partition. Delete it and create it again while ${isolated} is disconnected.`
    );
  },

  replaced: async (look) => {
    const subject = { kind: 'ConfigMap', namespace: 'default', name: 'during-partition' };
    const previousStep = look.trace.events({ gates: ['committed'], subject }).at(-1)?.seq ?? look.began;
    const partition = look.trace
      .events({ gates: ['process'], afterSeq: previousStep })
      .find((event) => intentOf(event, 'cut'));
    if (!partition) return 'Connect all three members, then isolate the leader.';
    const terms = look.trace
      .events({ gates: ['raft'], afterSeq: partition.seq })
      .filter(isElected)
      .map((event) => String(intentOf(event, 'changeRole')?.term));
    if (terms.length === 0) return 'No new leader has been elected. Isolate the leader, and time out a follower.';
    if (look.cluster.faults.cuts.length > 0) return 'Heal the old leader, and resume.';
    return terms.includes(look.answer?.replace(/^t/i, '') ?? '') || 'Enter the term of the new leader.';
  },
};
