// Figure 8 of the Raft paper: an entry from an earlier term can be overwritten even if a quorum has it, so a leader
// must not commit it by counting replicas. The simulation's invariant checker must catch a leader that does.

import { expect, test } from 'vitest';
import { Invariants, Violation } from '../../../../test/simulation/store-invariants.ts';
import { Transcript } from './testing/transcript.ts';

/** Runs the scenario. With `broken`, leaders count replicas of entries from any term. */
function play(broken: boolean): void {
  const transcript = new Transcript();
  const invariants = new Invariants();
  const run = (line: string) => {
    transcript.run(line);
    if (broken)
      for (const { raft } of transcript.members.values()) {
        const matches = Object.getPrototypeOf(raft.log).matches.bind(raft.log);
        raft.log.matches = (index: number, term: number) => (raft.role === 'leader' ? true : matches(index, term));
      }
    for (const { raft } of transcript.members.values()) invariants.check(raft);
  };
  const restart = (id: string) => {
    invariants.forget(id);
    run(`restart ${id}`);
  };
  const isolate = (...side: string[]) => {
    run('heal');
    for (const a of side) for (const b of ['1', '2', '3', '4', '5']) if (!side.includes(b)) run(`cut ${a} ${b}`);
  };
  const clear = () => {
    transcript.wire = [];
  };
  run('cluster 5');
  // (a) Leader 1 replicates index 2 to member 2 only.
  run('depose 1');
  run('deliver');
  isolate('1', '2');
  run('propose 1 old');
  run('deliver');
  clear();
  // (b) 1 crashes. 5 wins term 2 with votes from 3 and 4, appends a different entry at index 2, and crashes.
  restart('1');
  isolate('3', '4', '5');
  run('depose 5');
  run('deliver 6');
  expect(transcript.members.get('5')?.raft.role).toBe('leader');
  clear();
  restart('5');
  // (c) 1 is re-elected and replicates its old entry to a quorum, but nothing from its new term.
  isolate('1', '3', '4');
  run('depose 1');
  run('deliver');
  clear();
  run('depose 1');
  const { raft } = transcript.members.get('1') as { raft: { progress: Map<string, { match: number }>; term: number } };
  for (let i = 0; i < 100 && !['3', '4'].every((id) => raft.progress.get(id)?.match === 2); i++) run('deliver 1');
  expect(raft.progress.get('3')?.match).toBe(2);
  clear();
  restart('1');
  // (d) 5 is re-elected and overwrites that entry.
  isolate('3', '4', '5');
  run('depose 5');
  run('deliver');
  run('depose 5');
  run('deliver');
  expect(transcript.members.get('3')?.raft.log.termAt(2)).toBe(2);
}

test('a leader commits entries of older terms only through one of its own', () => {
  expect(() => play(false)).not.toThrow();
});

test('a leader that counts replicas of older terms is caught', () => {
  expect(() => play(true)).toThrow(Violation);
});
