// Keeps the sequence diagram up to date with the trace, the current step and the user's choices.

import { untrack } from 'svelte';
import type { TraceEvent } from '../../../base/trace/event.ts';
import type { TraceLog } from '../../../base/trace/log.ts';
import { attribute } from '../../../explain/sequence/attribution.ts';
import type { Row } from '../../../explain/sequence/rows.ts';
import type { Detail } from '../../../explain/sequence/selection.ts';
import { buildSequence, locate, rowOf } from '../../../explain/sequence/sequence.ts';
import { TraceIndex } from '../../../explain/sequence/trace-index.ts';
import type { Features } from '../../state/features.ts';
import { later, pageNow } from '../../state/page-time.ts';
import { currentStep } from '../../state/trace/current-step.ts';

type Dependencies = Pick<Features, 'connection' | 'namespaceFilter' | 'stepping' | 'timeline'>;

/** Beyond this many events, the index starts again from what the log still has. */
const maxIndexed = 150_000;
/** While the cluster runs, the wait after a rebuild is this multiple of its duration. */
const restFactor = 50;
const updateDelayMs = { paused: 40, min: 200, max: 4000 };

/** Call it while a component initializes. */
export function followSequence(page: Dependencies, log: TraceLog) {
  const options = $state({ detail: 'main' as Detail, folds: true });
  /** The ID of the action picked from the list. */
  let chosen = $state<number>();
  /** The action of an event selected elsewhere. It is shown until the user acts again. */
  let visited = $state<number>();
  let clicked = $state.raw<Row>();
  let buildTime = 0;

  function read(events: readonly TraceEvent[]) {
    return { index: new TraceIndex(events), isTrimmed: (events[0]?.seq ?? 1) > 1 };
  }
  const lastSeq = () => log.events({}, 1)[0]?.seq ?? 0;
  /** Replaced whenever the index grows. */
  let live = $state.raw(read(log.events()));
  let indexedSeq = lastSeq();

  $effect(() => {
    let cancel: (() => void) | undefined;
    const update = () => {
      cancel = undefined;
      const { index } = live;
      const sizeBefore = index.size;
      const actionsBefore = index.actions.length;
      index.add(log.events({ afterSeq: indexedSeq }));
      indexedSeq = lastSeq();
      if (index.actions.length > actionsBefore) visited = undefined;
      if (index.size > sizeBefore) live = index.size > maxIndexed ? read(log.events()) : { ...live };
    };
    const schedule = () => {
      const runningDelay = Math.min(updateDelayMs.max, updateDelayMs.min + buildTime * restFactor);
      cancel ??= later(page.stepping.conductor.paused ? updateDelayMs.paused : runningDelay, update);
    };
    untrack(schedule);
    const unsubscribe = log.subscribe(schedule);
    return () => {
      unsubscribe();
      cancel?.();
    };
  });

  const step = $derived(currentStep(page));
  const isPaused = $derived(page.stepping.conductor.paused);
  /** Steps taken one by one are never folded away. */
  const pausedAt = $derived(isPaused ? lastSeq() : Number.POSITIVE_INFINITY);
  const source = $derived.by(() => {
    if (page.connection.past) return read(log.events().filter(untrack(() => step.includes)));
    if (!page.stepping.predicting || !isPaused) return live;
    const concealed = new Set(page.stepping.conductor.waiting.map(({ event }) => event.spanId));
    return { ...live, index: new TraceIndex(log.events().filter(({ spanId }) => !concealed.has(spanId))) };
  });
  const isOwnSelection = $derived(step.source === 'selected' && step.event === clicked?.event);
  const externalEvent = $derived(
    !isOwnSelection && (step.source === 'selected' || step.source === 'replay') ? step.event : undefined,
  );
  const externalAction = $derived(externalEvent && attribute(source.index)(externalEvent.spanId)?.id);
  $effect.pre(() => {
    if (externalEvent && externalAction !== undefined) visited = externalAction;
  });

  const actions = $derived([...source.index.actions]);
  const picked = $derived(actions.find(({ id }) => id === (visited ?? chosen)));
  const action = $derived(picked ?? actions.at(-1));
  const sequence = $derived.by(() => {
    if (!action) return undefined;
    const began = pageNow();
    const waiting = page.stepping.steps.map(({ event }) => event);
    let next: typeof step.events = [];
    if (!page.connection.past && !picked) next = step.source === 'pending' ? step.events : waiting.slice(0, 1);
    const built = buildSequence(source.index, action, {
      detail: options.detail,
      foldBefore: options.folds ? pausedAt : 0,
      waiting,
      required: externalEvent && externalAction === action.id ? [externalEvent, ...next] : next,
      inNamespace: (namespace) => page.namespaceFilter.includes(namespace),
    });
    buildTime = pageNow() - began;
    return built;
  });
  const current = $derived.by(() => {
    const rows = sequence?.rows ?? [];
    if (isOwnSelection) return rows.find(({ id }) => id === clicked?.id);
    const [event] = step.event ? locate(source.index, step.event) : [];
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
    /** The row of the current step. */
    get current() {
      return current;
    },
    get isTrimmed() {
      return source.isTrimmed;
    },
    /** The selected event follows from no action. */
    get isUnattributed() {
      return externalEvent !== undefined && externalAction === undefined;
    },
    /** An action's ID, or 0 to follow the latest. */
    get choice() {
      return picked?.id ?? 0;
    },
    set choice(id: number) {
      chosen = id;
      visited = undefined;
      page.timeline.select();
    },
    select(row: Row | undefined) {
      clicked = row;
      page.timeline.select(row && [row.event]);
    },
  };
}
