// Diagnoses cluster-wide problems caused by a control plane process being down.

import { loadModule } from '../../env/load-module.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { ClusterReader, Process } from '../cluster-reader.ts';
import type { Explanation } from '../explanation.ts';

const containersUnaffected = 'Running containers are unaffected.';

/** For an object that waits for a stopped process. `fix` applies unless a static pod runs the process. */
export async function explainStopped(
  reader: ClusterReader,
  process: Process,
  sentence: string,
  fix: string,
): Promise<Explanation> {
  const host = await reader.hostOf?.(process.name);
  if (!host) return { state: 'stuck', sentence, fix: { text: fix, start: process.name } };
  const { explainStaticPod } = await loadModule(() => import('./static-pod.ts'));
  const cause = await explainStaticPod(host, process, reader.processes);
  return { ...cause, state: 'stuck', sentence: `${sentence} ${cause.sentence}` };
}

/** Like explainControlPlane, but with the cause on the node if the stopped process is a static pod. */
export async function diagnoseControlPlane(reader: ClusterReader): Promise<Explanation | undefined> {
  const outage = explainControlPlane(reader.processes);
  const process = reader.processes.find(({ name }) => name === outage?.fix?.start);
  if (!outage?.fix || !process || process.membership?.unstarted.includes(process.name)) return outage;
  return explainStopped(reader, process, outage.sentence, outage.fix.text);
}

const effectsOfAbsence = {
  'kube-apiserver': 'There is no API server yet, so kubectl has nothing to connect to.',
  etcd: 'There is no etcd yet, so the API server has nowhere to store objects.',
  'kube-controller-manager': 'There is no controller manager yet: objects are stored, but nothing reconciles them.',
  'kube-scheduler': 'There is no scheduler yet, so new pods stay Pending.',
};

/** The first component that kubeadm has set up on no node. */
export function explainAbsence(processes: readonly Process[]): Explanation | undefined {
  for (const [component, sentence] of Object.entries(effectsOfAbsence)) {
    const all = processes.filter(({ role }) => role === component);
    if (all.length > 0 && all.every(({ state }) => state === 'absent')) {
      return {
        state: 'waiting',
        sentence,
        fix: { text: 'Log in, and run `kubeadm init`.', command: 'ssh controlplane' },
      };
    }
  }
  return undefined;
}

/** The etcd members that count towards the quorum. One that has never started counts as stopped. */
export function etcdVoters(processes: readonly Process[]): Process[] {
  const present = processes.filter(({ role, state }) => role === 'etcd' && state !== 'absent');
  const { voters, unstarted = [] } = present[0]?.membership ?? {};
  if (!voters) return present;
  const started = present.filter(({ name }) => !unstarted.includes(name));
  return voters.map((name) => started.find((each) => each.name === name) ?? { name, role: 'etcd', state: 'killed' });
}

/** The most severe control plane problem, if any. */
export function explainControlPlane(processes: readonly Process[]): Explanation | undefined {
  const availabilityOf = (role: string) => {
    const all =
      role === 'etcd'
        ? etcdVoters(processes)
        : processes.filter((each) => each.role === role && each.state !== 'absent');
    const down = all.filter(({ state }) => state === 'killed' || state === 'failed');
    return { total: all.length, available: all.length - down.length, down };
  };
  const stuck = (text: string, down: readonly Process[]): Explanation => ({
    state: 'stuck',
    sentence: text,
    fix: { text: `Start ${down[0]?.name}.`, ...(down[0] ? { start: down[0].name } : {}) },
  });
  const etcd = availabilityOf('etcd');
  const quorum = Math.floor(etcd.total / 2) + 1;
  const unstarted = processes.find(({ membership }) => membership)?.membership?.unstarted ?? [];
  const added = etcd.down.find(({ name }) => unstarted.includes(name))?.name;
  if (added && etcd.total === 2) {
    return {
      state: 'stuck',
      sentence: `Quorum is lost: the etcd member ${added} was added as a voter, but has never started. That raised the quorum from 1 to 2, so etcd commits nothing, not even its removal. ${containersUnaffected}`,
      fix: {
        text: 'Start the new member. On a control-plane node, you can instead add `--force-new-cluster` to the manifest of the old one, and delete that flag once etcd is back. No data is lost. Next time, add a member with `--learner`.',
        ...(processes.some(({ name }) => name === added) && { start: added }),
      },
    };
  }
  if (etcd.total > 0 && etcd.available < quorum) {
    return stuck(
      `Quorum is lost, with ${etcd.available} of ${pluralize(etcd.total, 'etcd member')} available: writes and linearizable reads fail. ${containersUnaffected}`,
      etcd.down,
    );
  }

  const servers = availabilityOf('kube-apiserver');
  if (servers.total > 0 && servers.available === 0) {
    return stuck(
      `No API server is running: kubectl, controllers and kubelets cannot read or change any object. ${containersUnaffected}`,
      servers.down,
    );
  }

  const managers = availabilityOf('kube-controller-manager');
  if (managers.total > 0 && managers.available === 0) {
    return stuck(
      `No controller manager is running: changes to the desired state are stored, but no controller reconciles them. ${containersUnaffected}`,
      managers.down,
    );
  }

  const schedulers = availabilityOf('kube-scheduler');
  if (schedulers.total > 0 && schedulers.available === 0) {
    return stuck(`No scheduler is running: new pods stay Pending. ${containersUnaffected}`, schedulers.down);
  }
  return undefined;
}
