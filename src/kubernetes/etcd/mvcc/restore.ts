// Rebuilds the key index and the event history from a snapshot. Each snapshot segment is a run sorted by key, so the
// runs only need merging.

import type { Entry, Version } from './store.ts';

/** Groups versions by key, in revision order. A smaller key starts a new run. */
export function gatherEntries(versions: Iterable<Version>): Entry[] {
  const runs: Entry[][] = [];
  let run: Entry[] = [];
  let entry: Entry | undefined;
  for (const version of versions) {
    if (entry?.key === version.key) {
      entry.versions.push(version);
      continue;
    }
    if (entry && version.key < entry.key) {
      runs.push(run);
      run = [];
    }
    entry = { key: version.key, versions: [version] };
    run.push(entry);
  }
  // Merge the newest runs first, since they are usually the shortest.
  for (const older of runs.reverse()) run = merge(older, run);
  for (const merged of run) {
    if (merged.versions.length > 1 && !ascends(merged.versions)) merged.versions.sort(byRevision);
  }
  return run;
}

/** Sorts versions by revision. `range` is the number of revisions from `first` on. */
export function sortEvents(versions: readonly Version[], first: number, range: number): Version[] {
  // Counting sort is linear here, because every revision has at least one version.
  const starts = new Uint32Array(range + 1);
  for (const { modRevision } of versions) {
    const slot = modRevision - first + 1;
    starts[slot] = (starts[slot] ?? 0) + 1;
  }
  for (let i = 1; i <= range; i++) starts[i] = (starts[i] as number) + (starts[i - 1] as number);
  const events = new Array<Version>(versions.length);
  let ordered = true;
  for (const version of versions) {
    const at = starts[version.modRevision - first] as number;
    starts[version.modRevision - first] = at + 1;
    events[at] = version;
    // The versions within one revision still have to be sorted by `sub`.
    if (version.sub > 0) ordered = false;
  }
  return ordered ? events : events.sort(byRevision);
}

function merge(older: Entry[], newer: Entry[]): Entry[] {
  const out: Entry[] = [];
  let at = 0;
  for (const entry of newer) {
    let next = older[at];
    while (next && next.key < entry.key) {
      out.push(next);
      at++;
      next = older[at];
    }
    if (next?.key === entry.key) {
      out.push({ key: entry.key, versions: [...next.versions, ...entry.versions] });
      at++;
    } else {
      out.push(entry);
    }
  }
  for (; at < older.length; at++) out.push(older[at] as Entry);
  return out;
}

function byRevision(a: Version, b: Version): number {
  return a.modRevision - b.modRevision || a.sub - b.sub;
}

function ascends(versions: readonly Version[]): boolean {
  for (let i = 1; i < versions.length; i++)
    if (byRevision(versions[i - 1] as Version, versions[i] as Version) > 0) return false;
  return true;
}
