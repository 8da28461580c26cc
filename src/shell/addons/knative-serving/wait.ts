// Waits for a Service to become ready, and for objects to be deleted.

import { conditionOf, isObserved } from '../../../addons/knative-serving/api/conditions.ts';
import { knativeServices } from '../../../addons/knative-serving/api/resources.ts';
import type { KnativeObject, KnativeService } from '../../../addons/knative-serving/api/types.ts';
import { bool, type Flags, int } from '../../../base/command/flags.ts';
import type { Cancel } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Resource } from '../../../kubernetes/client/index.ts';
import type { CommandContext } from '../../../tools/kubectl/cli/command.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { deadline } from '../../../tools/kubectl/resource/watching.ts';
import { clientFor } from './client.ts';

const timeoutFlag = int('wait-timeout', 'Seconds to wait before giving up', { default: '600' });
export const readinessFlags = [
  timeoutFlag,
  int('wait-window', 'Seconds that Ready must stay False to count as a failure', { default: '2' }),
];
export const waitFlags = [
  ...readinessFlags,
  bool('wait', 'Wait until the service is ready', { default: 'true' }),
  bool('no-wait', 'Return at once'),
];
export const deleteFlags = [
  timeoutFlag,
  bool('wait', 'Wait until the deletion is complete'),
  bool('no-wait', 'Return at once, which is the default'),
];

export const shouldWait = (flags: Flags) => (flags.changed('no-wait') ? !flags.bool('no-wait') : flags.bool('wait'));

const waitDeadline = ({ kube, flags }: CommandContext, awaited?: () => KubeObject[]) =>
  deadline(kube, Math.max(1, flags.int('wait-timeout') * 1000), awaited);

/** How long a wait lasts before the terminal suggests `why`. */
const hintDelayMs = 30_000;

/** Prints the messages of the Ready condition as they arrive. */
export async function waitForService(context: CommandContext, name: string): Promise<KnativeService> {
  const { kube, flags } = context;
  const { clock } = kube.io;
  const start = monotonic(clock);
  const print = (message: string) =>
    kube.out(`${((monotonic(clock) - start) / 1000).toFixed(3).padStart(7)}s ${message}\n`);
  const why = `why ksvc/${name} -n ${kube.namespace}`;
  const cancelHint = clock.after(hintDelayMs, () =>
    kube.io.hint?.(`To see what it is waiting for, press Ctrl-C and run: ${why}`),
  );
  const timeout = waitDeadline(context, () => [
    { apiVersion: 'serving.knative.dev/v1', kind: 'Service', metadata: { namespace: kube.namespace, name } },
  ]);
  const failure = new AbortController();
  let cancelFailure: Cancel | undefined;
  let previous = '';
  try {
    for await (const { object } of clientFor(kube, knativeServices).watch(
      name,
      AbortSignal.any([timeout.signal, failure.signal]),
    )) {
      if (!object) throw new Error(`services.serving.knative.dev "${name}" not found`);
      const ready = isObserved(object) ? conditionOf(object) : undefined;
      const { status, reason, message = '' } = ready ?? {};
      if (status === 'True') {
        print('Ready to serve.');
        return object;
      }
      if (status === 'False') {
        cancelFailure ??= clock.after(flags.int('wait-window') * 1000, () => failure.abort(`${reason}: ${message}`));
      } else {
        cancelFailure?.();
        cancelFailure = undefined;
      }
      if (message) print(message === previous ? '...' : message);
      previous = message;
    }
  } finally {
    timeout.cancel();
    cancelHint();
    cancelFailure?.();
  }
  kube.signal?.throwIfAborted();
  kube.io.hint?.(`For a diagnosis, run: ${why}`);
  throw new Error(
    failure.signal.reason ?? `timeout: service '${name}' not ready after ${flags.int('wait-timeout')} seconds`,
  );
}

async function deleteAndWait(context: CommandContext, resource: Resource<KnativeObject>, name: string): Promise<void> {
  const client = clientFor(context.kube, resource);
  await client.delete(name, 'Foreground');
  const timeout = waitDeadline(context);
  try {
    for await (const { object } of client.watch(name, timeout.signal)) if (!object) return;
  } finally {
    timeout.cancel();
  }
  throw new Error(
    `timeout: ${client.resource.singular} '${name}' not deleted after ${context.flags.int('wait-timeout')} seconds`,
  );
}

/** Continues after a failure, and reports all of them at the end. */
export async function deleteAll(
  context: CommandContext,
  resource: Resource<KnativeObject>,
  names: string[],
  verb: string,
): Promise<void> {
  const { kube, flags } = context;
  const errors: unknown[] = [];
  for (const name of names) {
    kube.signal?.throwIfAborted();
    try {
      await (shouldWait(flags) ? deleteAndWait(context, resource, name) : clientFor(kube, resource).delete(name));
      kube.out(`${resource.kind} '${name}' ${verb} in namespace '${kube.namespace}'.\n`);
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors.length === 1 ? errors[0] : new Error(errors.map(messageOf).join('\nError: '));
}
