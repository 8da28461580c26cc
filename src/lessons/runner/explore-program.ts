// Tries every single fault on a lesson's program, as `explore --faults=1` does.

import { realNow } from '../../base/env/scaled-clock.ts';
import type { Replay } from '../../experiments/assignments/protocol.ts';
import type { ExploreHost } from '../../experiments/explore/host.ts';
import { search } from '../../experiments/explore/search.ts';
import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { parseDocuments } from '../../tools/kubectl/resource/documents.ts';
import type { ExploredProgram } from '../check.ts';
import type { LessonFile } from '../format/format.ts';

export interface SearchRequest {
  source: string;
  /** Each is one change. */
  manifests: readonly LessonFile[];
  invariants: string[];
}

/** Without a budget, a slow computer changes only how long the learner waits. */
const options = { maxFaults: 1, budgetMs: Number.POSITIVE_INFINITY };

function finalObjects({ changes }: Replay): KubernetesObject[] {
  const lastChanges = new Map(changes.map((change) => [change.object.metadata.uid, change]));
  return [...lastChanges.values()].filter(({ deleted }) => !deleted).map(({ object }) => object);
}

/** Rejects if the program does not start or changes nothing, or when the signal aborts. */
export async function exploreProgram(
  host: ExploreHost,
  { source, manifests, invariants }: SearchRequest,
  signal?: AbortSignal,
): Promise<ExploredProgram> {
  const changes = manifests.map(({ name, text }) => ({
    source: name,
    apply: parseDocuments(text, name) as unknown as KubernetesObject[],
  }));
  signal?.throwIfAborted();
  const pool = host.openPool();
  signal?.addEventListener('abort', pool.close);
  try {
    const report = await search({ source, changes, invariants }, pool.simulators, options, { now: realNow, signal });
    const { replay } = await pool.simulators[0]!.record([]);
    return { report, objects: finalObjects(replay) };
  } finally {
    pool.close();
  }
}
