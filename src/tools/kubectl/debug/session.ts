// Attaches to a debugging container once it runs, or prints its log if it has already exited.

import { CliError } from '../../../base/command/errors.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { CommandContext } from '../cli/command.ts';
import { join, printLog } from '../resource/attach.ts';
import { watchObject } from '../resource/watching.ts';

/** Watches the pod until the container is running (true) or has terminated (false). */
async function started({ kube }: CommandContext, namespace: string, pod: string, container: string): Promise<boolean> {
  const resource = await kube.discovery.find('pods');
  const signal = kube.signal ?? new AbortController().signal;
  let lastReason = '';
  for await (const { object } of watchObject(kube, { resource, namespace, name: pod }, signal)) {
    if (!object) throw new CliError(`pods ${JSON.stringify(pod)} not found`);
    const { status } = object as unknown as Pod;
    const all = [...(status?.containerStatuses ?? []), ...(status?.ephemeralContainerStatuses ?? [])];
    const state = all.find((each) => each.name === container)?.state;
    if (state?.running) return true;
    if (state?.terminated) return false;
    // Print each waiting reason once and keep waiting, since it may be transient.
    const { reason = '', message = '' } = state?.waiting ?? {};
    if (message !== '' && reason !== lastReason) {
      lastReason = reason;
      kube.err(`warning: container ${container}: ${message}\n`);
    }
  }
  throw new CliError('interrupted');
}

export async function attachToContainer(
  context: CommandContext,
  namespace: string,
  { pod, container }: { pod: string; container: string },
): Promise<void> {
  const place = { namespace, pod, container };
  if (await started(context, namespace, pod, container)) await join(context, place);
  else await printLog(context.kube, place);
}
