// The hosts that the reader has allowed or denied for the current sandbox, and those that wait for a decision.
//
// Invariant: decisions stay in this browser and this sandbox. No link, file, backup or copy carries them (setting-kinds.ts).

import { attempt } from '../../base/lib/errors.ts';
import {
  type EgressPolicy,
  isListed,
  registryDomains,
  scenarioDomains,
} from '../../base/lib/http/restricted-egress.ts';
import { pushTo } from '../../base/lib/maps.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';
import { readSetting, writeSetting } from '../storage/sandboxes/settings.ts';
import { isAgreedScenario } from '../storage/sandboxes/trust.ts';

/** It has the ID, which no author can know, because earlier releases imported every key that they did not know. */
const settingKey = () => `drydock/hosts/${currentSandbox.id}`;

class HostApprovals implements EgressPolicy {
  /** What resumes the requests that wait, by host. */
  readonly #questions = new Map<string, (() => void)[]>();
  readonly #subscribers = new Set<() => void>();

  /** True if allowed, by host. Read each time, because another tab may change them. */
  get decisions(): Map<string, boolean> {
    const stored = readSetting(settingKey()) ?? '[]';
    return attempt(() => new Map<string, boolean>(JSON.parse(stored))) ?? new Map();
  }

  /** The longest waiting first. */
  get waiting(): string[] {
    return [...this.#questions.keys()];
  }

  async decide(href: string, isAnonymousDownload: boolean) {
    const url = new URL(href);
    const isAllowed = this.decisions.get(url.host);
    if (isAllowed) return 'approved';
    const domains = isAgreedScenario(currentSandbox) ? scenarioDomains : registryDomains;
    if (isAnonymousDownload && isListed(domains, url)) return 'restricted';
    return isAllowed === false ? 'denied' : undefined;
  }

  async ask(host: string): Promise<void> {
    if (this.decisions.has(host)) return;
    await new Promise<void>((resume) => {
      pushTo(this.#questions, host, resume);
      this.#notify();
    });
  }

  /** Undefined withdraws a decision, so that the next request asks again. */
  set(host: string, isAllowed: boolean | undefined): void {
    const { decisions } = this;
    if (isAllowed === undefined) decisions.delete(host);
    else decisions.set(host, isAllowed);
    writeSetting(settingKey(), JSON.stringify([...decisions]));
    for (const resume of this.#questions.get(host) ?? []) resume();
    this.#questions.delete(host);
    this.#notify();
  }

  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) subscriber();
  }
}

export const hostApprovals = new HostApprovals();
