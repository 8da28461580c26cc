import { expect, test } from 'vitest';
import { Transcript } from './testing/transcript.ts';

/** Runs commands one tick before a heartbeat is due. Returns whether the next tick still sends it. */
function beatsAfter(...commands: string[]): boolean {
  const cluster = new Transcript();
  cluster.run('cluster 3');
  for (const { raft } of cluster.members.values()) raft.config.heartbeatTicks = 3;
  for (const command of ['campaign 1', 'deliver', 'tick 1 2', ...commands]) cluster.run(command);
  cluster.wire = [];
  cluster.run('tick 1');
  return cluster.wire.some(({ type }) => type === 'heartbeat');
}

test('broadcasting a commit or a read resets the heartbeat timer', () => {
  expect(beatsAfter()).toBe(true);
  expect(beatsAfter('propose 1 a', 'deliver')).toBe(false);
  expect(beatsAfter('read 1 a', 'deliver')).toBe(false);
});

test('commits do not delay the heartbeat while a follower lags', () => {
  expect(beatsAfter('cut 1 3', 'propose 1 a', 'deliver', 'tick 1 2', 'propose 1 b', 'deliver')).toBe(true);
});

test('commits do not delay the heartbeat while a read is pending', () => {
  expect(beatsAfter('read 1 a', 'drop 1 2', 'drop 1 3', 'tick 1 2', 'propose 1 b', 'deliver')).toBe(true);
});
