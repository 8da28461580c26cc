// The causes for which a program did not respond in time.

import { emulationSlowdown } from '../../../kubernetes/api/emulation.ts';
import { defineCauses } from '../../causes/cause.ts';
import { formatDuration, namespaceFlag, type ObjectKey } from '../../explanation.ts';

type OfPod = { object: ObjectKey };

const outside = (text: string) => ({ text, outsidePod: true });

export const delayCauses = defineCauses({
  timeoutInSlowStart: ({ object }: OfPod) => ({
    text: `The pod ${object.name} was starting slowly because its node is emulated.`,
    advice: outside(
      "Drydock does not extend a program's own timeouts. Try again, or raise that timeout for this cluster.",
    ),
  }),
  podWasThrottled: ({ object }: OfPod) => ({
    text: `The pod ${object.name} was computing in that time, and was mostly throttled at its CPU limit.`,
    advice: outside('Raise resources.limits.cpu, and check the code for an endless loop.'),
  }),
  podWasComputing: ({ object }: OfPod) => ({
    text: `The pod ${object.name} was computing in that time. That is an endless loop, or work that takes up to ${emulationSlowdown} times as long on an emulated node as on a real one.`,
    advice: outside('Check that the code ends. If it does, raise that timeout for this cluster.'),
  }),
  computerWasBusy: () => ({
    text: 'This computer was too busy to keep up with the cluster.',
    advice: outside('Try again, and close other programs if it happens again.'),
  }),
  /** Its `because`, if any, is what the pod waited for. */
  podWasWaiting({ object, ms, isExplained }: OfPod & { ms: number; isExplained: boolean }) {
    const waited = `The pod ${object.name} hardly used the CPU in those ${formatDuration(ms)}, so it was waiting`;
    if (isExplained) return `${waited}.`;
    return {
      text: `${waited}, as in a sleep, for a lock or another server, or with a handler that sends no response. That would also happen on a real cluster.`,
      advice: {
        text: 'Find what the handler waits for, and make sure that it responds on every path. Raise the timeout only if the wait is intended.',
        command: `kubectl logs ${object.name}${namespaceFlag(object.namespace)} --tail=60`,
      },
    };
  },
  gunicornWorkerTimedOut: ({ seconds }: { seconds: number | undefined }) => ({
    text: `gunicorn killed a worker that exceeded its --timeout (${seconds ? `${seconds} s` : '30 s by default'}).`,
    advice: "Make the request faster or move its work to a background job, or raise gunicorn's --timeout.",
  }),
});
