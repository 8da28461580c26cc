// The state of the Sequence view, which draws the consequences of one action. An action is a group of the user's writes
// or faults, such as one `kubectl apply`. The view shows the first of these that is set:
//   1. the action behind an event that was selected in another view, or that a replay has reached;
//   2. the action chosen in the view's menu;
//   3. the latest action.
// With 1 or 2 the action is "pinned". The highlighted row is that of the current step: the event that all views
// highlight (state/trace/current-step.ts).

import { untrack } from 'svelte';
import type { TraceLog } from '../../../base/trace/log.ts';
import { attribute } from '../../../explain/sequence/attribution.ts';
import type { Row } from '../../../explain/sequence/rows.ts';
import type { Detail } from '../../../explain/sequence/selection.ts';
import { buildSequence, locate, rowOf } from '../../../explain/sequence/sequence.ts';
import { TraceIndex } from '../../../explain/sequence/trace-index.ts';
import type { Features } from '../../state/features.ts';
import { pageNow } from '../../state/page-time.ts';
import { type CurrentStep, currentStep } from '../../state/trace/current-step.ts';
import { followLog, type IndexedTrace, indexTrace, lastSeq } from './live-index.svelte.ts';

type Dependencies = Pick<Features, 'connection' | 'namespaceFilter' | 'stepping' | 'timeline'>;

/** While the cluster runs, the wait after a rebuild is this multiple of its duration. */
const waitPerBuildMs = 50;
const updateDelayMs = { paused: 40, min: 200, max: 4000 };

/** Call it while a component initializes. */
export function followSequence(page: Dependencies, log: TraceLog) {
  const options = $state({ detail: 'main' as Detail, folds: true });
  /** Case 1 above. It outlasts the selection, until there is a new action or a choice in the menu. */
  let revealedActionId = $state<number>();
  /** Case 2 above. */
  let menuActionId = $state<number>();
  let clickedRow = $state.raw<Row>();
  let lastBuildMs = 0;

  const step = $derived(currentStep(page));
  const isPaused = $derived(page.stepping.conductor.paused);

  // The part of the trace that may be drawn.
  const live = followLog(log, {
    delayMs: () => (page.stepping.conductor.paused ? updateDelayMs.paused : delayAfterBuild(lastBuildMs)),
    onNewAction() {
      revealedActionId = undefined;
    },
  });
  const trace = $derived.by(() => {
    // The page is rewound. `includes` depends only on `past`, so other changes of `step` need no new index.
    if (page.connection.past) return indexTrace(log.events().filter(untrack(() => step.includes)));
    // The user is asked to predict the next step, which the diagram must not give away.
    if (page.stepping.predicting && isPaused) return withoutPendingSteps(live.trace, page, log);
    return live.trace;
  });

  // Which action is shown. A click on a row selects its event on the whole page, and so comes back as the current step.
  const isOwnSelection = $derived(step.source === 'selected' && step.event === clickedRow?.event);
  const externalEvent = $derived(
    !isOwnSelection && (step.source === 'selected' || step.source === 'replay') ? step.event : undefined,
  );
  const externalActionId = $derived(externalEvent && attribute(trace.index)(externalEvent.spanId)?.id);
  $effect.pre(() => {
    if (externalEvent && externalActionId !== undefined) revealedActionId = externalActionId;
  });
  const actions = $derived([...trace.index.actions]);
  const pinnedAction = $derived(actions.find(({ id }) => id === (revealedActionId ?? menuActionId)));
  const action = $derived(pinnedAction ?? actions.at(-1));

  // Its diagram.
  /** Where the trace ended when the cluster paused. Later steps were taken one by one, and are never folded away. */
  const pausedAtSeq = $derived(isPaused ? lastSeq(log) : Number.POSITIVE_INFINITY);
  const sequence = $derived.by(() => {
    if (!action) return undefined;
    const began = pageNow();
    const followsCluster = !page.connection.past && !pinnedAction;
    const next = followsCluster ? nextEvents(page, step) : [];
    const selected = externalEvent && externalActionId === action.id ? [externalEvent] : [];
    const built = buildSequence(trace.index, action, {
      detail: options.detail,
      foldBefore: options.folds ? pausedAtSeq : 0,
      waiting: page.stepping.steps.map(({ event }) => event),
      // These get a row whatever the level of detail and the namespace filter are.
      required: [...selected, ...next],
      inNamespace: (namespace) => page.namespaceFilter.includes(namespace),
    });
    lastBuildMs = pageNow() - began;
    return built;
  });
  const currentRow = $derived.by(() => {
    const rows = sequence?.rows ?? [];
    if (isOwnSelection) return rows.find(({ id }) => id === clickedRow?.id);
    const [event] = step.event ? locate(trace.index, step.event) : [];
    // A rewound diagram ends at the displayed point in time.
    return (event && rowOf(rows, event)) ?? (page.connection.past ? rows.at(-1) : undefined);
  });

  return {
    options,
    get actions() {
      return actions;
    },
    get action() {
      return action;
    },
    get sequence() {
      return sequence;
    },
    get currentRow() {
      return currentRow;
    },
    get isTrimmed() {
      return trace.isTrimmed;
    },
    /** The selected event follows from no action. */
    get isUnattributed() {
      return externalEvent !== undefined && externalActionId === undefined;
    },
    /** The value of the menu: an action's ID, or 0 to follow the latest. */
    get pinnedActionId() {
      return pinnedAction?.id ?? 0;
    },
    set pinnedActionId(id: number) {
      menuActionId = id;
      revealedActionId = undefined;
      page.timeline.select();
    },
    select(row: Row | undefined) {
      clickedRow = row;
      page.timeline.select(row && [row.event]);
    },
  };
}

const delayAfterBuild = (buildMs: number) => Math.min(updateDelayMs.max, updateDelayMs.min + buildMs * waitPerBuildMs);

/** The trace without the spans in which the paused components are waiting. */
function withoutPendingSteps(trace: IndexedTrace, { stepping }: Dependencies, log: TraceLog): IndexedTrace {
  // Not `stepping.steps`, which is the same list but empty during a prediction.
  const pendingSpans = new Set(stepping.conductor.waiting.map(({ event }) => event.spanId));
  return { ...trace, index: new TraceIndex(log.events().filter(({ spanId }) => !pendingSpans.has(spanId))) };
}

/** What a paused cluster does next: the pending step that is highlighted, or else the first one. */
function nextEvents({ stepping }: Dependencies, step: CurrentStep): CurrentStep['events'] {
  return step.source === 'pending' ? step.events : stepping.steps.slice(0, 1).map(({ event }) => event);
}
