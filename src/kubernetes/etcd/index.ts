// Starts one etcd member, which serves the v3 JSON gateway on its client address. The client is in ./client.

import type { Env, Running } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { Handler } from '../../base/env/network.ts';
import type { Raft } from './raft/raft.ts';
import { checkCorruption } from './server/corruption.ts';
import { createHandler } from './server/http.ts';
import { inspect, type MemberInspection } from './server/inspect.ts';
import { EtcdMember } from './server/member.ts';
import type { EtcdMemberConfig } from './server/member-config.ts';
import type { LinkFault } from './server/peers.ts';
import type { RaftDebugger } from './server/raft-debugger.ts';

export type { EtcdMemberConfig } from './server/member-config.ts';
export type { MemberConfig } from './server/peers.ts';

export interface RunningEtcdMember extends Running {
  /** The member's internals, for clients in the same thread (client/direct.ts). */
  readonly server: Pick<EtcdMember, 'backend' | 'halted' | 'identity' | 'peers' | 'replica' | 'streams'>;
  /** Returns internal state, with the last `entries` log entries. */
  inspect(entries?: number): MemberInspection;
  /** Reads and steps Raft, for the Raft view. Loaded on first use. */
  raftDebugger(): Promise<RaftDebugger>;
  /** The HTTP handler of the client address. */
  readonly handler: Handler;
  /** Resolves when the member has joined the cluster, which may not have a leader yet. */
  readonly joined: Promise<void>;
  /** Resolves with a fatal error, such as a broken disk, or a NotMemberError. */
  readonly failed: Promise<unknown>;
  /** Compares all members' hashes now; resolves with the ids that differ, whose CORRUPT alarms are raised. */
  checkCorruption(): Promise<string[]>;
  /** Fault injection, for the UI and tests. */
  readonly faults: {
    /** Sets or clears a fault on outgoing messages to a peer. Set both ends for a symmetric partition. */
    link(peer: string, fault: LinkFault | undefined): void;
    /** Suspends Raft ticks and drops all peer messages. */
    pause(): void;
    resume(): void;
    /** Sets this member's clock speed relative to the cluster's (1: no drift). */
    clockRate(rate: number): void;
    /** Corrupts a key's latest value in this member's memory. Returns whether the key exists. */
    corrupt(key: string): boolean;
    /** Crashes the member, without transferring leadership. */
    kill(): void;
  };
}

const electionTicks = 10;
const defaultTickMs = 100;

/** The minimum election timeout, in ms. */
const electionTimeout = ({ tick = defaultTickMs }: EtcdMemberConfig) => electionTicks * tick;

/** Whether a follower is active or, since CheckQuorum clears that flag, has the whole log. */
function keepsUp(raft: Raft, id: string): boolean {
  const progress = raft.progress.get(id);
  return progress !== undefined && (progress.recentActive || progress.match === raft.log.lastIndex);
}

/** Resolves once the member has loaded its disk and accepts requests, which then wait for a leader. */
export async function startEtcdMember(env: Env, config: EtcdMemberConfig): Promise<RunningEtcdMember> {
  const own = config.members.find((member) => member.name === config.name);
  if (!own) throw new RangeError(`${config.name} is not among the members`);
  const member = new EtcdMember(env, config);
  const handler = createHandler(member.backend);
  const server = env.network.serve(own.client, handler);
  try {
    await member.start();
  } catch (error) {
    server.close();
    member.halt();
    throw error;
  }
  const halt = () => {
    server.close();
    member.halt();
  };
  void member.failed.then(() => server.close());
  let raftDebugger: Promise<RaftDebugger> | undefined;
  return {
    raftDebugger: () => {
      raftDebugger ??= loadModule(() => import('./server/raft-debugger.ts')).then(
        ({ RaftDebugger }) => new RaftDebugger(member),
      );
      return raftDebugger;
    },
    inspect: (entries) => inspect(member, entries),
    server: member,
    handler,
    joined: member.up.then(() => {}),
    failed: member.failed,
    checkCorruption: () => checkCorruption(member),
    faults: {
      link: (peer, fault) => {
        if (fault) member.peers.faults.set(peer, fault);
        else member.peers.faults.delete(peer);
      },
      pause: () => {
        member.peers.paused = true;
      },
      resume: () => {
        member.peers.paused = false;
      },
      clockRate: (rate) => member.setClockRate(rate),
      corrupt: (key) => {
        const version = member.state.store.get(key);
        if (version) Object.assign(version, { value: `${version.value}?` });
        return version !== undefined;
      },
      kill: halt,
    },
    stop: async () => {
      if (member.halted) return;
      const raft = member.replica?.raft;
      // Transfer leadership first, to avoid waiting for an election timeout.
      const transferee =
        raft?.role === 'leader' ? raft.conf.voters.find((id) => id !== raft.id && keepsUp(raft, id)) : undefined;
      if (transferee) {
        // The transferee may have stopped too, so wait no longer than an election would take.
        const timeout = new Promise<void>((resolve) => env.clock.after(electionTimeout(config), resolve));
        await Promise.race([member.backend.moveLeader(transferee).catch(() => {}), timeout]);
      }
      halt();
    },
  };
}
