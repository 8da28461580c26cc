import type { Browser } from 'puppeteer-core';
import type { OldStorage } from './old-storage.ts';

export interface Setup {
  browser: Browser;
  /** The browser's profile folder. */
  profile: string;
  port: number;
  oldBuild: string;
  oldStorage: OldStorage;
  newBuild: string;
  /** Whether the page is unchanged since the old release. */
  hasSamePage: boolean;
  /** Whether a backup is also restored, which doubles the time. */
  restores: boolean;
}

/** What a learner stores with an old release, and what the current one must show. */
export interface Scenario {
  /** Whether it runs the old release's `drydock` command too. */
  usesCommand?: boolean;
  /** Default: `inLocalStorage`. */
  oldStorage?: OldStorage;
  write(setup: Setup): Promise<void>;
  /** By the state of the old release's tab. Each runs on its own copy of the written profile. */
  upgrades: Record<string, (setup: Setup) => Promise<void>>;
}
