// An operator who changes the membership of store-cluster.ts through the JSON API, and starts the members it adds.

import { pick, randomInt } from '../../src/base/env/random.ts';
import type { Simulation } from '../../src/base/env/simulated/simulation.ts';
import type { Member } from '../../src/kubernetes/etcd/api/types.ts';
import { memberApi } from '../../src/kubernetes/etcd/client/member-api.ts';

export interface Operated {
  simulation: Simulation;
  /** The processes that can be members. */
  names: string[];
  /** The latest membership that any member has applied. */
  members(): Member[];
  /** Starts a member's process unless it runs with that member's data. */
  ensureRunning(member: Member): void;
  note(text: string): void;
}

/**
 * Requests changes until `end`, from any member and without waiting for the previous one. Keeps the members running
 * from then on too. Returns a function that counts the acknowledged changes.
 */
export function operate({ simulation, names, members, ensureRunning, note }: Operated, end: number): () => number {
  const { random } = simulation;
  const { network } = simulation.env('operator');
  let acknowledged = 0;

  function change(): void {
    if (simulation.now() >= end) return;
    simulation.after(random.next() < 0.3 ? randomInt(random, 4) : randomInt(random, 1500), change);
    const current = members();
    const asked = pick(random, current).name;
    const api = memberApi((path, init) => network.fetch(`http://${asked}:2379${path}`, init));
    const spares = names.filter((name) => !current.some((member) => member.name === name));
    const { ID = '', name, isLearner } = current.find((member) => member.isLearner) ?? pick(random, current);
    const request = (text: string, response: Promise<unknown>) => {
      note(`${text}, asking ${asked}`);
      response.then(
        () => acknowledged++,
        (error: Error) => note(`${text}: ${error.message}`),
      );
    };
    if (isLearner && random.next() < 0.85) request(`promote ${name}`, api.memberPromote({ ID }));
    else if (spares.length > 0 && random.next() < 0.6) {
      const added = { peerURLs: [`http://${pick(random, spares)}:2380`], isLearner: random.next() < 0.5 };
      request(`add ${JSON.stringify(added)}`, api.memberAdd(added));
    } else request(`remove ${name}`, api.memberRemove({ ID }));
  }

  function supervise(): void {
    simulation.after(randomInt(random, 1500), supervise);
    for (const member of members()) ensureRunning(member);
  }

  simulation.after(500, change);
  simulation.after(500, supervise);
  return () => acknowledged;
}
