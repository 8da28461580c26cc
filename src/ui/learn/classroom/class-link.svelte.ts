// Reports a student's progress file to the teacher's board (src/bridge/classroom/)
// whenever it changes.
//
// Nothing is sent until the student joins. Only that file is sent, and only to the page's own origin.

import { showsOtherSite } from '../../../cluster/storage/site/course.ts';
import { writeProgress } from '../../../lessons/progress/progress-file.ts';
import { progressKey } from '../../../lessons/render/view.ts';
import { getOrInsert } from '../../../lib/maps.ts';
import { onOtherTab, readStored, removeStored, storedKeys, writeStored } from '../../state/local-storage.ts';
import { later, pageNow, repeat } from '../../state/page-time.ts';
import type { LessonSummary } from '../session/catalog.ts';
import { workOf } from '../session/progress.ts';
import type { LessonSession } from '../session/session.svelte.ts';
import { studentId } from '../session/student-id.ts';

interface Membership {
  code: string;
  /** Identifies this browser's row on the board. */
  key: string;
  name: string;
}

const storageKey = 'class';
/** The membership that ended last, so that joining again does not add a second row. */
const formerKey = 'class/former';
/** How often to check for changes. */
const pollIntervalMs = 2000;
/** How often to report when nothing has changed. */
const heartbeatMs = 60_000;
/** The delay after a failed report. */
const retryDelayMs = 10_000;
/** A computer that is asleep or has left the network does not refuse the request. */
const timeoutMs = 15_000;
const statuses = { forbidden: 403, gone: 410, tooManyRequests: 429 };
/** The responses that end the membership. */
const finalStatuses = new Set([statuses.forbidden, statuses.gone]);
const maxErrorLength = 200;

// biome-ignore lint/plugin: a secret must not come from the seeded generator
const newKey = () => btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(24))));

export class ClassLink {
  member = $state.raw(readStored<Membership | undefined>(storageKey, undefined));
  /** Why the last report failed. */
  errorMessage = $state('');
  readonly #lessons: () => Promise<readonly LessonSummary[]>;
  #sent = { state: '', at: 0 };
  #retryAt = 0;
  #stop = () => {};

  constructor(lessons: () => Promise<readonly LessonSummary[]>) {
    this.#lessons = lessons;
    onOtherTab((key) => {
      if (key !== storageKey) return;
      this.member = readStored<Membership | undefined>(storageKey, undefined);
      this.start();
    });
  }

  join(code: string, name: string): void {
    const former = readStored<Membership | undefined>(formerKey, undefined);
    this.member = former?.code === code && former.name === name ? former : { code, name, key: newKey() };
    writeStored(storageKey, this.member);
    this.#retryAt = 0;
    this.start();
  }

  leave(): void {
    this.#stop();
    if (this.member) writeStored(formerKey, this.member);
    this.member = undefined;
    this.errorMessage = '';
    removeStored(storageKey);
  }

  start(): void {
    this.#stop();
    if (!this.member) return;
    // This server would end the other site's membership, or overwrite the student's row with older progress.
    if (showsOtherSite) {
      this.errorMessage = 'Nothing is sent while this tab shows work from another site.';
      return;
    }
    let busy = false;
    const poll = async () => {
      if (busy || pageNow() < this.#retryAt) return;
      busy = true;
      await this.#report().catch(() => {
        this.errorMessage = 'Your teacher’s computer is not responding. Retrying.';
      });
      if (this.errorMessage) this.#retryAt = pageNow() + retryDelayMs;
      busy = false;
    };
    this.#stop = repeat(pollIntervalMs, () => void poll());
    void poll();
  }

  async #report(): Promise<void> {
    const { member } = this;
    if (!member) return;
    const now = pageNow();
    const state = JSON.stringify([member, ...storedKeys(progressKey('')).map((key) => readStored(key, null))]);
    if (state === this.#sent.state && now - this.#sent.at < heartbeatMs) return;
    const progress = writeProgress(member.name, new Date(now), await this.#lessons(), workOf, studentId());
    const { code, key } = member;
    const timeout = new AbortController();
    const cancelTimeout = later(timeoutMs, () => timeout.abort());
    const response = await fetch('./class', {
      method: 'POST',
      body: JSON.stringify({ code, key, progress }),
      signal: timeout.signal,
    }).finally(cancelTimeout);
    if (response.ok) this.#sent = { state, at: now };
    // Being rate-limited is not an error: another tab of this browser has just reported.
    const errorMessage =
      response.ok || response.status === statuses.tooManyRequests
        ? ''
        : `The class server returned an error: ${(await response.text()).trim().slice(0, maxErrorLength)}.`;
    if (finalStatuses.has(response.status)) this.leave();
    // The server blocks the key of a removed row, so joining again needs a new one.
    if (response.status === statuses.gone) removeStored(formerKey);
    this.errorMessage = errorMessage;
  }
}

const links = new WeakMap<LessonSession, ClassLink>();

/** The session's single ClassLink. */
export function classLinkOf(session: LessonSession): ClassLink {
  return getOrInsert(
    links,
    session,
    () => new ClassLink(async () => [...(await session.catalog.list()), ...(await session.imports.list()).lessons]),
  );
}
