// Runs the image build for `npm start -- up`, which needs only the build's first result: a current index of images.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from './run.mjs';

const pollMs = 200;

/**
 * Runs Node with `args` in a detached process, and passes its output to `print` until it has written the file `index`.
 * A build with nothing to do ends without writing it. `version` identifies the sources, and `folder` gets the log.
 */
export async function updateImages(args, { index, version, folder, print }) {
  const writtenAt = () => statSync(index, { throwIfNoEntry: false })?.mtimeMs;
  const before = writtenAt();
  const [log, record] = [join(folder, 'images.log'), join(folder, 'images.version')];
  mkdirSync(folder, { recursive: true });
  // An earlier build may still have it open.
  rmSync(log, { force: true });
  const output = openSync(log, 'w');
  const child = spawn(process.execPath, args, { cwd: root, detached: true, stdio: ['ignore', output, output] });
  closeSync(output);
  child.unref();
  // The build that wrote this index may keep the new one waiting until all its downloads are done.
  if (before !== undefined && readFileSync(record, { encoding: 'utf8', flag: 'a+' }) === version) return;

  const ended = once(child, 'exit').then(() => true);
  let printed = '';
  for (let hasEnded = false; !hasEnded;) {
    hasEnded = await Promise.race([ended, sleep(pollMs, false)]);
    if (![undefined, before].includes(writtenAt())) return writeFileSync(record, version);
    const text = readFileSync(log, 'utf8');
    if (text !== printed) print(text.slice(printed.length));
    printed = text;
  }
}
