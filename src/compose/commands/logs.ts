// Prints the logs of several containers, each line after the name of its container.

import { bool } from '../../command/flags.ts';
import type { Context } from '../../docker/client.ts';
import { logs as dockerLogs } from '../../docker/commands/containers.ts';
import type { ContainerRecord } from '../../dockerd/api.ts';
import { linesOf } from '../../lib/async/lines.ts';
import { onAbort } from '../../lib/async/on-abort.ts';
import { pollDelay } from '../lifecycle.ts';
import { command, findContainers, labelOf } from '../project.ts';

export function shortName(container: ContainerRecord): string {
  const prefix = `${labelOf(container, 'project')}-`;
  return container.name.slice(container.name.startsWith(prefix) ? prefix.length : 0);
}

export function logPrinter(context: Context, containers: ContainerRecord[]) {
  const { daemon, io, flags } = context;
  const names = containers.map(shortName);
  /** By name, the timestamp of the last line that was read. */
  const cursors = new Map<string, string>();

  /** Reads the lines after the cursor. */
  async function read(container: ContainerRecord, follow: boolean, tailLines = -1, write = io.stdout): Promise<void> {
    const name = shortName(container);
    const since = cursors.get(name) ?? '';
    let prefix = `${name.padEnd(Math.max(...names.map(({ length }) => length)))}  | `;
    if (io.tty?.prints && !flags.bool('no-color')) prefix = `\x1b[${36 - (names.indexOf(name) % 5)}m${prefix}\x1b[0m`;
    const options = { follow, timestamps: true, ...(tailLines >= 0 && { tailLines }) };
    const process = await daemon.open('logs', container.status.id, options);
    const print = async (stream: ReadableStream<Uint8Array>) => {
      for await (const line of linesOf(stream)) {
        const [time = ''] = line.split(' ', 1);
        if (time > (cursors.get(name) ?? '')) cursors.set(name, time);
        if (time > since) write(`${prefix}${line.slice(flags.bool('timestamps') ? 0 : time.length + 1)}\n`);
      }
    };
    const unsubscribe = io.signal && onAbort(io.signal, () => process.kill());
    await Promise.all([print(process.stdout), print(process.stderr)]).finally(unsubscribe);
  }

  /** Follows a container across restarts, until it has exited for good or is removed. */
  async function follow({ status: { id } }: ContainerRecord, tailLines?: number): Promise<void> {
    for (let reported = -1; ; await pollDelay(context)) {
      const now = (await daemon.call('containers')).find(({ status }) => status.id === id);
      if (!now || now.status.state === 'created') return;
      const { state, exitCode, finishedAt } = now.status;
      await read(now, true, cursors.has(shortName(now)) ? -1 : tailLines);
      if (state === 'running') continue;
      if (finishedAt !== reported) io.stdout(`${shortName(now)} exited with code ${exitCode}\n`);
      if (!now.restarting) return;
      reported = finishedAt;
    }
  }
  return { read, follow };
}

const logFlags = [...(dockerLogs.flags ?? []), bool('no-color', 'Do not colour the names')];

export const logs = command('logs [SERVICE...]', 'Print the logs of services', logFlags, async (context) => {
  const { containers } = await findContainers(context);
  const { read, follow } = logPrinter(context, containers);
  const tail = context.flags.int('tail');
  if (context.flags.bool('follow')) await Promise.all(containers.map((each) => follow(each, tail)));
  else for (const each of containers) await read(each, false, tail);
});
