// Replays history at reading speed. Each scene has a caption, the cluster state at that time and the recorded traffic
// between processes.
//
// Invariant: it shows only what the log and etcd hold, in order, and changes nothing.

import { isYours } from '../../base/trace/event.ts';
import { learnerSettings } from '../../cluster/storage/index.ts';
import { type Scene, scenesOf } from '../../explain/narrate/scenes.ts';
import type { Features } from '../state/features.ts';
import { later } from '../state/page-time.ts';
import type { ViewId } from '../state/view-ids.ts';
import { type Rewind, rewindOf } from './rewind.svelte.ts';

type Dependencies = Pick<
  Features,
  'clock' | 'connection' | 'diagnostics' | 'dialogs' | 'faults' | 'files' | 'layout' | 'lists' | 'traffic'
>;

const minute = 60_000;
/** The number of scenes above which a replay is shortened. */
const maxScenes = 12;
/** Writes within this many cluster ms count as one action of the user. */
const oneAction = 3000;
/** Reading time for a caption, in real ms: a fixed part and a part per character. */
const readingBaseMs = 1100;
const readingMsPerCharacter = 48;
/** The first scene's traffic starts this many cluster ms before the scene. */
const leadInMs = 100;
const maxEventsDrawn = 60;

export const speeds = [0.5, 1, 2, 4];

/** Drops the scenes before the user's last action, if there is one. */
function sinceLastAction(scenes: readonly Scene[]): readonly Scene[] {
  const byUser = scenes.filter(({ events }) => events.some(isYours));
  const lastWrite = byUser.at(-1)?.from ?? 0;
  const first = byUser.find((scene) => lastWrite - scene.from < oneAction);
  return first ? scenes.slice(scenes.indexOf(first)) : scenes;
}

export class Replay {
  scenes = $state.raw<readonly Scene[]>([]);
  at = $state(0);
  playing = $state(false);
  speed = $state(learnerSettings.get('replay-speed') ?? 1);
  /** The user has seen a replay, so none starts automatically. */
  known = $state(learnerSettings.get('replay-known') ?? false);
  /** Started automatically: takes no focus, and closes when done or when the user does something else. */
  automatic = $state(false);
  readonly #page: Dependencies;
  readonly #rewind: Rewind;
  #cancel = () => {};
  /** Counts requests for a frame, to ignore the superseded ones. */
  #requests = 0;
  #viewBefore: ViewId | undefined;

  constructor(page: Dependencies) {
    this.#page = page;
    this.#rewind = rewindOf(page);
  }

  /** The scene whose revision the page shows. It lags `at` while the next revision is being read. */
  get scene(): Scene | undefined {
    return this.scenes.find(({ events }) => events === this.#page.connection.past?.frame);
  }

  /** Plays the user's first action on the object graph, and returns to the current view afterwards. */
  introduce(from: number, automatic = false): void {
    const { layout } = this.#page;
    this.start(from, automatic);
    if (!this.playing) return;
    this.#viewBefore = layout.view;
    layout.showView('objects');
  }

  /**
   * Plays the minute that ends at the viewed time, or at the last thing that happened; with `from`, everything since
   * then.
   */
  start(from?: number, automatic = false): void {
    const log = this.#page.connection.cluster?.trace;
    if (!log) return;
    this.known = true;
    learnerSettings.set('replay-known', true);
    this.automatic = automatic;
    const until = this.#page.connection.past?.time ?? Number.POSITIVE_INFINITY;
    const all = scenesOf(
      log.events().filter(({ time }) => time <= until && time >= (from ?? 0)),
      log,
    );
    const since = from ?? (all.at(-1)?.from ?? 0) - minute;
    const scenes = all.filter((scene) => scene.from >= since);
    const isBusyMinute = from === undefined && scenes.length > maxScenes;
    this.scenes = isBusyMinute ? sinceLastAction(scenes) : scenes;
    this.playing = this.scenes.length > 0;
    if (!this.playing) this.#rewind.report('Nothing to replay: nothing has happened since you opened the page.');
    this.go(0);
  }

  /** Shows a scene; beyond the last one the replay pauses. */
  go(to: number): void {
    this.#cancel();
    this.at = Math.max(0, Math.min(to, this.scenes.length - 1));
    const scene = this.scenes[this.at];
    if (scene) void this.#show(scene);
  }

  async #show(scene: Scene): Promise<void> {
    const request = ++this.#requests;
    const revision = scene.revision || (this.#rewind.history.oldest?.revision ?? 0);
    await this.#rewind.show({ revision, time: scene.time, frame: scene.events });
    if (request !== this.#requests) return;
    if (this.scene !== scene) this.playing = false;
    else if (this.#page.layout.view === 'cluster') this.#draw(scene);
    if (!this.playing) return;
    const last = this.at === this.scenes.length - 1;
    const readingMs = readingBaseMs + (scene.text + scene.meanwhile).length * readingMsPerCharacter;
    this.#cancel = later(readingMs / this.speed, () => {
      if (!last) this.go(this.at + 1);
      else if (this.automatic) this.stop();
      else this.playing = false;
    });
  }

  /** Draws the traffic between processes during a scene. */
  #draw(scene: Scene): void {
    const { cluster, etcdLeader, etcdNow } = this.#page.connection;
    const { traffic } = this.#page;
    if (!cluster) return;
    const before = this.scenes[this.at - 1]?.time ?? scene.from - leadInMs;
    const events = cluster.trace
      .events()
      .filter(({ time }) => time > Math.min(before, scene.from - 1) && time <= scene.time);
    traffic.draw(events.slice(0, maxEventsDrawn), cluster.trace, { leader: etcdLeader, members: Object.keys(etcdNow) });
  }

  toggle(): void {
    this.playing = !this.playing;
    // Restart if at the end.
    this.go(this.playing && this.at === this.scenes.length - 1 ? 0 : this.at);
  }

  step(by: -1 | 1): void {
    this.playing = false;
    this.go(this.at + by);
  }

  setSpeed(speed: number): void {
    this.speed = speed;
    learnerSettings.set('replay-speed', speed);
    this.go(this.at);
  }

  stop(): void {
    this.#cancel();
    this.playing = false;
    this.automatic = false;
    this.scenes = [];
    this.#requests++;
    const { layout } = this.#page;
    if (this.#viewBefore && layout.view === 'objects') layout.view = this.#viewBefore;
    this.#viewBefore = undefined;
    this.#rewind.now();
  }
}
