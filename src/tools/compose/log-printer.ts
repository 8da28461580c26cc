// Prints the logs of several containers, each line after the name of its container.

import { linesOf } from '../../base/lib/async/lines.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import { logRange } from '../docker/commands/log-range.ts';
import { labelOf } from './labels.ts';
import { pollDelay } from './wait.ts';

interface ReadOptions {
  follow?: boolean;
  /** Default: all lines. */
  tailLines?: number | undefined;
  /** Only advances the cursor. */
  silent?: boolean;
}

/** The ANSI codes of cyan, magenta, blue, yellow and green. */
const colours = [36, 35, 34, 33, 32];

/** The container's name without that of its project. */
export function shortName(container: ContainerRecord): string {
  const { name } = container;
  const prefix = `${labelOf(container, 'project')}-`;
  return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

export function logPrinter(context: Context, containers: ContainerRecord[]) {
  const { daemon, io, flags } = context;
  const range = logRange(context);
  const names = containers.map(shortName);
  const nameWidth = Math.max(...names.map((name) => name.length));
  /** By name, the timestamp of the last line that was read. */
  const cursors = new Map<string, string>();
  const cursorOf = (name: string) => cursors.get(name) ?? '';

  function prefixOf(name: string): string {
    const prefix = `${name.padEnd(nameWidth)}  | `;
    if (!io.tty?.prints || flags.bool('no-color')) return prefix;
    const colour = colours[names.indexOf(name) % colours.length];
    return `\x1b[${colour}m${prefix}\x1b[0m`;
  }

  /** Prints the lines after the cursor. */
  async function read(container: ContainerRecord, options: ReadOptions): Promise<void> {
    const { follow = false, tailLines, silent } = options;
    const name = shortName(container);
    const printedUntil = cursorOf(name);
    const prefix = prefixOf(name);

    async function print(stream: ReadableStream<Uint8Array>): Promise<void> {
      for await (const line of linesOf(stream)) {
        const [time = ''] = line.split(' ', 1);
        if (time > cursorOf(name)) cursors.set(name, time);
        if (silent || time <= printedUntil) continue;
        const text = flags.bool('timestamps') ? line : line.slice(time.length + 1);
        io.stdout(`${prefix}${text}\n`);
      }
    }

    const tail = tailLines === undefined ? {} : { tailLines };
    const process = await daemon.open('logs', container.status.id, { follow, timestamps: true, ...tail, ...range });
    const unsubscribe = io.signal && onAbort(io.signal, () => process.kill());
    await Promise.all([print(process.stdout), print(process.stderr)]).finally(unsubscribe);
  }

  /** Moves the cursor past the lines that the container has logged so far. */
  function skipExisting(container: ContainerRecord): Promise<void> {
    return read(container, { tailLines: 1, silent: true });
  }

  /** Follows a container across restarts, until it has exited for good or is removed, or --until has passed. */
  async function follow(container: ContainerRecord, tailLines?: number): Promise<void> {
    const name = shortName(container);
    let reportedExitTime: number | undefined;
    while (true) {
      const all = await daemon.call('containers');
      const current = all.find(({ status }) => status.id === container.status.id);
      if (!current || current.status.state === 'created') return;
      await read(current, { follow: true, tailLines: cursors.has(name) ? undefined : tailLines });
      if (range.until && Date.parse(range.until) <= io.clock.now()) return;

      const { state, exitCode, finishedAt } = current.status;
      if (state !== 'running') {
        if (finishedAt !== reportedExitTime) io.stdout(`${name} exited with code ${exitCode}\n`);
        if (!current.restarting) return;
        reportedExitTime = finishedAt;
      }
      await pollDelay(context);
    }
  }

  return { read, skipExisting, follow };
}
