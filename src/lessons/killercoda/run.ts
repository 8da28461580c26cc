// The scripts of a scenario in progress. Each step's set-up runs once, in order, when that step or a later one is
// opened. Verification runs only on request, because it may change the cluster, and never during set-up.

import { Serial } from '../../base/lib/async/serial.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { prepareEnvironment } from './environment.ts';
import { type KillercodaScenario, type Script, timeLimits } from './scenario.ts';
import {
  runForeground,
  runScript,
  type ScriptIo,
  type ScriptResult,
  showingNotices,
  type TypeLine,
  upload,
} from './scripts.ts';

export interface ScriptHost {
  io(): ScriptIo;
  type: TypeLine;
  /** Called when a set-up script ends, also if it succeeded. */
  onScriptEnd?(script: Script, result: ScriptResult): void;
}

export interface ScriptsView {
  /** What set-up is doing, or '' when it has ended. */
  running: string;
  failures: readonly ScriptResult[];
  /** The last verification, by task. */
  verdicts: Readonly<Record<string, ScriptResult | 'running'>>;
}

/** The numbers of steps whose set-up has started and ended. */
export interface SetUpProgress {
  started: number;
  ended: number;
}

type OnChange = (view: ScriptsView, progress: SetUpProgress) => void;

/** Stands for the set-up where a task ID is expected. */
const setUpTask = '';
const maxShownFailures = 5;

export class ScenarioRun {
  readonly #scenario: KillercodaScenario;
  readonly #host: ScriptHost;
  readonly #progress: SetUpProgress;
  readonly #onChange: OnChange;
  readonly #queue = new Serial();
  readonly #closing = new AbortController();
  readonly #stoppers = new Map<string, AbortController>();
  #view: ScriptsView = { running: '', failures: [], verdicts: {} };

  constructor(scenario: KillercodaScenario, host: ScriptHost, progress: SetUpProgress | undefined, onChange: OnChange) {
    this.#scenario = scenario;
    this.#host = host;
    this.#progress = { started: 0, ended: 0, ...progress };
    this.#onChange = onChange;
    if (this.#progress.started > this.#progress.ended)
      this.#fail({ problem: 'It was interrupted. Press Reset to start again.', output: '' });
  }

  /** Resolves when the steps up to this one are set up. */
  enter(step: number): Promise<void> {
    return this.#queue.run(async () => {
      while (this.#progress.started <= step && !this.#closing.signal.aborted) {
        await this.#setUp(this.#progress.started++).catch(this.#report);
        this.#progress.ended++;
        this.#set({ running: '' });
      }
    });
  }

  async #setUp(step: number): Promise<void> {
    const { background, foreground } = this.#scenario.steps[step] ?? {};
    const io = this.#io(setUpTask);
    if (step === 0) {
      this.#set({ running: 'preparing the nodes' });
      await prepareEnvironment(io).catch(this.#report);
      if (io.signal?.aborted) return;
    }
    const assets = step === 0 ? this.#scenario.assets : [];
    for (const asset of assets) {
      this.#set({ running: `copying ${asset.path}` });
      await upload(asset, io).catch(this.#report);
      if (io.signal?.aborted) return;
    }
    if (background || foreground)
      await showingNotices(io, this.#host.type, () => this.#runScripts(background, foreground, io));
  }

  async #runScripts(background: Script | undefined, foreground: Script | undefined, io: ScriptIo): Promise<void> {
    const running = new Map<Script, Promise<ScriptResult>>();
    if (background) running.set(background, runScript(background, io, timeLimits.background));
    if (foreground?.text.trim()) running.set(foreground, runForeground(foreground, io, this.#host.type));
    const show = () => {
      const names = [...running.keys()].map(({ name }) => name).join(' and ');
      if (names) this.#set({ running: `running ${names}` });
    };
    show();
    await Promise.all(
      [...running].map(async ([script, done]) => {
        await done.then((result) => {
          this.#host.onScriptEnd?.(script, result);
          if (result.problem) this.#fail(result);
        }, this.#report);
        running.delete(script);
        show();
      }),
    );
  }

  /** Resolves to whether the step's verify script succeeded. */
  async verify(step: number, task: string): Promise<boolean> {
    const script = this.#scenario.steps[step]?.verify;
    if (!script || this.#view.running || this.#view.verdicts[task] === 'running') return false;
    const report = (verdict: ScriptResult | 'running') =>
      this.#set({ verdicts: { ...this.#view.verdicts, [task]: verdict } });
    report('running');
    const result = await runScript(script, this.#io(task), timeLimits.verify);
    this.stop(task);
    report(result);
    return !result.problem;
  }

  /** Stops a task's verification, or the set-up script. */
  stop(task: string = setUpTask): void {
    this.#stoppers.get(task)?.abort();
  }

  close(): void {
    this.#closing.abort();
  }

  #io(task: string): ScriptIo {
    const stopper = new AbortController();
    this.#stoppers.set(task, stopper);
    return { ...this.#host.io(), signal: AbortSignal.any([stopper.signal, this.#closing.signal]) };
  }

  readonly #report = (error: unknown) => this.#fail({ problem: messageOf(error), output: '' });

  #fail(result: ScriptResult): void {
    this.#set({ failures: [...this.#view.failures, result].slice(-maxShownFailures) });
  }

  #set(change: Partial<ScriptsView>): void {
    this.#view = { ...this.#view, ...change };
    if (!this.#closing.signal.aborted) this.#onChange(this.#view, { ...this.#progress });
  }
}
