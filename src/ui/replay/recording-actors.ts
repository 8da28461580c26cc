// Names the actors of a recorded run. Unlike in the live cluster, the student is the program's author, not the user.

import { isReplica, nameReplicas } from '../../experiments/assignments/replica-names.ts';
import type { Participant } from '../../explain/sequence/participants.ts';
import type { Sequence } from '../../explain/sequence/sequence.ts';

const nameWithCaption = /^(?<name>.+) \((?<caption>.+)\)$/;
const controllerName = /^(?<name>.+) (?<caption>controller)$/;

/** Converts the name that the live views would give an actor. */
export function actorName(name: string, replicas: number): string {
  if (isReplica(name)) return replicas > 1 ? `Your program (${name.replace('-', ' ')})` : 'Your program';
  // One client acts for the kubelets of all nodes.
  if (name.startsWith('kubelet ')) return 'kubelet';
  if (name === 'scheduler') return 'kube-scheduler';
  if (name.startsWith('ServiceAccount ')) return name.split(' ')[1]!.replaceAll('-', ' ');
  return name.replace(/^you\b/i, 'User');
}

export function withActorNames(sequence: Sequence, replicas: number): Sequence {
  const rename = (actor: Participant): Participant => {
    const id = actorName(actor.id, replicas);
    const match = nameWithCaption.exec(id) ?? controllerName.exec(id);
    const { name = id, caption = '' } = match?.groups ?? {};
    return id === actor.id ? actor : { ...actor, id, name, caption };
  };
  const rows = sequence.rows.map((row) => ({
    ...row,
    messages: row.messages.map((message) => ({
      ...message,
      from: rename(message.from),
      to: rename(message.to),
      text: row.event.gate === 'process' ? nameReplicas(message.text, replicas, 'short') : message.text,
    })),
  }));
  return { ...sequence, participants: sequence.participants.map(rename), rows };
}
