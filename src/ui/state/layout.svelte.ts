// Pane sizes, visible panes and the theme.

import { MediaQuery } from 'svelte/reactivity';
import { readLayout, writeLayout } from '../../cluster/storage/index.ts';
import { isFigure } from './figure-mode.ts';
import { type Part, partsIn, viewIn } from './parts.ts';
import type { ViewId } from './view-ids.ts';

export type BottomPanelTab = 'terminal' | 'timeline' | 'preview';
export type PaneId = 'lesson' | 'editor' | 'picture' | 'panel' | 'inspector';
/** What can be brought forward. 'picture' is the cluster view, as in `?show=`. */
export type View = Exclude<PaneId, 'panel'> | BottomPanelTab;
type NarrowPane = 'picture' | 'timeline' | 'editor' | 'terminal' | 'lesson';
export type Theme = 'system' | 'light' | 'dark';
/** 'screen' scales with the window; 'projector' is large enough for a lecture hall. */
export type TextSize = 'screen' | 'projector';

/**
 * A port of a Service or Pod, reached through the API server's proxy, or the API itself at the port of `kubectl proxy`.
 */
export interface PreviewTarget {
  kind: 'services' | 'pods' | 'ingresses' | 'published' | 'api';
  namespace: string;
  /** For an Ingress, the host. For a host that an add-on publishes, the origin. */
  name: string;
  port: string;
  /** What serves a published host. */
  via?: string;
  /** The path and query to open, instead of "/". */
  path?: string;
}

interface Stored {
  left: number;
  bench: number | undefined;
  lessonWidth: number;
  inspector: number;
  tab: BottomPanelTab;
  theme: Theme;
  size: TextSize;
  lessonOpen: boolean;
  allControls: boolean;
  singleKeys: boolean;
}

const initial: Stored = {
  left: 0.3,
  bench: undefined,
  lessonWidth: 400,
  inspector: 420,
  tab: 'terminal',
  theme: 'system',
  size: 'screen',
  lessonOpen: false,
  allControls: false,
  singleKeys: true,
};

/** Earlier releases stored this `bench` even if the user had not chosen a height. */
const formerDefaultBench = 0.4;

const isTab = (view: View): view is BottomPanelTab => view === 'terminal' || view === 'timeline' || view === 'preview';

function narrowPaneOf(view: View): NarrowPane {
  if (view === 'inspector') return 'picture';
  return view === 'preview' ? 'terminal' : view;
}

export class Layout {
  /** The editor's share of the width, outside lessons. */
  left = $state(initial.left);
  /** The bottom panel's share of the height, if the user has chosen one. */
  bench = $state(initial.bench);
  /** Width of the lesson column in pixels, before scaling. */
  lessonWidth = $state(initial.lessonWidth);
  inspector = $state(initial.inspector);
  tab = $state<BottomPanelTab>(initial.tab);
  theme = $state<Theme>(initial.theme);
  size = $state<TextSize>(initial.size);
  /** The zoom factor `--size`. */
  scale = $state(1);
  lessonOpen = $state(initial.lessonOpen);
  /** Shows the controls that otherwise appear only when they become useful. */
  allControls = $state(initial.allControls);
  /** Shortcuts without a modifier, which speech input and screen readers can trigger by accident. */
  singleKeys = $state(initial.singleKeys);
  /** Narrow windows show one pane at a time. */
  narrow = $state(false);
  pane = $state<NarrowPane>('picture');
  /** In a narrow window, the inspector covers the cluster pane from a selection until a view is opened. */
  inspectorCovers = $state(false);
  /** Which pane is above the bottom panel in a lesson. */
  upper = $state<'picture' | 'editor'>('picture');
  maximised = $state<PaneId | undefined>();
  /** Presenter mode widens the lesson column. */
  presenting = $state(false);
  /** The pane that was last used or brought forward. It has priority when the height does not suffice. */
  inUse = $state<Exclude<PaneId, 'lesson'>>('picture');
  panelWasUsed = $state(false);
  /** Pixels that the cluster pane needs for its content, or 0 if its view does not report that. */
  viewHeight = $state(0);
  /** What the lesson's step is about, which the cluster view shows if not everything fits. Replaced at each step. */
  subject = $state.raw<{ part: 'control plane' | 'workloads' }>();
  previewTarget = $state.raw<PreviewTarget | undefined>();
  /** The view in the cluster pane. */
  view = $state<ViewId>('cluster');
  /** The tab or item that a view shows, if not its default. */
  viewDetails = $state<Partial<Record<ViewId, string>>>({});
  /** Incremented to focus the terminal. */
  terminalFocus = $state(0);
  /** Incremented to focus the editor. */
  editorFocus = $state(0);
  /** A laptop at 200 % zoom, or a phone in landscape. */
  readonly low = new MediaQuery('max-height: 480px');
  readonly #systemIsDark = new MediaQuery('prefers-color-scheme: dark');

  /** The parts selected by `?show=`. Others are not rendered. */
  readonly parts: readonly Part[];
  /** Called when something tries to show one of the others. */
  onMissing: ((part: Part) => void) | undefined;
  /** All parts are shown: the page is not embedded. */
  readonly whole: boolean;
  /** The page shows an external cluster, and omits features that need a simulated one. */
  readonly window: boolean;

  constructor(query = location.search) {
    Object.assign(this, { ...initial, ...readLayout() });
    if (this.bench === formerDefaultBench) this.bench = undefined;
    this.window = !isFigure && new URLSearchParams(query).has('window');
    this.parts = partsIn(query).filter((part) => !this.window || part !== 'timeline');
    this.view = viewIn(query);
    this.whole = this.parts.length === partsIn('').length;
    if (this.whole) return;
    this.lessonOpen = false;
    const tab = (['terminal', 'timeline', 'preview'] as const).find((each) => this.shows(each));
    if (tab && !this.shows(this.tab)) this.tab = tab;
    if (this.shows('picture')) return;
    if (this.shows('editor')) this.pane = 'editor';
    else this.pane = tab === 'timeline' ? 'timeline' : 'terminal';
  }

  shows(...parts: readonly Part[]): boolean {
    return parts.some((part) => this.parts.includes(part));
  }

  /** Tracks the window's width. Returns a function that stops tracking. */
  connect(): () => void {
    const query = matchMedia('(max-width: 820px)');
    const read = (event?: Event) => {
      // the panel's tab may have changed while the window was wide
      if (isTab(this.pane)) this.pane = this.tab === 'timeline' ? 'timeline' : 'terminal';
      // zooming in must not hide the lesson
      if (event && query.matches && this.inLesson) this.pane = 'lesson';
      this.narrow = query.matches;
      this.#readScale();
    };
    read();
    addEventListener('resize', read);
    return () => removeEventListener('resize', read);
  }

  #readScale(): void {
    this.scale = Number(getComputedStyle(document.documentElement).getPropertyValue('--size')) || 1;
  }

  save(): void {
    if (!this.whole) return;
    const { left, bench, lessonWidth, inspector, tab, theme, size, lessonOpen, allControls, singleKeys } = this;
    writeLayout({
      left,
      bench,
      lessonWidth,
      inspector,
      tab,
      theme,
      size,
      lessonOpen,
      allControls,
      singleKeys,
    } satisfies Stored);
  }

  /** Whether the lesson has a column of its own. */
  get inLesson(): boolean {
    return this.lessonOpen && !this.narrow && this.shows('editor');
  }

  use(pane: PaneId): void {
    if (pane !== 'lesson') this.inUse = pane;
    if (pane === 'panel') this.panelWasUsed = true;
  }

  /** Brings a view forward, restoring the layout if another pane is maximised. */
  show(view: View): void {
    if (view !== 'lesson' && view !== 'inspector' && !this.shows(view)) {
      this.onMissing?.(view);
      return;
    }
    if (this.maximised !== (isTab(view) ? 'panel' : view)) this.maximised = undefined;
    if (this.narrow) this.pane = narrowPaneOf(view);
    if (view === 'inspector') this.inspectorCovers = true;
    if (view !== 'lesson') this.#raise(view);
  }

  showView(view: ViewId, detail?: string): void {
    if (detail) this.viewDetails[view] = detail;
    this.view = view;
    this.inspectorCovers = false;
    this.show('picture');
  }

  showBottomPanel(tab: BottomPanelTab): void {
    this.show(tab);
    this.save();
  }

  /** Arranges the views that a lesson step needs, the first one foremost. Never hides the lesson text. */
  arrange(needed: readonly Exclude<View, 'lesson' | 'inspector'>[]): void {
    if (this.narrow) return;
    const views = needed.filter((view) => this.shows(view));
    this.#raise(this.shows('picture') ? 'picture' : 'editor');
    for (const view of views.toReversed()) this.#raise(view);
    if (views[0] && this.maximised !== 'lesson') this.show(views[0]);
  }

  #raise(view: Exclude<View, 'lesson'>): void {
    this.use(isTab(view) ? 'panel' : view);
    if (isTab(view)) this.tab = view;
    else if (view !== 'inspector') this.upper = view;
  }

  /** Frees the space of a pane that was closed. */
  closed(pane: 'lesson' | 'inspector'): void {
    if (pane === 'lesson' || this.maximised === pane) this.maximised = undefined;
    if (this.pane === pane) this.pane = 'picture';
    if (this.inUse === pane) this.inUse = this.upper;
  }

  setTheme(theme: Theme): void {
    this.theme = theme;
    this.applyTheme();
    this.save();
  }

  applyTheme(): void {
    if (this.theme === 'system') delete document.documentElement.dataset['theme'];
    else document.documentElement.dataset['theme'] = this.theme;
    document.documentElement.dataset['size'] = this.size;
    this.#readScale();
  }

  setSize(size: TextSize): void {
    this.size = size;
    this.applyTheme();
    this.save();
  }

  setSingleKeys(on: boolean): void {
    this.singleKeys = on;
    this.save();
  }

  get dark(): boolean {
    return this.theme === 'system' ? this.#systemIsDark.current : this.theme === 'dark';
  }
}
