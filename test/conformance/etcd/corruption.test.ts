// Seeded damage to the files of a data directory. DRYDOCK_CORRUPTION_SEEDS=N DRYDOCK_CORRUPTION_FROM=S runs N seeds
// from S.

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { copyTree } from '../../../scripts/lib/copy.mjs';
import type { Disk } from '../../../src/base/env/disk.ts';
import { readFrames } from '../../../src/base/env/disk-frames.ts';
import { openFileDisk } from '../../../src/base/env/node/file-disk.ts';
import { LocalNetwork } from '../../../src/base/env/node/local-network.ts';
import { createNodeEnv } from '../../../src/base/env/node/node-env.ts';
import { type Random, randomInt, seededRandom } from '../../../src/base/env/random.ts';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { DamagedDataError, type RecoveryOptions, startMembers } from '../../../src/cli/bridge/headless/etcd-startup.ts';
import { EtcdMember } from '../../../src/kubernetes/etcd/server/member.ts';

const from = Number(process.env['DRYDOCK_CORRUPTION_FROM'] ?? 1);
const seeds = Array.from({ length: Number(process.env['DRYDOCK_CORRUPTION_SEEDS'] ?? 24) }, (_, i) => from + i);
const root = mkdtempSync(join(tmpdir(), 'drydock-corruption-'));
const keys = Array.from({ length: 30 }, (_, i) => `key-${i}`);
const namesOf = (count: number) => Array.from({ length: count }, (_, i) => `etcd-${i + 1}`);
const polling = { timeout: 20_000, interval: 10 };

/** Starts the members, writes `puts`, and resolves with the keys that every member then holds. */
async function run(directory: string, count: number, options: RecoveryOptions, puts = ['probe'], snapshotBytes = 1e6) {
  const [network, clock] = [new LocalNetwork(), new ScaledClock()];
  const members = namesOf(count).map((name) => ({ name, client: `${name}:2379` }));
  const disks = new Map(members.map(({ name }) => [name, openFileDisk(join(directory, name))]));
  const running = await startMembers(
    disks,
    async (name, hooks) => {
      const env = createNodeEnv(name, { network, clock, disk: disks.get(name) as Disk });
      const member = new EtcdMember(env, { name, members, snapshotBytes, ...hooks });
      await member.start();
      return { member, joined: member.up, failed: member.failed, halt: () => member.halt() };
    },
    options,
  );
  try {
    const leader = () => running.find(({ replica }) => replica?.raft.role === 'leader') as EtcdMember;
    await vi.waitUntil(() => leader() !== undefined, polling);
    const { backend, state } = leader();
    for (const key of puts) await backend.propose({ put: { key, value: key.repeat(20) } });
    await vi.waitUntil(() => new Set(running.map((member) => member.state.hash().hash)).size === 1, polling);
    return keys.filter((key) => state.store.get(key)?.value === key.repeat(20));
  } finally {
    for (const member of running) member.halt();
    clock.close();
  }
}

/** The files that hold a member's data, by relative path. */
function filesOf(member: string): Record<string, string> {
  const files = readdirSync(member, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /^blob.|wal\.\d/.test(file),
  );
  return Object.fromEntries(files.sort().map((file) => [file, readFileSync(join(member, file), 'base64')]));
}

function damage(member: string, random: Random): void {
  const pick = <T>(items: readonly T[]) => items[randomInt(random, items.length)] as T;
  const file = join(member, pick([...Object.keys(filesOf(member)), 'log/wal.1', 'log/wal.1']));
  const bytes = readFileSync(file);
  const headers = readFrames(bytes).frames.map(({ data }) => data.byteOffset - bytes.byteOffset - 17);
  const flip = (at: number) => writeFileSync(file, bytes.with(at, (bytes[at] as number) ^ (1 << randomInt(random, 8))));
  const at = randomInt(random, bytes.length - 20);
  const fill = (byte: number) => writeFileSync(file, bytes.fill(byte, at, Math.min(at + 512, bytes.length)));
  const faults = {
    bit: () => flip(at),
    lengthField: () => flip((pick(headers) ?? 0) + randomInt(random, 4)),
    lastLengthField: () => flip((headers.at(-1) ?? 0) + randomInt(random, 4)),
    lastRecord: () => flip(bytes.length - 1 - randomInt(random, 20)),
    zeros: () => fill(0),
    garbage: () => fill(0xa5),
    truncation: () => writeFileSync(file, bytes.subarray(0, at >> 1)),
    deletion: () => rmSync(file),
  };
  pick(Object.values(faults))();
}

beforeAll(async () => {
  for (const count of [1, 3]) {
    await run(join(root, `${count}-log`), count, {}, keys);
    await run(join(root, `${count}-snapshot`), count, {}, keys, 3500);
  }
  // writes that were in flight at the halt
  await sleep(300);
}, 60_000);
afterAll(() => rmSync(root, { recursive: true, maxRetries: 3 }));

test.each(seeds)(
  'damage is reported, kept and recovered from, seed %i',
  async (seed) => {
    const random = seededRandom(seed);
    const [count, damaged] = seed % 4 === 0 ? [1, 1] : [3, seed % 4];
    const directory = join(root, `seed-${seed}`);
    copyTree(join(root, `${count}-${random.next() < 0.5 ? 'log' : 'snapshot'}`), directory);
    onTestFinished(() => rmSync(directory, { recursive: true, maxRetries: 3 }));
    const first = randomInt(random, count);
    const victims = namesOf(count)
      .filter((_, i) => (i + first) % count < damaged)
      .map((name) => join(directory, name));
    for (const victim of victims) damage(victim, random);
    const before = victims.map(filesOf);
    const warnings: string[] = [];
    const warn = (message: string) => void warnings.push(message);

    if (2 * damaged < count) {
      expect(await run(directory, count, { warn, recover: random.next() < 0.5 })).toEqual(keys);
      expect(warnings).toEqual([expect.stringContaining(`The damaged data was moved to ${victims[0]}.damaged-1`)]);
    } else {
      const refusal = await run(directory, count, { warn }).catch((error: unknown) => error);
      expect(refusal).toBeInstanceOf(DamagedDataError);
      const { message } = refusal as Error;
      for (const victim of victims) {
        expect(message).toContain(victim);
        expect(existsSync(`${victim}.damaged-1`)).toBe(false);
      }
      expect(victims.map(filesOf)).toEqual(before);
      const promised = Number(/\((\d+) keys?\)/.exec(message)?.[1] ?? 0);
      if (damaged < count) expect(promised).toBe(keys.length);
      expect(await run(directory, count, { warn, recover: true })).toEqual(keys.slice(0, promised));
    }
    expect(victims.map((victim) => filesOf(`${victim}.damaged-1`))).toEqual(before);
  },
  60_000,
);
