// The open lesson: opens it in the right sandbox, runs it on the page's cluster and closes it.
// Invariant: the URL names the place in Learn that is shown, or else the step or exam.

import { currentSandbox, findSandbox, type Sandbox } from '../../../cluster/storage/sandboxes/list.ts';
import { ownIdPrefix, siteCourse } from '../../../cluster/storage/site/course.ts';
import { currentId } from '../../../lessons/progress/former-ids.ts';
import { type Answer, progressKey, readProgress } from '../../../lessons/render/view.ts';
import type { ClusterPlan } from '../../../lessons/runner/cluster-plan.ts';
import type { FormerWork } from '../../../lessons/sandboxes/former-work.ts';
import type { Resumption } from '../../../lessons/sandboxes/placement.ts';
import { messageOf } from '../../../lib/errors.ts';
import { leaveFor } from '../../sandboxes/sandboxes.svelte.ts';
import { ownPaper } from '../../state/exam-mode.svelte.ts';
import type { Features } from '../../state/features.ts';
import { onOtherTab, readStored, removeStored, writeStored } from '../../state/local-storage.ts';
import { pageNow, repeat } from '../../state/page-time.ts';
import type { LessonCatalog, LessonRun, LessonView } from './catalog.ts';
import { LessonImports } from './lesson-imports.svelte.ts';
import { LessonPanes, type PaneDependencies } from './lesson-panes.ts';
import { findStep, isFromOtherSandbox, lessonHash, type Place, parseHash, places, setHash } from './lesson-url.ts';

type Dependencies = PaneDependencies & Pick<Features, 'commands' | 'faults'>;

/** Why a lesson opens: it was chosen, it was open at the last visit, or the learner agreed to continue it here. */
type Intent = 'open' | 'restore' | 'continue';

export class LessonSession {
  readonly catalog: LessonCatalog;
  readonly imports: LessonImports;
  readonly panes: LessonPanes;
  view = $state.raw<LessonView | undefined>();
  /** The lesson's own cluster, if it needs one. */
  plan = $state.raw<ClusterPlan | undefined>();
  resumption = $state.raw<Resumption | undefined>();
  formerWork = $state.raw<FormerWork | undefined>();
  /** Why the lesson's sandbox could not be created. */
  sandboxError = $state.raw<unknown>();
  /** Why no lesson could be opened. */
  problem = $state('');
  /** A step that the URL named and the lesson does not have. */
  unknownStep = $state('');
  busy = $state<'' | 'reset' | 'show' | 'create'>('');
  /** A reset has stopped at a name conflict. */
  isResetBlocked = $state(false);
  waiting = $state(false);
  /** The current step's answers are shown regardless of progress. */
  revealed = $state(false);
  /** The place that Learn shows, or '' if it is closed. */
  overview = $state<Place | ''>('');
  /** The exam or result that the column shows in place of a lesson, as in the URL fragment. */
  exam = $state('');
  readonly #page: Dependencies;
  #run: LessonRun | undefined;
  #dispose: (() => void) | undefined;
  #id = $state('');
  #requestedStep: string | undefined;
  /** Incremented to cancel a lesson that is still loading. */
  #generation = 0;

  constructor(catalog: LessonCatalog, page: Dependencies) {
    this.catalog = catalog;
    this.imports = new LessonImports(catalog, (removed) => {
      if (this.#id === removed) this.close();
    });
    this.#page = page;
    this.panes = new LessonPanes(page, this);
  }

  /** The lesson is changing the cluster or waiting for confirmation, so no other operation may start. */
  get isBusy(): boolean {
    return this.busy !== '' || this.view?.state === 'loading' || this.view?.hasConflict === true;
  }

  /** Opens a lesson, once the API server responds. */
  open(name: string, step?: string, intent: Intent = 'open'): void {
    const id = currentId(name);
    if (this.overview && this.view?.id === id && !step) {
      this.showOverview(false);
      this.#showColumn();
      return;
    }
    if (this.overview || !location.hash) setHash(lessonHash(id, step), true);
    this.overview = '';
    this.#load(id, step, intent);
  }

  /** Unlike `open`, this leaves Learn open. */
  #load(id: string, step: string | undefined, intent: Intent): void {
    this.close(false);
    this.#id = id;
    this.#requestedStep = step;
    this.problem = '';
    this.waiting = true;
    this.#page.editorState.awaitsLesson = true;
    this.#showColumn();
    const stop = repeat(100, () => {
      // in a lesson's own sandbox, the learner may have to repair the API server
      if (!(currentSandbox.isolated ? this.#page.connection.cluster : this.#page.lists.serving)) return;
      stop();
      void this.#begin(id, intent).then(() => this.panes.updateAssistance());
    });
    this.#dispose = stop;
  }

  openExam(exam: string): void {
    setHash(`#${exam}`, this.overview !== '');
    this.overview = '';
    this.close(false);
    this.exam = exam;
    this.#showColumn();
  }

  #showColumn(): void {
    this.#page.layout.lessonOpen = true;
    this.#page.layout.show('lesson');
    this.#page.layout.save();
  }

  /**
   * Opens the lesson in the URL, or else the one that was last open. Returns a function that stops tracking the URL.
   */
  connect(): () => void {
    const follow = (event?: HashChangeEvent) => {
      if (parseHash(location.hash) && isFromOtherSandbox()) setHash(this.#stepHash());
      const at = parseHash(location.hash);
      const [, address] = /^#lessons(?:\/(.+))?$/.exec(location.hash) ?? [];
      this.overview = places.find((place) => location.hash.startsWith(`#${place}`)) ?? '';
      // not `location.hash`, which is also empty once a class or sandbox link has been read
      if (event && !event.newURL.includes('#') && (this.#id || this.exam)) this.close();
      if (address) this.imports.address = address;
      if (location.hash.startsWith('#exam/')) this.openExam(location.hash.slice(1));
      if (!at) return;
      if (at.id !== this.#id || !this.#page.layout.lessonOpen) this.open(at.id, at.step);
      else if (at.step !== undefined) this.#followStep(at.step);
    };
    follow();
    const last = readStored<string>('lesson-open', '');
    // a course's sandbox can be opened without the course
    const isAvailable = last && this.#page.layout.whole && (siteCourse || !last.startsWith(ownIdPrefix));
    if (!parseHash(location.hash) && !this.exam) {
      if (ownPaper) {
        this.exam = ownPaper;
        this.#showColumn();
      }
      // earlier releases stored this only in the layout, which all sandboxes share
      else if (isAvailable && readStored('lesson-shown', this.#page.layout.lessonOpen))
        this.#load(currentId(last), undefined, 'restore');
      else this.#page.layout.lessonOpen = false;
    }
    addEventListener('hashchange', follow);
    const unwatch = onOtherTab((key) => key.startsWith('lessons-') && void this.imports.refresh());
    return () => {
      removeEventListener('hashchange', follow);
      unwatch();
      this.imports.disconnect();
    };
  }

  /** Opens Learn at a place, or closes it. `true` means the course. */
  showOverview(place: Place | boolean = true): void {
    this.overview = place === true ? 'lessons' : place || '';
    setHash(this.overview ? `#${this.overview}` : this.#stepHash(), true);
  }

  #stepHash(): string {
    if (this.exam) return `#${this.exam}`;
    return this.#id ? lessonHash(this.#id, this.#stepName ?? this.#requestedStep) : '';
  }

  get #stepName(): string | undefined {
    return this.view?.links[this.view.step]?.name;
  }

  /** Shows the step that a URL names, once the lesson has loaded. */
  #followStep(step: string): void {
    this.#requestedStep = step;
    if (!this.#run) return;
    const { id, links, step: current } = this.#run.view;
    const index = findStep(links, step);
    // replaces the history entry, or the Back button would return to it and be redirected
    if (!this.overview) setHash(lessonHash(id, (links[index] ?? links[current])?.name));
    this.#run.goTo(index);
    this.unknownStep = index < 0 ? step : '';
  }

  async #begin(id: string, intent: Intent): Promise<void> {
    const cluster = this.#page.connection.cluster;
    if (!cluster) return;
    const generation = this.#generation;
    try {
      const imported = await this.imports.load();
      if (generation !== this.#generation) return;
      const record = this.imports.find(id);
      if (record && record.id !== id) return this.#load(record.id, this.#requestedStep, intent);
      const [plan, lessons, { placeLesson, formerSandboxOf }, { createRunHost }] = await Promise.all([
        this.catalog.plan?.(id, imported),
        record ? this.catalog.read([record]).then((read) => read.lessons) : this.catalog.list(),
        import('../../../lessons/sandboxes/placement.ts'),
        import('./run-host.ts'),
      ]);
      if (generation !== this.#generation) return;
      this.plan = plan;
      const host = createRunHost(this.#page, cluster, {
        hasOwnCluster: plan !== undefined,
        source: this.source,
      });
      const place = placeLesson(lessons.find((each) => each.id === id) ?? { id, title: id, tasks: [] }, plan, host);
      // switching to a sandbox must not set up or clean up a lesson in it
      if (intent === 'restore' && place.kind !== 'ask' && !(place.kind === 'here' && place.isCurrent))
        return this.close();
      if (place.kind === 'switch') return this.#switchTo(place.id, this.#requestedStep);
      const asks = place.kind === 'create' || (place.kind === 'ask' && intent !== 'continue');
      const former = formerSandboxOf(id, plan, host);
      if (former) {
        const { sandbox, isNewHere } = former;
        const { copyLessonFiles, differsOnlyInImages } = await import('../../../lessons/sandboxes/former-work.ts');
        // if either fails, the learner is still told where the work is
        const canContinue =
          place.kind === 'create' && plan && (await differsOnlyInImages(sandbox, id, plan).catch(() => false));
        const copies = !asks && isNewHere && !cluster.readOnly;
        const isCopied = copies && (await copyLessonFiles(id, sandbox, this.#page.files.tree).catch(() => false));
        if (generation !== this.#generation) return;
        this.formerWork = { sandbox, canContinue, isCopied };
      }
      if (asks) {
        if (place.kind === 'ask') this.resumption = place.resumption;
        this.waiting = false;
        return;
      }
      writeStored('lesson-open', id);
      writeStored('lesson-shown', true);
      const run = await this.catalog.open(id, host, imported);
      if (generation !== this.#generation) {
        run.close();
        return;
      }
      this.#run = run;
      this.waiting = false;
      if (this.#requestedStep) this.#followStep(this.#requestedStep);
      let shown = -1;
      const unsubscribe = run.subscribe((view) => {
        // a script, or the previous lesson's cleanup, may have changed the faults
        if (!this.view || view.shown !== this.view.shown || view.state !== this.view.state) this.#page.faults.read();
        this.view = view;
        this.panes.updateAssistance();
        if (view.step === shown) return;
        this.revealed = false;
        if (shown >= 0) this.unknownStep = '';
        if (!this.overview) setHash(this.#stepHash(), shown >= 0);
        shown = view.step;
        this.panes.prepareStep(view);
      });
      // reopen the lesson when the cluster moves between tabs
      const stop = repeat(1000, () => {
        if (this.#page.connection.cluster && this.#page.connection.cluster !== cluster)
          this.#load(id, this.#stepName, 'open');
      });
      this.#dispose = () => {
        unsubscribe();
        stop();
      };
      this.panes.giveFiles(false, place.kind === 'here' && place.hasPassedHere);
      this.panes.prepareStep(run.view);
    } catch (error) {
      if (generation !== this.#generation) return;
      this.waiting = false;
      this.problem = messageOf(error);
    }
  }

  get id(): string {
    return this.#id;
  }

  /** Where the lesson was imported from. */
  get source(): string | undefined {
    return this.imports.find(this.#id)?.source;
  }

  /** Continues a half-finished lesson in the sandbox that has its objects, or else here. */
  resume(sandbox?: string): void {
    if (sandbox && findSandbox(sandbox)) this.#switchTo(sandbox, this.#requestedStep);
    // if another tab has deleted that sandbox, ask again
    else this.open(this.#id, this.#requestedStep, sandbox ? 'open' : 'continue');
  }

  /** Creates a sandbox for the lesson and switches to it. Earlier ones are kept. */
  createSandbox({ resetProgress = false } = {}): Promise<void> {
    return this.#enter(
      async (plan) => (await import('../../../lessons/sandboxes/placement.ts')).createLessonSandbox(plan),
      resetProgress,
    );
  }

  /** Continues in the lesson's former sandbox, with the images that it has now. */
  adoptSandbox(sandbox: Sandbox): Promise<void> {
    return this.#enter(async (plan) => {
      await (await import('../../../lessons/sandboxes/former-work.ts')).adoptSandbox(sandbox, plan);
      return sandbox.id;
    });
  }

  async #enter(prepare: (plan: ClusterPlan) => Promise<string>, resetProgress = false): Promise<void> {
    const { plan } = this;
    if (!plan || this.busy) return;
    const generation = this.#generation;
    this.busy = 'create';
    this.sandboxError = undefined;
    try {
      const sandbox = await prepare(plan);
      if (generation !== this.#generation) return;
      this.#run?.close();
      if (resetProgress)
        writeStored(progressKey(this.#id, this.source), readProgress({ started: true, began: pageNow(), sandbox }));
      this.#switchTo(sandbox);
    } catch (error) {
      if (generation !== this.#generation) return;
      this.busy = '';
      this.sandboxError = error;
    }
  }

  #switchTo(sandbox: string | undefined, step?: string): void {
    // the Back button must not switch again
    setHash('');
    leaveFor(this.#page, sandbox, lessonHash(this.#id, step)).catch((error) => {
      this.close(false);
      this.problem = `Switching to its sandbox failed: ${messageOf(error)}.`;
    });
  }

  verify(): void {
    void this.#run?.verify?.();
  }

  pass(task: string): void {
    this.#run?.pass?.(task);
  }

  stopScript(task?: string): void {
    this.#run?.stopScript?.(task);
  }

  goTo(step: number): void {
    this.#run?.goTo(step);
  }

  answer(question: string, choice: Answer): void {
    this.#run?.answer(question, choice);
  }

  submit(task: string, answer: string): void {
    this.#run?.submit(task, answer);
  }

  replace(): void {
    void (this.isResetBlocked ? this.reset(true) : this.#run?.replace());
  }

  keepObjects(keeps: boolean): void {
    this.#run?.keepObjects(keeps);
  }

  async reset(replace = false): Promise<void> {
    if (this.plan) return this.createSandbox({ resetProgress: true });
    const run = this.#run;
    this.busy = 'reset';
    await run?.reset(replace);
    this.#page.faults.read();
    // another lesson may have been opened in the meantime
    if (this.#run !== run) return;
    this.isResetBlocked = this.view?.hasConflict === true;
    if (!this.isResetBlocked) {
      this.panes.giveFiles(true);
      if (this.view) this.panes.prepareStep(this.view);
    }
    this.busy = '';
  }

  async show(): Promise<void> {
    const run = this.#run;
    this.busy = 'show';
    await run?.show();
    this.#page.faults.read();
    if (this.#run === run) this.busy = '';
  }

  close(exit = true): void {
    this.#dispose?.();
    this.#run?.close();
    this.#dispose = undefined;
    this.#run = undefined;
    this.isResetBlocked = false;
    this.#generation++;
    this.busy = '';
    this.#id = '';
    this.exam = '';
    this.unknownStep = '';
    this.view = undefined;
    this.plan = undefined;
    this.resumption = undefined;
    this.formerWork = undefined;
    this.sandboxError = undefined;
    this.waiting = false;
    this.panes.updateAssistance();
    this.#page.editorState.highlightedField = undefined;
    if (!exit) return;
    if (ownPaper) {
      this.openExam(ownPaper);
      return;
    }
    removeStored('lesson-open');
    if (!this.overview) setHash('', true);
    this.#page.layout.closed('lesson');
    this.#page.layout.lessonOpen = false;
    this.#page.layout.save();
  }
}
