// Runs a Node program, and stops everything that it started when it exits or is aborted.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from '../lib/run.mjs';

const isWindows = process.platform === 'win32';
const graceMs = 10_000;

/**
 * Those of `groups` that still have a process, and the process groups of their descendants: browsers and Playwright's
 * web server start groups of their own. Without `ps`, returns `groups`.
 */
function liveGroups(groups: number[]): number[] {
  const { stdout, status } = spawnSync('ps', ['-A', '-o', 'pid,ppid,pgid,stat'], { encoding: 'utf8' });
  if (status !== 0) return groups;
  const table = [...stdout.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z ]/gm)].map(([, pid, parent, group]) => ({
    pid,
    parent,
    group: Number(group),
  }));
  const tree = new Set(table.filter(({ group }) => groups.includes(group)));
  for (const { pid } of tree) for (const row of table) if (row.parent === pid) tree.add(row);
  return [...new Set([...tree].map(({ group }) => group))];
}

/** Returns whether the group exists. */
function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-group, signal);
  } catch {
    return false;
  }
}

async function stopGroups(groups: number[]): Promise<void> {
  // on SIGINT, Playwright prints what was running and removes its temporary profiles
  let left = liveGroups(groups).filter((group) => signalGroup(group, 'SIGINT'));
  for (const end = Date.now() + graceMs; left.length > 0 && Date.now() < end;) {
    await sleep(200);
    left = liveGroups(left).filter((group) => signalGroup(group, 0));
  }
  for (const group of left) signalGroup(group, 'SIGKILL');
}

interface Options {
  env: NodeJS.ProcessEnv;
  signal: AbortSignal;
  onOutput(text: string): void;
}

/** Resolves with whether the program exited by itself with code 0. */
export async function runProcessTree(args: string[], { env, signal, onOutput }: Options): Promise<boolean> {
  const child = spawn(process.execPath, args, {
    cwd: root,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: !isWindows,
  });
  const streams = [child.stdout, child.stderr];
  for (const stream of streams) stream.setEncoding('utf8').on('data', onOutput);
  await once(child, 'spawn');
  const closed = once(child, 'close');
  let groups = [child.pid as number];
  // an orphan cannot be traced to the program, so groups are recorded while their parents live
  const tracker = setInterval(() => {
    groups = liveGroups(groups);
  }, 5000);
  const [code, killedBy] = await once(child, 'exit', { signal }).catch(() => []);
  clearInterval(tracker);
  if (!isWindows) await stopGroups(groups);
  else if (child.exitCode === null) spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f']);
  // a daemon that escaped may hold the pipes open
  await Promise.race([closed, sleep(graceMs, undefined, { ref: false })]);
  for (const stream of streams) stream.destroy();
  if (killedBy) onOutput(`\nkilled by ${killedBy}\n`);
  return code === 0;
}
