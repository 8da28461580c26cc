// Shows in the terminal the Events about what would fail on a real cluster, since nothing else may look wrong.

import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { portabilityReason } from '../../kubernetes/api/portability.ts';
import { formatHint } from './connection-hints.ts';

interface Events {
  readonly loaded: boolean;
  readonly now: ReadonlyMap<string, CoreV1Event>;
}

/** Returns a function that gives the hints for new Events. Replicas have the same message, which appears once. */
export function portabilityHints(events: Events): () => string {
  let initialUids: Set<string | undefined> | undefined;
  const shown = new Set<string>();
  const take = () => {
    if (!events.loaded) return '';
    const warnings = [...events.now.values()].filter(({ reason }) => reason === portabilityReason);
    initialUids ??= new Set(warnings.map(({ metadata }) => metadata.uid));
    let text = '';
    for (const { metadata, involvedObject, message = '' } of warnings) {
      if (initialUids.has(metadata.uid) || shown.has(message)) continue;
      shown.add(message);
      // It need not work here: a Docker node also loses the data of a hidden volume.
      text += formatHint(`${involvedObject.kind} ${involvedObject.name}: This fails on a real cluster. ${message}`);
    }
    return text;
  };
  // Records the Events that already exist, which get no hint.
  take();
  return take;
}
