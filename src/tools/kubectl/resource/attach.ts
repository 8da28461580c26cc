// Attaches for `run -it` and `debug -it` without losing output, even if the container printed or exited earlier.

import { messageOf } from '../../../base/lib/errors.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { CommandContext } from '../cli/command.ts';
import type { Kube } from '../kube.ts';
import { chunksOf } from '../rest/client.ts';
import { AttachOutput } from './attach-output.ts';
import { attachNotice, runRemote } from './remote.ts';

export interface Place {
  namespace: string;
  pod: string;
  container: string;
}

const pathOf = ({ namespace, pod }: Place): string => apiPath`/api/v1/namespaces/${namespace}/pods/${pod}`;

export async function printLog(kube: Kube, place: Place): Promise<void> {
  const { container } = place;
  const response = await kube.client.request(`${pathOf(place)}/log`, { query: { container }, accept: '*/*' });
  kube.io.quoting?.({ ...place, command: [] });
  for await (const chunk of chunksOf(response, kube.signal)) kube.out(chunk);
}

/** The log up to now; empty if it cannot be read. */
async function logOf(kube: Kube, place: Place): Promise<Uint8Array> {
  const { container } = place;
  const response = await kube.client
    .request(`${pathOf(place)}/log`, { query: { container }, accept: '*/*' })
    .catch(() => undefined);
  return response ? new Uint8Array(await response.arrayBuffer()) : new Uint8Array();
}

export async function join({ kube, flags }: CommandContext, place: Place): Promise<void> {
  const { pod, container } = place;
  const tty = flags.bool('tty') && kube.io.tty !== undefined && kube.io.stdin !== undefined;
  if (flags.bool('tty') && !tty) kube.err('Unable to use a TTY - input is not a terminal or the right kind of file\n');
  const stdin = flags.bool('stdin') ? kube.io.stdin : undefined;
  if (!flags.bool('quiet') && stdin) kube.err(attachNotice);
  kube.io.quoting?.({ ...place, command: [] });
  const output = new AttachOutput();
  const print = kube.out.bind(kube);
  // Output from before the attach comes from the log.
  let log: Promise<void> | undefined;
  try {
    await runRemote(kube, {
      path: `${pathOf(place)}/attach`,
      query: { container, stdin: stdin !== undefined, stdout: true, stderr: !tty, tty },
      stdin,
      tty,
      stdout: output.through(print),
      stderr: output.through(kube.io.stderr.bind(kube.io)),
      joined: () => {
        log = logOf(kube, place).then((earlier) => output.release(earlier, print));
      },
    });
    await log;
  } catch (error) {
    if (kube.signal?.aborted) throw error;
    // The container may have exited since it was seen running.
    kube.err(`warning: couldn't attach to pod/${pod}, falling back to streaming logs: ${messageOf(error)}\n`);
    await printLog(kube, place);
  }
}
