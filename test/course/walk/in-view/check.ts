// Measures whether what each step refers to is in view. See docs/contributing/course-maintenance.md.
// Clicks are dispatched as events, because Playwright's own would scroll.

import type { Page } from '@playwright/test';
import type { Lesson, Step } from '../../../../src/lessons/format/format.ts';
import { eventually } from '../../../support/eventually.ts';
import { measure, type Target } from './measure.ts';
import { isUndrawn, type Measurement } from './shares.ts';
import {
  type ClusterObject,
  collections,
  controlsIn,
  fileTab,
  firstTask,
  hasCommands,
  linksOf,
  namesIn,
  objectsIn,
  prompt,
  textOf,
  viewOf,
  viewPane,
} from './targets.ts';

const paneButtons = '[aria-label="Panes"] button';
const settleMs = 200;

export class InViewCheck {
  readonly measurements: Measurement[] = [];
  readonly #page: Page;
  readonly #lesson: Lesson;
  /** The latest list, which stands in while the API server is paused or down. */
  #stored: ClusterObject[] = [];
  #position = '';

  constructor(page: Page, lesson: Lesson) {
    this.#page = page;
    this.#lesson = lesson;
  }

  async check(step: Step, moment: 'opened' | 'done'): Promise<void> {
    this.#position = `${this.#lesson.id}/${this.#lesson.steps.indexOf(step) + 1} ${moment}`;
    const text = textOf(step);
    const names = namesIn(text, this.#lesson);
    const first = linksOf(text).find(({ to }) => to.startsWith('show:'))?.to;
    const view = viewOf(first) ?? 'cluster';
    await this.#page.waitForTimeout(settleMs);
    const objects = await this.#objects();
    const panes = await this.#page.locator(`${paneButtons}[aria-current]`).allTextContents();
    await this.#measure('page', [...(moment === 'opened' ? firstTask(step) : []), ...controlsIn(text, 'page')]);
    await this.#measure('terminal', hasCommands(text) ? [prompt] : [], 'Terminal');
    // The actions may have switched to the cluster view.
    if (moment === 'done' && view !== 'cluster') await this.#follow(first ?? '');
    await this.#measure(view, objectsIn(view, names, objects), 'Cluster');
    if (moment === 'done') {
      await this.#measure(view, controlsIn(text, 'picture'), 'Cluster');
      await this.#checkLinks(text, view, objects);
      // The timeline's "Run until" form has a Run button too.
      await this.#measure('editor', controlsIn(text.replace(/\*Run until.*/g, ''), 'editor'), 'Editor');
      await this.#checkPaused(text);
    }
    for (const pane of panes) await this.#showPane(pane.trim().split(/\s/)[0] ?? '');
  }

  async #checkLinks(text: string, firstView: string, objects: ClusterObject[]): Promise<void> {
    let view = firstView;
    for (const { to, rest } of linksOf(text)) {
      if (to.startsWith('timeline:')) continue;
      await this.#follow(to);
      view = viewOf(to) ?? view;
      if (viewOf(to))
        await this.#measure(to, [
          viewPane(view),
          ...(view === firstView ? [] : objectsIn(view, namesIn(text, this.#lesson), objects)),
          ...(view === 'raft' ? controlsIn(text, view) : view === 'mesh' ? controlsIn(rest, view) : []),
        ]);
      else if (to.startsWith('show:')) {
        const label = to.replace('show:', to.includes('/') ? '' : 'Process/');
        const linked = objects.filter(({ kind, metadata }) => `${kind}/${metadata.name}` === label);
        if (linked.length > 0)
          await this.#measure(`${view}, ${to}`, [
            ...objectsIn(view, new Set(label.split('/')), linked),
            ...controlsIn(rest, 'inspector'),
          ]);
        await this.#click('[data-pane="inspector"] button[aria-label^="Close"]');
      } else await this.#measure('editor', [fileTab(to.split('#')[0] ?? '')]);
    }
  }

  async #checkPaused(text: string): Promise<void> {
    const [stepping, timeline] = [controlsIn(text, 'paused'), controlsIn(text, 'timeline')];
    if (stepping.length + timeline.length === 0) return;
    const wasRunning = await this.#click('[aria-label="Pause the cluster"]');
    await this.#measure('paused', stepping);
    await this.#measure('paused', timeline, 'Timeline');
    if (wasRunning) await this.#page.evaluate(() => window.drydock.cluster?.conductor.resume());
  }

  async #objects(): Promise<ClusterObject[]> {
    const { stored, machines } = await this.#page.evaluate(async (paths) => {
      const { cluster } = window.drydock;
      const list = async (path: string) => {
        const { kind, items } = (await (await window.drydock.fetch(`${path}?resourceVersion=0`)).json()) as {
          kind: string;
          items: ClusterObject[];
        };
        return items.map(({ metadata }) => ({
          kind: kind.replace(/List$/, ''),
          metadata: { ...metadata, managedFields: [] },
        }));
      };
      const timeout = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), 3000));
      const lists = cluster?.conductor.state.paused
        ? undefined
        : await Promise.race([Promise.all(paths.map(list)), timeout]).catch(() => undefined);
      const racks = cluster?.config.racks ? [...cluster.config.racks, { name: 'Router' }] : [];
      return {
        stored: lists?.flat(),
        machines: [
          ...(cluster?.processes() ?? []).map(({ name }) => ({ kind: 'Process', metadata: { name } })),
          ...racks.map(({ name }) => ({ kind: 'Rack', metadata: { name } })),
        ],
      };
    }, collections);
    this.#stored = stored?.filter(({ metadata }) => !metadata.deletionTimestamp) ?? this.#stored;
    return [...this.#stored, ...machines];
  }

  async #measure(place: string, targets: Target[], pane?: string): Promise<void> {
    if (targets.length === 0) return;
    if (pane) await this.#showPane(pane);
    // Linux nodes do not have this line.
    await this.#page.locator('[data-pane="picture"] p').evaluateAll((all) => {
      for (const line of all) if (line.textContent?.startsWith('Hollow node:')) line.style.display = 'none';
    });
    let problems: string[] = [];
    // Views load on demand, and a single control that is covered for a moment would fail the lesson.
    const hasSettled = async () => {
      problems = await this.#page.evaluate(measure, targets);
      return problems.every((problem, at) => !(targets[at]?.category === 'controls' ? problem : isUndrawn(problem)));
    };
    await eventually(this.#page, hasSettled, 2, 2 * settleMs);
    for (const [at, { category, label }] of targets.entries()) {
      this.measurements.push({ category, problem: problems[at] ?? '' });
      if (problems[at]) console.log(`miss ${this.#position} [${category}] ${label} (${place}): ${problems[at]}`);
    }
  }

  #follow(link: string): Promise<boolean> {
    return this.#click(`[data-go=${JSON.stringify(decodeURI(link))}]`);
  }

  #showPane(name: string): Promise<boolean> {
    return this.#click(`${paneButtons}:not([aria-current]):has-text("${name}")`);
  }

  /** Clicks the first match, and returns whether there was one. */
  async #click(selector: string): Promise<boolean> {
    const found = await this.#page.locator(selector).evaluateAll(([first]) => {
      (first as HTMLElement | undefined)?.click();
      return first !== undefined;
    });
    if (found) await this.#page.waitForTimeout(settleMs);
    return found;
  }
}
