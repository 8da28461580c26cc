// Breakpoints and one-time "run until" targets.
// Invariant: any pause, including a breakpoint, cancels the target.

import { SvelteMap } from 'svelte/reactivity';
import { messageOf } from '../../../base/lib/errors.ts';
import type { UnplacedEvent } from '../../../base/trace/event.ts';
import { type Stop, stopsAt } from '../../../base/trace/stops.ts';
import { readStored, writeStored } from '../../../cluster/storage/index.ts';
import type { Features } from '../features.ts';

type Dependencies = Pick<Features, 'commands' | 'connection'>;

export class Breakpoints {
  all = $state.raw<readonly Stop[]>(readStored('breakpoints', []));
  /** What the user last filled in. */
  readonly form = $state({
    open: false,
    to: 'write',
    condition: '--for=condition=Available deployment/web',
    who: '',
    what: '',
    when: '',
  });
  /** A description of the run-until target, or '' if there is none. */
  until = $state('');
  /** Why the target cannot be reached. */
  errorMessage = $state('');
  /** The error in a breakpoint's expression. */
  expressionError = $state('');
  /** Why each stored condition that does not compile is invalid, by its text. */
  readonly #storedErrors = new SvelteMap<string | undefined, string>();
  #conditions = new Map<string, (event: UnplacedEvent) => boolean>();
  #target: Stop | undefined;
  #waiting: AbortController | undefined;
  readonly #page: Dependencies;

  constructor(page: Dependencies) {
    this.#page = page;
    if (this.all.some(({ when }) => when !== undefined)) void this.#compileStored();
  }

  /** The stored breakpoints that cannot match. They stay until the user removes them. */
  get invalid(): { stop: Stop; error: string }[] {
    return this.all.flatMap((stop) => {
      const error = this.#storedErrors.get(stop.when);
      return error ? { stop, error } : [];
    });
  }

  async #compileStored(): Promise<void> {
    const { compileCondition, convertCondition } = await import('./expression.ts');
    const converted = this.all.map((stop) => ({ ...stop, when: stop.when && convertCondition(stop.when) }));
    if (converted.some(({ when }, i) => when !== this.all[i]?.when)) this.#save(converted);
    for (const { when } of converted) {
      try {
        if (when !== undefined) this.#conditions.set(when, compileCondition(when));
      } catch (error) {
        this.#storedErrors.set(when, messageOf(error));
      }
    }
  }

  /** Sends the breakpoints to the cluster. */
  apply(): void {
    const stops = this.#target ? [...this.all, this.#target] : this.all;
    const shouldPause = (event: UnplacedEvent) => stops.some((stop) => this.#matches(stop, event));
    this.#page.connection.cluster?.conductor.stopAt(stops.length > 0 ? shouldPause : undefined);
  }

  #matches(stop: Stop, event: UnplacedEvent): boolean {
    if (!stopsAt(stop, event)) return false;
    if (stop.when === undefined) return true;
    const condition = this.#conditions.get(stop.when);
    return condition?.(event) === true;
  }

  /** Resolves with false if the expression is invalid. */
  async add(stop: Stop): Promise<boolean> {
    if (stop.when !== undefined && !(await this.#compile(stop.when))) return false;
    this.#save([...this.all, stop]);
    return true;
  }

  async #compile(when: string): Promise<boolean> {
    this.expressionError = '';
    try {
      const { compileCondition } = await import('./expression.ts');
      if (!this.#conditions.has(when)) this.#conditions.set(when, compileCondition(when));
      return true;
    } catch (error) {
      this.expressionError = `${when}: ${messageOf(error)}`;
      return false;
    }
  }

  remove(stop: Stop): void {
    this.#save(this.all.filter((each) => each !== stop));
  }

  /** Lets the cluster run until a component is about to do something that matches. */
  runTo(stop: Stop, description: string): void {
    this.#begin(description);
    this.#target = stop;
    this.apply();
    this.#page.connection.cluster?.conductor.resume();
  }

  /** Lets the cluster run until `kubectl wait` with these arguments succeeds: "--for=condition=Ready pod/web". */
  async runToCondition(args: string): Promise<void> {
    const waiting = this.#begin(args);
    const { cluster } = this.#page.connection;
    cluster?.conductor.resume();
    const { exitCode, stderr } = await this.#page.commands.kubectl(
      `wait --timeout=24h ${args}`,
      undefined,
      waiting.signal,
    );
    if (waiting.signal.aborted) return;
    if (exitCode !== 0) this.errorMessage = stderr.trim();
    cluster?.conductor.pause();
  }

  /** Clears the "run until" target when the cluster pauses. */
  paused(): void {
    this.#waiting?.abort();
    this.#waiting = undefined;
    this.until = '';
    if (!this.#target) return;
    this.#target = undefined;
    this.apply();
  }

  #begin(description: string): AbortController {
    this.#waiting?.abort();
    this.#waiting = new AbortController();
    this.#target = undefined;
    this.errorMessage = '';
    this.until = description;
    return this.#waiting;
  }

  #save(breakpoints: readonly Stop[]): void {
    const byDescription = new Map(breakpoints.map((each) => [describeBreakpoint(each), each]));
    this.all = [...byDescription.values()];
    writeStored('breakpoints', this.all);
    this.apply();
  }
}

/** "scheduler: Pod web when saw.replicas > 2". */
export function describeBreakpoint({ component, kind, name, when }: Stop): string {
  const who = component?.replace('kube-controller-manager', 'controllers').replace('kube-', '');
  const what = [kind, name].filter(Boolean).join(' ');
  const scope = [who, what].filter(Boolean).join(': ');
  if (!when) return scope;
  return scope ? `${scope} when ${when}` : `when ${when}`;
}
