// Gives a member its identity and its Raft state: from its disk or, if that is empty or damaged, by founding or joining a
// cluster (joining.ts). Upstream: etcdserver/bootstrap.go.
//
// Invariants: nothing is served before the disk is loaded. A member with a damaged disk neither votes nor modifies the
// disk until a quorum has replaced its ID.

import { CorruptLogError } from '../../../base/env/disk.ts';
import type { Env } from '../../../base/env/env.ts';
import { NotMemberError } from '../errors.ts';
import { type Damage, describeDamage } from './damage.ts';
import type { HelloReply, Identity } from './identity.ts';
import { type DiscoveryHost, type DiskState, findIdentity } from './joining.ts';
import type { Loaded, Storage } from './storage.ts';

interface BootstrapParts {
  member: DiscoveryHost;
  /** A random ID of this run of the process. */
  incarnation: string;
  storage: Storage;
  trace: Env['trace'];
  /** Starts Raft. `identity` is set by then. */
  run(loaded: Loaded): void;
  fail(error: unknown): void;
}

export class Bootstrap {
  identity: Identity | undefined;
  private readonly parts: BootstrapParts;
  private readonly replies = new Map<string, HelloReply>();
  /** Why it has no identity, once the disk has been read. */
  private diskState: DiskState | undefined;
  private damage: Damage | undefined;

  constructor(parts: BootstrapParts) {
    this.parts = parts;
  }

  async start(): Promise<void> {
    const { storage, run, fail } = this.parts;
    const { config } = this.parts.member;
    let loaded: Loaded | undefined;
    let disk: DiskState = 'empty';
    try {
      this.identity = await storage.readIdentity(config.name);
      loaded = await storage.load(this.identity);
      if (storage.tornTail) config.onTornTail?.(storage.tornTail);
      if (this.identity && config.forceNewCluster) await storage.forceNewCluster(this.identity.id, loaded);
      // A sandbox file restores only the removal mark of a former member. Clear it when the member is added again.
      if (!this.identity && config.initialCluster?.state === 'existing') await storage.markRemoved(false);
      if (await storage.isRemoved()) disk = 'removed';
      else if (this.identity) return run(loaded);
    } catch (error) {
      if (!(error instanceof CorruptLogError)) throw error;
      disk = 'damaged';
      this.report({ state: 'waiting', problem: error.message });
    }
    if (disk === 'removed' && config.initialCluster) return fail(new NotMemberError());
    this.identity = undefined;
    this.diskState = disk;
    const finding = this.bootstrapOrJoin(disk, loaded);
    // A single member has no peers to wait for.
    if (disk === 'empty' && config.members.length === 1) await finding;
    else finding.catch((error: unknown) => fail(error));
  }

  /** The reply of a member that has no identity. Undefined until the disk has been read. */
  hello(from: string, incarnation: string | undefined): HelloReply | undefined {
    const { config } = this.parts.member;
    const { name } = config;
    if (!this.diskState) return undefined;
    const { state = 'new', members } = config.initialCluster ?? {};
    // A hello also counts as a reply, so that both peers record each other as empty.
    const isInitialMember = members?.some((each) => each.name === from) ?? true;
    if (isInitialMember)
      this.replies.set(from, incarnation ? { name: from, incarnation } : { name: from, damaged: true });
    return this.diskState === 'empty' && state === 'new'
      ? { name, incarnation: this.parts.incarnation }
      : { name, damaged: true };
  }

  helloReply(reply: HelloReply): void {
    this.replies.set(reply.name, reply);
  }

  private async bootstrapOrJoin(disk: DiskState, found: Loaded | undefined): Promise<void> {
    const { member, incarnation, storage, run } = this.parts;
    const problem = this.damage?.problem ?? 'its data is missing';
    const identity = await findIdentity(member, incarnation, this.replies, {
      disk,
      noQuorum: () => this.report({ state: 'no quorum', problem }),
    });
    if (!identity || member.halted) return;
    // A quorum has committed the replacement, so the cluster holds every acknowledged write without this disk.
    const movedTo = disk === 'damaged' ? await storage.setAside() : undefined;
    if (disk === 'removed') await storage.wipe();
    const loaded = disk === 'empty' && found ? found : await storage.load();
    this.identity = identity;
    await storage.writeIdentity(identity);
    if (this.damage) this.report({ state: 'rejoined', problem, ...(movedTo && { movedTo }) });
    run(loaded);
  }

  private report(damage: Damage): void {
    if (damage.state === this.damage?.state) return;
    this.damage = damage;
    this.parts.trace.record({ gate: 'raft', intents: [{ type: 'reportDamage', message: describeDamage(damage) }] });
    this.parts.member.config.onDamage?.(damage);
  }
}
