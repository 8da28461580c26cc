// The activity of the current step, with the fields of its committed updates read from etcd's history.

import { untrack } from 'svelte';
import { fetchAt } from '../../../kubernetes/client/rest/at-revision.ts';
import type { Features } from '../../state/features.ts';
import { objectPath } from '../../state/object-path.ts';
import { currentStep } from '../../state/trace/current-step.ts';
import { type Activity, activityOf, type Write } from './activity.ts';
import { writtenFields } from './written-fields.ts';

type Dependencies = Pick<Features, 'connection' | 'stepping' | 'timeline'>;

const maxComparisons = 6;

async function withFields(page: Dependencies, write: Write): Promise<Write> {
  const { kind, namespace, name = '', revision } = write;
  const path = await objectPath(page.connection, { kind, namespace, name });
  const { cluster } = page.connection;
  if (!path || !cluster || !revision) return write;
  const read = (at: number) => fetchAt((url, init) => cluster.fetch(url, init), { revision: at, time: 0 })(path);
  const [before, after] = await Promise.all([read(revision - 1), read(revision)]);
  if (before.status === 410) return { ...write, field: '(history compacted)' };
  return before.ok && after.ok ? { ...write, ...writtenFields(kind, await before.json(), await after.json()) } : write;
}

/** Call while a component initializes. */
export function followActivity(page: Dependencies): () => Activity | undefined {
  const recorded = $derived(page.timeline.log && activityOf(currentStep(page), page.timeline.log));
  let activity = $derived(recorded);
  $effect(() => {
    const base = recorded;
    const withoutField = base?.writes
      .filter(({ verb, revision, field }) => verb === 'update' && revision && !field)
      .slice(-maxComparisons);
    if (!base || !withoutField?.length) return;
    let current = true;
    const resolve = (write: Write) =>
      withoutField.includes(write) ? withFields(page, write).catch(() => write) : write;
    void Promise.all(untrack(() => base.writes.map(resolve))).then((writes) => {
      if (current) activity = { ...base, writes };
    });
    return () => {
      current = false;
    };
  });
  return () => activity;
}
