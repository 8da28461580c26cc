// Joins a debugging container as soon as it runs; one that ended before shows its log.

import type { Pod } from '../../api/generated/types.ts';
import { CliError } from '../../command/errors.ts';
import type { CommandContext } from '../cli/command.ts';
import { join, printLog } from '../resource/join.ts';
import { watchObject } from '../resource/watching.ts';

/** Follows the pod until the container runs or has ended; false when it has ended. */
async function started({ kube }: CommandContext, namespace: string, pod: string, container: string): Promise<boolean> {
  const resource = await kube.discovery.find('pods');
  const signal = kube.signal ?? new AbortController().signal;
  let told = '';
  for await (const { object } of watchObject(kube, { resource, namespace, name: pod }, signal)) {
    if (!object) throw new CliError(`pods ${JSON.stringify(pod)} not found`);
    const { status } = object as unknown as Pod;
    const all = [...(status?.containerStatuses ?? []), ...(status?.ephemeralContainerStatuses ?? [])];
    const state = all.find((each) => each.name === container)?.state;
    if (state?.running) return true;
    if (state?.terminated) return false;
    // what keeps it from starting is said once, and waited for: it may pass
    const { reason = '', message = '' } = state?.waiting ?? {};
    if (message !== '' && reason !== told) {
      told = reason;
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
