// Starts the etcd members of `drydock serve` and `drydock etcd`: reports damaged data and full disks, refuses to run
// without a quorum, and implements --recover.

import { NotMemberError } from '../../../kubernetes/etcd/errors.ts';
import { describeDamage, describeDiskSpace } from '../../../kubernetes/etcd/server/damage.ts';
import type { EtcdMemberConfig } from '../../../kubernetes/etcd/server/member-config.ts';
import { type MemberDisks, planRecovery, type RecoveryPlan } from '../../../kubernetes/etcd/server/recovery.ts';

export interface RecoveryOptions {
  /** --recover: has no effect unless the start would be refused. */
  recover?: boolean | undefined;
  /** Default: standard error. */
  warn?: (message: string) => void;
}

export class DamagedDataError extends Error {}

interface Started<Member> {
  member: Member;
  joined: Promise<unknown>;
  failed: Promise<unknown>;
  halt(): void;
}

export type MemberHooks = Pick<EtcdMemberConfig, 'onDamage' | 'onTornTail' | 'onDiskFull'>;

type Start<Member> = (name: string, hooks: MemberHooks) => Promise<Started<Member>>;

const maxListedKeys = 20;

/**
 * Resolves when every member has joined. Otherwise halts them all and rejects, with DamagedDataError if recovery is
 * needed.
 */
export async function startMembers<Member>(
  disks: MemberDisks,
  start: Start<Member>,
  { recover, warn = console.error }: RecoveryOptions,
): Promise<Member[]> {
  const result = await tryStart([...disks.keys()], start, warn);
  if ('members' in result) return result.members;
  const { plan, apply } = await planRecovery(disks);
  const report = [
    'etcd data is damaged, and there is no quorum of healthy members to restore it from:',
    ...result.problems,
    ...describePlan(plan),
  ].join('\n');
  if (!recover)
    throw new DamagedDataError(
      `${report}\nNothing was deleted. Restore the data directory from a backup, or run the same command with --recover, which keeps the old files.`,
    );
  warn(report);
  warn(`Recovered. The old files were moved to ${(await apply()).join(', ')}.`);
  return startMembers(disks, start, { warn });
}

async function tryStart<Member>(
  names: string[],
  start: Start<Member>,
  warn: (message: string) => void,
): Promise<{ members: Member[] } | { problems: string[] }> {
  const toHalt: Started<Member>[] = [];
  const starting = names.map(async (name) => {
    let refuse: (problem: string) => void;
    const refused = new Promise<string>((resolve) => {
      refuse = resolve;
    });
    const each = await start(name, {
      onTornTail: (message) => warn(`${name}: ${message}`),
      onDiskFull: (message) => warn(`${name}: ${describeDiskSpace(message)}`),
      onDamage(damage) {
        if (damage.state === 'no quorum') refuse(`  ${name}: ${damage.problem}`);
        if (damage.state === 'rejoined') warn(`${name}: ${describeDamage(damage)}`);
      },
    });
    toHalt.push(each);
    return { ...each, refused };
  });
  try {
    // Even if one member fails, all others must be in `toHalt` before the error is thrown.
    await Promise.allSettled(starting);
    const all = await Promise.all(starting);
    // The others start without a member that was removed.
    const failures = all.map(({ failed }, i) =>
      failed.then((error) =>
        error instanceof NotMemberError ? warn(`${names[i]}: ${error.message}`) : Promise.reject(error),
      ),
    );
    const allOutcomes = Promise.all(all.map(({ joined, refused }, i) => Promise.race([joined, refused, failures[i]])));
    const firstFailure = new Promise<never>((_, reject) => {
      Promise.all(failures).catch(reject);
    });
    const outcomes = await Promise.race([allOutcomes, firstFailure]);
    // A string is the problem of a member that refused to start.
    const problems = outcomes.filter((outcome) => typeof outcome === 'string');
    if (problems.length > 0) return { problems };
    toHalt.length = 0;
    return { members: all.map(({ member }) => member) };
  } finally {
    for (const { halt } of toHalt) halt();
  }
}

function describePlan({ summary, lostKeys }: RecoveryPlan): string[] {
  if (lostKeys.length === 0) return [summary];
  const listed = lostKeys.slice(0, maxListedKeys).map((key) => `  ${JSON.stringify(key)}`);
  const more = lostKeys.length - listed.length;
  return [summary, 'Keys in the later writes:', ...listed, ...(more > 0 ? [`  and ${more} more`] : [])];
}
