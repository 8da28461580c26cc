import type { Browser } from 'puppeteer-core';

export interface Setup {
  browser: Browser;
  /** The browser's profile folder. */
  profile: string;
  port: number;
  oldBuild: string;
  newBuild: string;
  /** Whether a backup is also restored, which doubles the time. */
  restores: boolean;
}

/** What a learner stores with an old release, and what the current one must show. */
export interface Scenario {
  /** Whether it runs the old release's `drydock` command too. */
  usesCommand?: boolean;
  write(setup: Setup): Promise<void>;
  /** By the state of the old release's tab. Each runs on its own copy of the written profile. */
  upgrades: Record<string, (setup: Setup) => Promise<void>>;
}
