// The step that all views highlight, and the point in history up to which they draw.

import type { UnplacedEvent } from '../../../base/trace/event.ts';
import type { Past } from '../connection.svelte.ts';
import type { Features } from '../features.ts';

type Dependencies = Pick<Features, 'connection' | 'stepping' | 'timeline'>;

/** A pending event has no `seq` yet. */
type StepEvent = UnplacedEvent & { seq?: number };

export interface CurrentStep {
  /** In order of precedence. A 'pending' step has not run yet; 'live' has no event. */
  source: 'replay' | 'selected' | 'rewound' | 'pending' | 'live';
  /** The last of `events`. */
  event: StepEvent | undefined;
  /** A replay frame or a timeline row can stand for several events, such as the binding of two pods. */
  events: readonly StepEvent[];
  /** The etcd revision that the page shows, or undefined when live. Selecting an event does not rewind. */
  revision: number | undefined;
  /** Whether an event had happened at the displayed point. Processes report in batches, so `seq` cannot tell. */
  includes: (event: UnplacedEvent) => boolean;
}

const always = () => true;

function happenedBy({ revision, time }: Past, event: UnplacedEvent): boolean {
  const eventRevision = Number(event.subject?.resourceVersion);
  if (eventRevision > revision) return false;
  return (event.gate === 'committed' && eventRevision <= revision) || event.time <= time;
}

/** Reactive: use it in `$derived`. It does not change while the cluster merely runs. */
export function currentStep(page: Dependencies): CurrentStep {
  const { past } = page.connection;
  const { timeline } = page;
  const includes = past ? (event: UnplacedEvent) => happenedBy(past, event) : always;
  const step = (source: CurrentStep['source'], events: readonly StepEvent[]): CurrentStep => ({
    source,
    event: events.at(-1),
    events,
    revision: past?.revision,
    includes,
  });
  if (past?.frame) return step('replay', past.frame);
  const selected = timeline.selected.filter(includes);
  if (selected.length > 0) return step('selected', selected);
  if (past) {
    const commit = timeline.log?.commitOf(String(past.revision));
    return step('rewound', commit ? [commit] : []);
  }
  const pending = page.stepping.steps.find(({ id }) => id === timeline.openedGate) ?? page.stepping.steps[0];
  return pending ? step('pending', [pending.event]) : step('live', []);
}
