// The connections that the kubelet opened for its clients, as evidence for diagnoses.

import type { Clock } from '../../../base/env/clock.ts';
import type { KubeletDial } from '../../cri/inspection.ts';
import type { PodSandboxStatus } from '../../cri/runtime.ts';

const maxEntries = 64;

export class DialLog {
  private entries: (KubeletDial & { host: string })[] = [];
  private readonly clock: Clock;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  async record<T>(host: string, port: number, connecting: Promise<T>): Promise<T> {
    const entry = { host, port, time: this.clock.now(), failed: false };
    const others = this.entries.filter((each) => each.host !== host || each.port !== port);
    this.entries = [...others, entry].slice(-maxEntries);
    try {
      return await connecting;
    } catch (error) {
      entry.failed = true;
      throw error;
    }
  }

  /** Entries from before the sandbox belong to a previous pod with the same IP address. */
  to({ ip, createdAt }: Pick<PodSandboxStatus, 'ip' | 'createdAt'>): KubeletDial[] {
    return this.entries.filter(({ host, time }) => ip && host === ip && time >= createdAt);
  }
}
