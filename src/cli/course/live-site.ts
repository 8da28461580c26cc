// Keeps a served course up to date. Each request for the page compares the folder with its last state, which also
// works where file watchers do not, as on network drives and in containers.

import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { attempt, messageOf } from '../../base/lib/errors.ts';
import type { Overlay } from '../bridge/site/overlay.ts';
import { isClutter } from './folder.ts';
import { type CourseSiteOptions, courseSite, readValidCourse } from './site.ts';
import { contentOf } from './site-files.ts';

/** Open tabs may still request the charts and images of earlier versions. */
const maxVersions = 5;
/** If an image takes longer to build, the page gets the previous version. */
const maxWaitMs = 5000;

/** Links are not followed, because a valid one has its target in the folder. Files may disappear meanwhile. */
function stateOf(path: string): string {
  const stats = attempt(() => lstatSync(path));
  if (!stats?.isDirectory()) return `${path} ${stats?.size} ${stats?.mtimeMs} ${stats?.ctimeMs}`;
  return stateOfEntries(path);
}

const stateOfEntries = (directory: string) =>
  (attempt(() => readdirSync(directory)) ?? [])
    .flatMap((name) => (isClutter(name) ? [] : stateOf(join(directory, name))))
    .join('\n');

/** Rejects if the course has errors at the start. Later errors are printed, and the last valid version is served. */
export async function liveCourse(directory: string, options: CourseSiteOptions): Promise<Overlay> {
  const { site, print } = options;
  const currentState = () =>
    [stateOfEntries(directory), stateOf(join(site, 'index.html')), stateOf(join(site, 'images/index.json'))].join('\n');
  const build = () => courseSite(readValidCourse(directory, options), options);
  let state = currentState();
  let versions = [await build()];

  async function refresh(): Promise<void> {
    const previous = state;
    state = currentState();
    if (state === previous) return;
    try {
      versions = [await build(), ...versions].slice(0, maxVersions);
      print('Updated the course.');
    } catch (error) {
      print(`drydock: ${messageOf(error)}\nThe last valid version is still being served.`);
    }
  }

  const clock = new ScaledClock();
  const refreshes = new Serial();
  return async (path) => {
    if (path === 'index.html')
      await new Promise<void>((resolve) => {
        const cancel = clock.after(maxWaitMs, resolve);
        void refreshes.run(refresh).then(cancel).then(resolve);
      });
    const isHashed = /[\da-f]{16}/.test(path);
    const version = isHashed ? versions.find((files) => files.has(path)) : versions[0];
    const source = version?.get(path);
    return source && contentOf(source);
  };
}
