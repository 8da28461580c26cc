// Plays one schedule: the program starts, and the user makes each change once the cluster has come to rest.
//
// Every run starts from the beginning, because a program's memory cannot be copied.
//
// Invariant: up to its last fault, a run in virtual time is the same as the run of the schedule without that fault.

import type { World } from '../../assignments/simulation/world.ts';
import type { Schedule } from '../faults.ts';
import { type Finding, Judge, type ObservedWrite, type Rules } from '../oracle/judge.ts';
import type { Outcome, Violation } from '../report.ts';
import { violationText } from '../text/violation-text.ts';
import { runBuiltIns } from './built-ins.ts';
import { CacheFaults } from './cache-faults.ts';
import { Outages } from './outages.ts';
import { type Pace, virtualPace } from './pace.ts';
import { Points } from './points.ts';
import { firstReplica, Replicas } from './replicas.ts';
import { requestHandler } from './requests.ts';
import type { SetUp } from './set-up.ts';
import type { Subject } from './subject.ts';
import { RefusedChange, User } from './user.ts';
import { WriteFaults } from './write-faults.ts';

/** The most writes for one of the user's changes, in the run without faults. */
const maxWrites = 1000;
const maxWritesOfOneObject = 200;
/** An error this long after the last write shows that the program's retries achieve nothing. */
const futileMs = 30_000;

export class Run {
  readonly judge: Judge;
  /** The last error that the program did not catch. */
  lastError: { message: string; line: number | undefined; time: number } | undefined;
  readonly #world: World;
  readonly #setUp: SetUp;
  readonly #points: Points;
  readonly #outages = new Outages();
  readonly #user: User;
  readonly #writes: WriteFaults;
  readonly #caches: CacheFaults;
  /** How many writes of one wait show that the cluster will not come to rest. */
  readonly #writeLimit: number;
  #replicas!: Replicas;
  #pace!: Pace;
  #violation: Violation | undefined;
  /** The time of the last change or fault, or of the last moment with an outage. */
  #quietSince = 0;

  constructor(world: World, setUp: SetUp, rules: Rules, schedule: Schedule) {
    this.#world = world;
    this.#setUp = setUp;
    this.judge = new Judge(rules, (finding) => this.#fail(finding));
    this.#writeLimit = rules.reference ? 50 + 3 * rules.reference.changes : maxWrites;
    this.#points = new Points(world, schedule, () => this.#disturb());
    this.#user = new User(world, setUp);
    this.#caches = new CacheFaults(this.#points, this.#outages, (object) => this.judge.names.identityOf(object));
    this.#writes = new WriteFaults({
      points: this.#points,
      outages: this.#outages,
      user: this.#user,
      replicas: () => this.#replicas,
      flush: () => world.sleep(0),
    });
  }

  /** Rejects for bad input, or for a defect of the engine. */
  async play(subject: Subject): Promise<Outcome> {
    const world = this.#world;
    const opened = await this.#open(subject);
    try {
      this.#replicas.start(firstReplica);
      await this.#finishChange();
      while (!this.#hasEnded && this.#user.hasNext) {
        if (await this.#beginChange()) await this.#finishChange();
        else if (!this.#hasEnded) return { faults: [], violation: undefined, points: [] };
      }
      if (world.error) throw world.error;
      // Runs what is still due at this instant, such as the recording of a violation.
      await world.simulation.run(0);
      const { faults, further } = this.#points;
      const violation = this.#violation;
      return { faults, violation, points: further, ...(violation && opened.log && { log: opened.log() }) };
    } finally {
      this.#replicas.stopAll();
      world.end();
      await opened.close?.();
    }
  }

  get #hasEnded(): boolean {
    return this.#violation !== undefined || this.#world.error !== undefined;
  }

  get #isInterrupted(): boolean {
    return this.#hasEnded || this.#user.isHurried;
  }

  async #open(subject: Subject) {
    const world = this.#world;
    const { resources, controllers } = this.#setUp;
    const [writes, caches] = [this.#writes, this.#caches];
    world.on('all', (write) => {
      const type = write.gone ? 'deletion' : write.old ? 'update' : 'creation';
      if (this.#observe(write)) caches.committed(write.revision, write.object, type);
    });
    runBuiltIns(world, controllers);
    const opened = await subject.open({
      world,
      isReference: this.judge.isReference,
      isUnfinished: () => this.#user.terminating !== undefined || this.judge.differs(this.#points.change),
      write: (sender, write) => writes.write(sender, write),
      observe: (write) => void this.#observe(write),
      onError: (message, line) => {
        this.lastError = { message, line, time: world.elapsed() };
      },
      onFailure: ({ message, line }) => this.#fail({ details: { type: 'programError', message } }, line),
    });
    this.#pace = opened.pace ?? virtualPace(world.simulation);
    this.#replicas = new Replicas(world, opened, {
      handle: requestHandler({ world, resources, names: this.judge.names, writes, caches }),
      onRestart: (name) => {
        this.#points.restarted();
        caches.reset(name);
        caches.startsOlder(name, this.#points.name(`${name} restart`));
      },
    });
    return opened;
  }

  /** Returns whether the write counts as activity. */
  #observe(write: ObservedWrite): boolean {
    const call = write.replica ? this.#world.recording?.call : undefined;
    const time = this.#world.elapsed();
    const isActivity = this.judge.observe({ ...write, call, time }, this.#points.change, this.#points.faults);
    this.#writes.changed(write.replica, isActivity);
    if (isActivity) this.#disturb();
    return isActivity;
  }

  /** After a change or a fault, the program gets its full time to react. */
  #disturb(): void {
    this.#quietSince = this.#world.elapsed();
    this.#pace.changed();
  }

  /** False if the change was refused only because it came early, so that the schedule cannot occur. */
  async #beginChange(): Promise<boolean> {
    const isEarly = this.#user.isHurried || this.#outages.isActive;
    this.#points.nextChange();
    try {
      await this.#pace.finish(this.#user.makeNext());
      return true;
    } catch (error) {
      if (isEarly && error instanceof RefusedChange) return false;
      throw error;
    }
  }

  /** Returns when the user is to make the next change. */
  async #finishChange(): Promise<void> {
    while (true) {
      if (!this.#outages.isActive) await this.#settle();
      if (this.#outages.isActive) await this.#pace.endure(this.#endOfWait());
      if (this.#isInterrupted) return;
      const mustWaitAgain = this.#outages.isActive ? await this.#endOutage() : this.#judgeSettled();
      if (!mustWaitAgain) return;
    }
  }

  /** Ends a wait that starts now before the cluster is at rest: it is interrupted, or has had too many writes. */
  #endOfWait(): () => boolean {
    const { judge } = this;
    const limit = judge.changes + this.#writeLimit;
    // A run with faults has the much lower limit that it has learned from the one without.
    const objectLimit = judge.isReference ? maxWritesOfOneObject : Number.POSITIVE_INFINITY;
    return () => this.#isInterrupted || judge.changes > limit || judge.mostChanges > objectLimit;
  }

  /** Waits until the cluster is at rest, or an outage begins. */
  async #settle(): Promise<void> {
    const isCutShort = this.#endOfWait();
    const isInTime = await this.#pace.settle(() => isCutShort() || this.#outages.isActive);
    if (this.#isInterrupted || this.#outages.isActive) return;
    if (!isInTime || isCutShort()) this.judge.reportEndlessWrites();
  }

  /** False if instead the outages last through the next change. */
  async #endOutage(): Promise<boolean> {
    const [points, outages] = [this.#points, this.#outages];
    this.#quietSince = this.#world.elapsed();
    if (!this.#user.canContinue) {
      outages.endNext(Number.POSITIVE_INFINITY);
      return true;
    }
    if (!outages.isDue(points.change)) {
      await this.#pace.stall(this.#endOfWait());
      return false;
    }
    if (this.#occursAtRest('early')) return false;
    outages.endNext(points.change);
    return true;
  }

  /** True if a further fault has occurred in the settled cluster. */
  #judgeSettled(): boolean {
    const points = this.#points;
    const stuck = this.#user.terminating;
    if (stuck) this.judge.reportStuckDeletion(stuck);
    this.judge.settle(points.change);
    // Before the last change, the program may be waiting for an object that the user has yet to create.
    const error = this.#user.hasNext ? undefined : this.lastError;
    if (error && error.time > this.#quietSince + futileMs)
      this.#fail({ details: { type: 'endlessErrors', message: error.message } }, error.line);
    if (this.#hasEnded) return false;
    points.recovered();
    return this.#injectAtRest();
  }

  #injectAtRest(): boolean {
    const [points, replicas] = [this.#points, this.#replicas];
    if (this.#occursAtRest('crash')) replicas.crash(firstReplica);
    else if (this.#user.canContinue && this.#occursAtRest('down'))
      this.#outages.add(points.change + 1, replicas.kill(firstReplica));
    else if (this.#caches.startsOlder(firstReplica, points.name('at rest'))) {
      points.restarted();
      replicas.stop(firstReplica);
      replicas.start(firstReplica);
    } else return false;
    return true;
  }

  #occursAtRest(kind: 'crash' | 'down' | 'early'): boolean {
    return this.#points.occurs(kind, this.#points.name(`${kind} at rest`), { name: firstReplica }, () => ({ kind }));
  }

  #fail({ details, object, field, call }: Finding, line = call?.lines[0]): void {
    if (this.#violation) return;
    const { recording, simulation } = this.#world;
    const violation = { ...details, change: this.#points.change, time: this.#world.elapsed(), line };
    this.#violation = violation;
    const source = call ?? (line ? recording?.newCall([line]) : undefined);
    const message = violationText(violation, this.#points.faults.length);
    // The API server records the commit that caused it later in this instant.
    simulation.after(0, () => recording?.violation(message, { object, field }, source));
  }
}
