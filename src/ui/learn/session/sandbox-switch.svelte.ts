// Moves the open lesson to another sandbox: a new one, a copy or an earlier attempt. That reloads the page.

import { messageOf } from '../../../base/lib/errors.ts';
import type { Sandbox } from '../../../cluster/sandbox/kinds.ts';
import { sandboxUrl } from '../../../cluster/storage/index.ts';
import type { ClusterPlan } from '../../../lessons/runner/cluster-plan.ts';
import type { PlacedLesson } from '../../../lessons/sandboxes/placement.ts';
import { leaveFor } from '../../sandboxes/sandboxes.svelte.ts';
import type { Features } from '../../state/features.ts';
import { lessonHash } from './lesson-url.ts';

type Dependencies = Pick<Features, 'connection' | 'files'>;

interface Target {
  lesson: PlacedLesson;
  plan: ClusterPlan;
}

interface OpenLesson {
  /** The step that the URL named. */
  requestedStep(): string | undefined;
  shownStep(): string | undefined;
  /** The other sandbox is ready, so the run in this one must end. */
  onReady(): void;
  /** The lesson continues in a new tab. */
  onNewTab(): void;
  /** The page could not leave this sandbox. */
  onFailure(problem: string): void;
}

const loadPlacement = () => import('../../../lessons/sandboxes/placement.ts');
const loadFormerWork = () => import('../../../lessons/sandboxes/former-work.ts');
const loadReset = () => import('../../../lessons/sandboxes/reset.ts');

export class SandboxSwitch {
  /** The open lesson and the sandbox that it needs, once both are known. */
  target = $state.raw<Target | undefined>();
  /** The page is preparing another sandbox for the lesson, and will then load it. */
  isSwitching = $state(false);
  /** Why the other sandbox could not be prepared. */
  error = $state.raw<unknown>();
  readonly #page: Dependencies;
  readonly #open: OpenLesson;

  constructor(page: Dependencies, open: OpenLesson) {
    this.#page = page;
    this.#open = open;
  }

  /** Sets the lesson to move, and cancels a switch that is under way. */
  setLesson(target: Target | undefined): void {
    this.target = target;
    this.isSwitching = false;
    this.error = undefined;
  }

  /** Creates a sandbox for the lesson and switches to it. */
  create(): Promise<void> {
    return this.#enter(
      async ({ lesson, plan }) => (await loadPlacement()).ensureLessonSandbox(lesson, plan),
      this.#open.requestedStep(),
    );
  }

  /** Continues in another sandbox that has the lesson. */
  chooseCopy(sandbox: string): Promise<void> {
    return this.#enter(async ({ lesson }) => {
      (await loadPlacement()).chooseCopy(lesson, sandbox);
      return sandbox;
    }, this.#open.requestedStep());
  }

  /** Continues in the lesson's former sandbox, with the images that it has now. */
  adopt(sandbox: Sandbox): Promise<void> {
    return this.#enter(async ({ plan }) => {
      (await loadFormerWork()).adoptSandbox(sandbox, plan);
      return sandbox.id;
    });
  }

  /** Starts the lesson again in a new sandbox. This attempt is kept. */
  reset(): Promise<void> {
    return this.#enter(async ({ lesson, plan }) => (await loadReset()).resetLesson(lesson, plan));
  }

  /** Leaves a sandbox that other lessons share for a new one, with the progress and the lesson's files. */
  moveToOwnSandbox(): Promise<void> {
    return this.#enter(async ({ lesson, plan }) => {
      await this.#page.files.flush();
      return (await loadReset()).moveToOwnSandbox(lesson, plan);
    }, this.#open.shownStep());
  }

  /** Continues the earlier attempt in `sandbox`. The current one is kept. */
  bringBack(sandbox: string): Promise<void> {
    return this.#enter(async ({ lesson }) => {
      (await loadReset()).bringBackAttempt(lesson, sandbox);
      return sandbox;
    });
  }

  /** Switches to the sandbox whose ID `prepare` returns. */
  async #enter(prepare: (target: Target) => Promise<string>, step?: string): Promise<void> {
    const target = this.target;
    if (!target || this.isSwitching) return;
    this.isSwitching = true;
    this.error = undefined;
    try {
      const sandbox = await prepare(target);
      if (target !== this.target) return;
      this.#open.onReady();
      this.switchTo(sandbox, lessonHash(target.lesson.id, step));
    } catch (error) {
      if (target !== this.target) return;
      this.isSwitching = false;
      this.error = error;
    }
  }

  /** Loads a sandbox that exists, with `hash` as the URL fragment. */
  switchTo(sandbox: string, hash: string): void {
    // This tab stays attached to the Docker cluster. Browsers allow a new tab only just after a click.
    if (this.#page.connection.cluster?.dockerLink?.state === 'connected' && navigator.userActivation?.isActive) {
      window.open(sandboxUrl(sandbox, hash), '_blank', 'noopener');
      this.#open.onNewTab();
      return;
    }
    this.isSwitching = true;
    const target = this.target;
    const isCancelled = () => target !== this.target;
    // Replaces the history entry: it names the lesson, so the Back button would switch again.
    leaveFor(this.#page, sandbox, hash, { replace: true, isCancelled }).catch((error) =>
      this.#open.onFailure(`Switching to its sandbox failed: ${messageOf(error)}.`),
    );
  }
}
