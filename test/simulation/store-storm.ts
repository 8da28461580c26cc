// Random runs whose faults target elections (storm) or commits (duel).

import { pick, randomInt, shuffled } from '../../src/base/env/random.ts';
import type { EtcdSimulation, Node } from './store-world.ts';

/** Constant, often concurrent elections. A member may crash and restart just as it votes or wins. */
export function storm(world: EtcdSimulation, until: number): void {
  const { random } = world;
  const bounce = (id: string) => {
    const node = world.nodes.get(id);
    if (node?.alive) world.restart(node);
  };
  world.onSend = (m) => {
    const grants = m.type === 'voteResp' && !m.reject;
    if (world.now < until && grants && random.next() < 0.3) world.after(0, () => bounce(m.from));
  };
  const step = () => {
    if (world.now >= until) return;
    world.after(20 + randomInt(random, 300), step);
    const kind = random.next();
    const ids = shuffled(random, [...world.nodes.keys()]);
    if (kind < 0.5) {
      for (const id of ids.slice(0, 1 + randomInt(random, 2))) {
        const node = world.nodes.get(id);
        if (!node?.alive) continue;
        node.replica.receive({ type: 'timeoutNow', from: '', to: id, term: node.replica.raft.term });
      }
    } else if (kind < 0.7) {
      const at = 1 + randomInt(random, ids.length - 1);
      for (const a of ids.slice(0, at))
        for (const b of ids.slice(at)) {
          world.cut(a, b);
          world.cut(b, a);
        }
      world.after(randomInt(random, 400), () => world.heal());
    } else if (kind < 0.9) {
      const leader = world.leader();
      if (leader) bounce(leader.id);
    } else bounce(ids[0] as string);
  };
  world.after(500, step);
}

/**
 * Figure 8 of the Raft paper: two rivals lead alternately, partitioned from each other and often from most followers. A
 * leader is likely to crash as it commits, losing its in-flight messages, so an unsafely committed entry gets
 * overwritten.
 */
export function duel(world: EtcdSimulation, until: number): void {
  const { random } = world;
  /** Makes a member campaign with an up-to-date term. */
  const stand = (node: Node | undefined) => {
    if (!node?.alive) return;
    const term = Math.max(...[...world.nodes.values()].map(({ replica }) => replica.raft.term));
    node.replica.receive({ type: 'voteResp', reject: true, from: '', to: node.id, term });
    node.replica.receive({ type: 'timeoutNow', from: '', to: node.id, term });
  };
  /** Cuts a few members off from the rest. */
  const isolate = (inside: readonly string[]) => {
    world.heal();
    for (const a of inside)
      for (const b of world.nodes.keys())
        if (!inside.includes(b)) {
          world.cut(a, b);
          world.cut(b, a);
        }
  };
  let rounds = 0;
  let peace = true;
  let candidates: string[] = [];
  const step = () => {
    if (world.now >= until) return;
    if (rounds-- === 0) {
      // Heal so that all members catch up, then pick two new rivals.
      world.heal();
      peace = true;
      stand(pick(random, [...world.nodes.values()]));
      candidates = shuffled(random, [...world.nodes.keys()]).slice(0, 2);
      rounds = 4 + randomInt(random, 4);
      world.after(150 + 10 * world.maxDelay, step);
      return;
    }
    peace = false;
    candidates.reverse();
    const candidate = candidates[0] as string;
    const others = shuffled(
      random,
      [...world.nodes.keys()].filter((id) => !candidates.includes(id)),
    );
    isolate([candidate, ...others.slice(0, 2 + randomInt(random, 2))]);
    stand(world.nodes.get(candidate));
    world.after(30 + 4 * world.maxDelay + randomInt(random, 100), () => {
      if (world.now >= until) return;
      const node = world.nodes.get(candidate);
      if (node?.alive && random.next() < 0.4) world.restart(node);
      step();
    });
  };
  const led = new Map<string, number>();
  world.onSend = (m) => {
    // A new leader's first append may reach one member or none.
    if (m.type !== 'app' || led.get(m.from) === m.term || peace || world.now >= until) return;
    led.set(m.from, m.term);
    if (random.next() < 0.5)
      isolate([
        m.from,
        ...shuffled(
          random,
          [...world.nodes.keys()].filter((id) => id !== m.from),
        ).slice(0, randomInt(random, 2)),
      ]);
  };
  world.onCommit = (leader) => {
    // Most likely while the rest of its log is still being replicated.
    const { log } = leader.replica.raft;
    if (peace || world.now >= until || random.next() > (log.committed < log.lastIndex ? 0.8 : 0.1)) return;
    isolate([leader.id]);
    world.after(0, () => {
      if (leader.alive) world.restart(leader);
    });
  };
  world.after(500, step);
}
