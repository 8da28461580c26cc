import { expect, test } from 'vitest';
import { Transcript } from './testing/transcript.ts';

/** Three members whose leader beats every third tick, and has one tick to go. Gives what runs commands and says whether the next tick brings a heartbeat. */
function beatsAfter(...commands: string[]): boolean {
  const cluster = new Transcript();
  cluster.run('cluster 3');
  for (const { raft } of cluster.members.values()) raft.config.heartbeatTicks = 3;
  for (const command of ['campaign 1', 'deliver', 'tick 1 2', ...commands]) cluster.run(command);
  cluster.wire = [];
  cluster.run('tick 1');
  return cluster.wire.some(({ type }) => type === 'heartbeat');
}

test('a commit or a read that all have heard of stands for a heartbeat', () => {
  expect(beatsAfter()).toBe(true);
  expect(beatsAfter('propose 1 a', 'deliver')).toBe(false);
  expect(beatsAfter('read 1 a', 'deliver')).toBe(false);
});

test('commits do not put off the heartbeat that finds a follower again', () => {
  expect(beatsAfter('cut 1 3', 'propose 1 a', 'deliver', 'tick 1 2', 'propose 1 b', 'deliver')).toBe(true);
});

test('nor the one that asks again for a read', () => {
  expect(beatsAfter('read 1 a', 'drop 1 2', 'drop 1 3', 'tick 1 2', 'propose 1 b', 'deliver')).toBe(true);
});
