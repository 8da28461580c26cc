// Reports a student's progress file to the teacher's board (src/cli/bridge/classroom/)
// whenever it changes.
//
// Nothing is sent until the student joins. Only that file is sent, and only to the page's own origin.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { showsOtherSite } from '../../../cluster/browser/site.ts';
import { learnerSettings, lessonProgress } from '../../../cluster/storage/index.ts';
import { writeProgress } from '../../../lessons/progress/progress-file.ts';
import { learner } from '../../state/learner.svelte.ts';
import { later, pageNow, repeat } from '../../state/page-time.ts';
import type { LessonSummary } from '../session/catalog.ts';
import { workOf } from '../session/progress.ts';
import type { LessonSession } from '../session/session.svelte.ts';
import { studentId } from '../session/student-id.ts';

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
  member = $state.raw(learnerSettings.get('class'));
  /** Why the last report failed. */
  errorMessage = $state('');
  readonly #lessons: () => Promise<readonly LessonSummary[]>;
  #sent = { state: '', at: 0 };
  #retryAt = 0;
  #stop = () => {};

  constructor(lessons: () => Promise<readonly LessonSummary[]>) {
    this.#lessons = lessons;
    learnerSettings.watch('class', (isOwn) => {
      if (isOwn) return;
      this.member = learnerSettings.get('class');
      this.start();
    });
  }

  join(code: string): void {
    const earlier = [this.member, learnerSettings.get('class/former')].find((each) => each?.code === code);
    this.member = earlier ?? { code, key: newKey() };
    learnerSettings.set('class', this.member);
    this.#retryAt = 0;
    this.start();
  }

  leave(): void {
    this.#stop();
    if (this.member) learnerSettings.set('class/former', this.member);
    this.member = undefined;
    this.errorMessage = '';
    learnerSettings.set('class', undefined);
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
    const state = JSON.stringify([member, learner.name, lessonProgress.all()]);
    if (state === this.#sent.state && now - this.#sent.at < heartbeatMs) return;
    const progress = writeProgress(learner.name, new Date(now), await this.#lessons(), workOf, studentId());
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
    if (response.status === statuses.gone) learnerSettings.set('class/former', undefined);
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
