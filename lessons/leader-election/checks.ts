import { intentOf } from '../../src/base/trace/intents.ts';
import type { Lease } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isKill, type Look } from '../../src/lessons/check.ts';
import { running } from '../_helpers/queries.ts';

/** Removes the unique suffix from an identity such as "kube-scheduler-1_5f3a". */
const processOf = (identity = '') => identity.replace(/_.*/, '');

/** The process that holds a component's Lease, or '' if it is free. */
async function leaderOf(look: Look, component: string): Promise<string> {
  const lease = await look.get<Lease>(`/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${component}`);
  return processOf(lease?.spec?.holderIdentity);
}

const electionEvents = (look: Look, component: string) =>
  look.trace.events({
    gates: ['leader'],
    subject: { kind: 'Lease', namespace: 'kube-system', name: component },
    afterSeq: look.began,
  });

const isDisconnected = (look: Look, process: string) =>
  look.cluster.faults.cuts.some(({ a, b }) => (a === process && b === '*') || (b === process && a === '*'));

export const checks: Record<string, Check> = {
  holder: async (look) => {
    const leader = await leaderOf(look, 'kube-controller-manager');
    const answer = processOf(look.answer).toLowerCase();
    // The cluster view shortens the name to "manager-1".
    const namesLeader = leader === answer || leader.endsWith(`-${answer}`);
    return (
      (leader !== '' && namesLeader) ||
      `"${look.answer}" does not hold the Lease kube-controller-manager. Read its holderIdentity.`
    );
  },

  'taken-over': async (look) => {
    if (running(look, 'kube-controller-manager').length === 0) return 'No controller manager is running. Start one.';
    const leader = await leaderOf(look, 'kube-controller-manager');
    const kill = look.trace
      .events({ gates: ['process'], afterSeq: look.began })
      .findLast((event) => event.component.startsWith('kube-controller-manager') && isKill(event));
    if (!kill) return 'No controller manager has been killed yet.';
    if (leader === kill.component) return `The Lease of ${leader} has not expired yet.`;
    const failedOver = electionEvents(look, 'kube-controller-manager').some(
      (event) => event.seq > kill.seq && intentOf(event, 'startLeading'),
    );
    return failedOver || `${kill.component} was the standby. Start it, and kill ${leader}.`;
  },

  'stepped-down': async (look) => {
    const isolated = look.cluster
      .processes()
      .find(({ name, role }) => role === 'kube-scheduler' && isDisconnected(look, name))?.name;
    const leader = await leaderOf(look, 'kube-scheduler');
    if (!isolated) return 'No scheduler is disconnected from the API server.';
    if (leader === isolated) return `${isolated} is disconnected. Wait for its Lease to expire.`;
    const steppedDown = electionEvents(look, 'kube-scheduler').some(
      (event) => event.component === isolated && intentOf(event, 'stopLeading'),
    );
    return steppedDown || `${isolated} was the standby. Reconnect it, and disconnect ${leader}.`;
  },

  nobody: async (look) => {
    const replicas = look.cluster.processes().filter(({ role }) => role === 'kube-controller-manager');
    for (const { name, state } of replicas) {
      if (state !== 'running') return `${name} is not running. Start it.`;
      if (isDisconnected(look, name)) return `${name} is disconnected. Reconnect it.`;
    }
    const leader = await leaderOf(look, 'kube-controller-manager');
    if (replicas.some(({ name }) => name === leader)) return `${leader} holds the Lease.`;
    return leader !== '' || 'The Lease is free, so a replica will acquire it within seconds. Give it another holder.';
  },
};
