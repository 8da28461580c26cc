// Streams class progress from `drydock class` (src/cli/bridge/classroom/). progress-file.ts validates what students send.

import { linesOf } from '../../../base/lib/async/lines.ts';
import { learnerSettings } from '../../../cluster/storage/index.ts';
import { type ClassStudent, classList } from '../../../lessons/progress/class-list.ts';
import { readStudent } from '../../../lessons/progress/student.ts';
import { pageNow, pause, repeat } from '../../state/page-time.ts';
import type { LessonCatalog, LessonSummary } from '../session/catalog.ts';
import { LessonImports } from '../session/lesson-imports.svelte.ts';

/** A line of the stream: the join links, a student's row, or the ID of a removed student. */
type Line = { links: string[] } | { id: string; text?: string; age?: number };
/** A student's page reports every minute, and counts as closed after this long. */
const inactiveAfterMs = 150_000;
const inactivityCheckMs = 15_000;
const reconnectDelayMs = 2000;
const accessDenied = 'Access denied. Open the board URL that drydock class prints.';
const unreachable =
  'drydock class is not responding. Check that it is still running. The table shows the last data received.';

export class ClassBoard {
  lessons = $state.raw<readonly LessonSummary[]>([]);
  links = $state.raw<readonly string[]>([]);
  errorMessage = $state('');
  #rows = $state.raw<ReadonlyMap<string, { text: string; lastSeen: number }>>(new Map());
  #now = $state(pageNow());
  readonly students: readonly (ClassStudent & { id: string; quiet: boolean })[] = $derived(
    classList(
      [...this.#rows]
        .sort(([a], [b]) => a.localeCompare(b))
        .flatMap(([id, { text, lastSeen }]) => {
          try {
            const student = readStudent(text, this.lessons);
            return [{ ...student, id, quiet: this.#now - lastSeen > inactiveAfterMs }];
          } catch {
            return [];
          }
        }),
    ),
  );
  readonly #catalog: LessonCatalog;
  #secret = '';

  constructor(catalog: LessonCatalog) {
    this.#catalog = catalog;
  }

  /** Connects with the secret in the URL, or the stored one. Returns a function that disconnects. */
  connect(): () => void {
    const secret = location.hash.slice(1);
    // the board may be projected, so remove the secret from the address bar
    history.replaceState(null, '', location.pathname + location.search);
    if (secret) learnerSettings.set('board', secret);
    this.#secret = secret || (learnerSettings.get('board') ?? '');
    const end = new AbortController();
    void this.#follow(end.signal);
    const stop = repeat(inactivityCheckMs, () => {
      this.#now = pageNow();
    });
    return () => {
      stop();
      end.abort();
    };
  }

  remove(id: string): void {
    // On failure the row stays, and `#follow` reports an unreachable server.
    void fetch(`./class?id=${encodeURIComponent(id)}`, { method: 'DELETE', headers: this.#authHeaders() }).catch(
      () => {},
    );
  }

  #authHeaders = () => ({ authorization: `Bearer ${this.#secret}` });

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        if (this.lessons.length === 0)
          this.lessons = [...(await this.#catalog.list()), ...(await new LessonImports(this.#catalog).list()).lessons];
        const response = await fetch('./class', { headers: this.#authHeaders(), signal });
        if (response.status === 403 || !response.body) {
          this.errorMessage = accessDenied;
          return;
        }
        this.#rows = new Map();
        this.errorMessage = '';
        for await (const line of linesOf(response.body)) this.#applyLine(JSON.parse(line) as Line);
      } catch {
        // retried below
      }
      this.errorMessage = unreachable;
      await pause(reconnectDelayMs);
    }
  }

  #applyLine(line: Line): void {
    if ('links' in line) {
      this.links = line.links;
      return;
    }
    const rows = new Map(this.#rows);
    if (line.text === undefined) rows.delete(line.id);
    else rows.set(line.id, { text: line.text, lastSeen: pageNow() - (line.age ?? 0) });
    this.#rows = rows;
  }
}
