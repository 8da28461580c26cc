// The open lesson: finds its sandbox, runs it on the page's cluster and closes it.
// Invariant: the URL names the place in Learn that is shown, or else the step or exam.

import { messageOf } from '../../../base/lib/errors.ts';
import { ownIdPrefix, siteCourse } from '../../../cluster/browser/site.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { findSandbox, readStored, removeStored, writeStored } from '../../../cluster/storage/index.ts';
import { currentId } from '../../../lessons/progress/former-ids.ts';
import type { Answer } from '../../../lessons/render/view.ts';
import type { ClusterPlan } from '../../../lessons/runner/cluster-plan.ts';
import type { FormerWork } from '../../../lessons/sandboxes/former-work.ts';
import type { Resumption } from '../../../lessons/sandboxes/placement.ts';
import { ownPaper } from '../../state/exam-mode.svelte.ts';
import type { Features } from '../../state/features.ts';
import { repeat } from '../../state/page-time.ts';
import type { LessonCatalog, LessonRun, LessonView } from './catalog.ts';
import { LessonImports } from './lesson-imports.svelte.ts';
import { LessonPanes, type PaneDependencies } from './lesson-panes.ts';
import { findStep, lessonHash, type Place, parseHash, places, setHash } from './lesson-url.ts';
import type { LocatedLesson } from './locate.ts';
import { SandboxSwitch } from './sandbox-switch.svelte.ts';

type Dependencies = PaneDependencies & Pick<Features, 'commands' | 'faults'>;

/** Why a lesson opens: it was chosen, it was open at the last visit, or the learner agreed to continue it here. */
type Intent = 'open' | 'restore' | 'continue';

const clusterStartPollMs = 50;
const clusterMovePollMs = 1000;

const loadLocate = () => import('./locate.ts');
const loadFormerWork = () => import('../../../lessons/sandboxes/former-work.ts');
const loadRunHost = () => import('./run-host.ts');

export class LessonSession {
  readonly catalog: LessonCatalog;
  readonly imports: LessonImports;
  readonly panes: LessonPanes;
  readonly sandbox: SandboxSwitch;
  view = $state.raw<LessonView | undefined>();
  /** The sandbox that the open lesson needs, once that is known. */
  plan = $state.raw<ClusterPlan | undefined>();
  resumption = $state.raw<Resumption | undefined>();
  /** This sandbox was opened by name, and holds an attempt that a reset has replaced. */
  showsEarlierAttempt = $state(false);
  formerWork = $state.raw<FormerWork | undefined>();
  /** Why no lesson could be opened. */
  problem = $state('');
  /** A step that the URL named and the lesson does not have. */
  unknownStep = $state('');
  /** A lesson is being opened. */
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
    this.sandbox = new SandboxSwitch(page, {
      requestedStep: () => this.#requestedStep,
      shownStep: () => this.#stepName,
      onReady: () => this.#run?.close(),
      onNewTab: () => this.close(),
      onFailure: (problem) => {
        this.close(false);
        this.problem = problem;
      },
    });
  }

  /** The lesson is changing the cluster or the sandbox, so no other operation may start. */
  get isBusy(): boolean {
    return this.sandbox.isSwitching || this.view?.state === 'loading' || this.view?.solution?.stage === 'applying';
  }

  /** Opens a lesson. Unless its sandbox is this one, that reloads the page. */
  open(name: string, step?: string, intent: Intent = 'open'): void {
    const id = currentId(name);
    if (this.overview && this.view?.id === id && !step) {
      this.showOverview(false);
      this.#showColumn();
      return;
    }
    if (parseHash(location.hash)?.id !== id) setHash(lessonHash(id, step), true);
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
    const generation = this.#generation;
    const isCancelled = () => generation !== this.#generation;
    this.#begin(id, intent, isCancelled)
      .catch((error) => {
        if (isCancelled()) return;
        this.waiting = false;
        this.problem = messageOf(error);
      })
      .then(() => this.panes.updateAssistance());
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
      const at = parseHash(location.hash);
      const [, address] = /^#lessons(?:\/(.+))?$/.exec(location.hash) ?? [];
      this.overview = places.find((place) => location.hash.startsWith(`#${place}`)) ?? '';
      // The event's URL decides, because `location.hash` is also empty once a class or sandbox link has been read.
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
      // Earlier releases stored no 'lesson-shown'. They had only the layout, which all sandboxes share.
      else if (isAvailable && readStored('lesson-shown', this.#page.layout.lessonOpen))
        this.#load(currentId(last), undefined, 'restore');
      else this.#page.layout.lessonOpen = false;
    }
    addEventListener('hashchange', follow);
    const unwatch = this.imports.connect();
    return () => {
      removeEventListener('hashchange', follow);
      unwatch();
    };
  }

  /** Opens Learn at a place, or closes it. `true` means the course. */
  showOverview(place: Place | boolean = true): void {
    if (place === true) this.overview = 'lessons';
    else this.overview = place || '';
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

  async #begin(wanted: string, intent: Intent, isCancelled: () => boolean): Promise<void> {
    const located = await (await loadLocate()).locateLesson(wanted, this.catalog, this.imports);
    const { lesson, plan, place, formerWork, needsOffer, isEarlierAttempt } = located;
    if (isCancelled()) return;
    const isElsewhere = place.kind === 'switch' || place.kind === 'create';
    // Restoring the last open lesson must not take the learner out of the sandbox that they loaded.
    const staysHere = intent === 'restore' && isElsewhere;
    if (staysHere && !isEarlierAttempt) return this.close();
    this.#id = lesson.id;
    this.sandbox.setLesson({ lesson, plan });
    this.plan = plan;
    this.formerWork = formerWork;
    if (staysHere) {
      this.showsEarlierAttempt = true;
      this.waiting = false;
      return;
    }
    if (place.kind === 'switch') return this.sandbox.switchTo(place.id, lessonHash(lesson.id, this.#requestedStep));
    if (place.kind === 'create') {
      if (!needsOffer) await this.sandbox.create();
      // the pane now shows the offer, or why the sandbox could not be created
      if (!isCancelled() && !this.sandbox.isSwitching) this.waiting = false;
    } else if (place.kind === 'ask' && intent !== 'continue') {
      this.resumption = place.resumption;
      this.waiting = false;
    } else await this.#start(located, isCancelled);
  }

  /** Never resolves if the lesson is closed first. */
  #waitForCluster(): Promise<Cluster> {
    const { connection } = this.#page;
    return new Promise((resolve) => {
      if (connection.cluster) return resolve(connection.cluster);
      const stop = repeat(clusterStartPollMs, () => {
        if (!connection.cluster) return;
        stop();
        resolve(connection.cluster);
      });
      this.#dispose = stop;
    });
  }

  /** Runs the lesson in this sandbox. */
  async #start({ lesson, plan, place }: LocatedLesson, isCancelled: () => boolean): Promise<void> {
    const { id, source } = lesson;
    const [cluster, { createRunHost }, { copyLessonFiles }] = await Promise.all([
      this.#waitForCluster(),
      loadRunHost(),
      loadFormerWork(),
    ]);
    const former = this.formerWork;
    const copies = former?.takesFiles && !cluster.readOnly;
    // if this fails, the learner is still told where the work is
    const isCopied = copies && (await copyLessonFiles(id, former.sandbox, this.#page.files.tree).catch(() => false));
    if (isCancelled()) return;
    if (former) this.formerWork = { ...former, canContinue: false, isCopied };
    writeStored('lesson-open', id);
    writeStored('lesson-shown', true);
    const host = createRunHost(this.#page, cluster, { isScenario: plan.scenario !== undefined, source });
    const isCopy = place.kind === 'here' && place.isCopy;
    const run = await this.catalog.open(id, { ...host, isCopy }, this.imports.all);
    if (isCancelled()) return run.close();
    this.#run = run;
    this.waiting = false;
    if (this.#requestedStep) this.#followStep(this.#requestedStep);
    const unsubscribe = this.#showRun(run);
    // reopen the lesson when the cluster moves between tabs
    const stop = repeat(clusterMovePollMs, () => {
      if (this.#page.connection.cluster && this.#page.connection.cluster !== cluster)
        this.#load(id, this.#stepName, 'open');
    });
    this.#dispose = () => {
      unsubscribe();
      stop();
    };
    this.panes.giveFiles(place.kind === 'here' && place.hasPassedHere);
    this.panes.prepareStep(run.view);
  }

  /** Keeps the view, the URL and the other panes in step with a run, until the returned function is called. */
  #showRun(run: LessonRun): () => void {
    let shownStep: number | undefined;
    return run.subscribe((view) => {
      // a script may have changed the faults
      if (!this.view || view.solution !== this.view.solution || view.state !== this.view.state)
        this.#page.faults.read();
      this.view = view;
      this.panes.updateAssistance();
      if (view.step === shownStep) return;
      const isNavigation = shownStep !== undefined;
      this.revealed = false;
      if (isNavigation) this.unknownStep = '';
      if (!this.overview) setHash(this.#stepHash(), isNavigation);
      shownStep = view.step;
      this.panes.prepareStep(view);
    });
  }

  get id(): string {
    return this.#id;
  }

  /** Where the lesson was imported from. */
  get source(): string | undefined {
    return this.imports.find(this.#id)?.source;
  }

  /** Continues the lesson in another sandbox that has it, or else here. */
  resume(sandbox?: string): void {
    // If another tab has deleted that sandbox, the lesson is reopened, which offers the remaining choices.
    if (sandbox && findSandbox(sandbox)) void this.sandbox.chooseCopy(sandbox);
    else this.open(this.#id, this.#requestedStep, sandbox ? 'open' : 'continue');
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

  get showMe(): LessonRun['showMe'] | undefined {
    return this.#run?.showMe;
  }

  /** Ends the run. With `exit`, also leaves the lesson column and updates the URL. */
  close(exit = true): void {
    this.#dispose?.();
    this.#run?.close();
    this.#dispose = undefined;
    this.#run = undefined;
    this.#generation++;
    this.sandbox.setLesson(undefined);
    this.#id = '';
    this.exam = '';
    this.unknownStep = '';
    this.view = undefined;
    this.plan = undefined;
    this.resumption = undefined;
    this.showsEarlierAttempt = false;
    this.formerWork = undefined;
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
