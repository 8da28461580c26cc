// Finds the drains that decided the outcome of an upgrade, and presents each as an experiment of its own.

import { podsOfColumn, shortages } from './bad-time.ts';
import type { Evidence } from './evidence.ts';
import type { PodHistory } from './history.ts';

/** From the cordon of `node` until that of the next, in ms since the upgrade began. */
interface Step {
  node: string;
  from: number;
  to: number;
}

const laterTimes = ['scheduledAt', 'runningAt', 'servingAt', 'readyAt', 'stoppedAt', 'deletedAt', 'goneAt'] as const;

function since(start: number, pod: PodHistory): PodHistory {
  const shift = (time: number) => Math.max(0, time - start);
  const isReplacement = !pod.existed && pod.createdAt < start;
  const shifted = { ...pod, existed: pod.existed || isReplacement, isReplacement, createdAt: shift(pod.createdAt) };
  for (const key of laterTimes) if (pod[key] !== undefined) shifted[key] = shift(pod[key]);
  return shifted;
}

function evidenceOf(evidence: Evidence, { node, from, to }: Step): Evidence {
  const { history } = evidence;
  const present = history.pods.filter(({ createdAt, goneAt = to }) => createdAt < to && goneAt > from);
  const refusals = history.refusals
    .filter(({ firstAt, lastAt }) => firstAt < to && lastAt >= from)
    .map((each) => ({ ...each, firstAt: each.firstAt - from, lastAt: each.lastAt - from }));
  return {
    ...evidence,
    disruptions: [{ type: 'drainNode', node }],
    history: {
      ...history,
      pods: present.map((pod) => since(from, pod)),
      refusals,
      durationMs: history.durationMs - from,
    },
  };
}

/** Most important first: the last drain if the column is stuck, and the first that took it down, or else reduced it. */
export function decidingDrains(evidence: Evidence): Evidence[] {
  const { cordons } = evidence.history;
  const { verdict, downSeconds, working } = evidence.outcome;
  const steps = cordons.map(
    ({ node, at }, index): Step => ({ node, from: at, to: cordons[index + 1]?.at ?? Number.POSITIVE_INFINITY }),
  );
  const [shortage] = shortages(podsOfColumn(evidence), downSeconds > 0 ? 1 : working.before);
  const harmful = shortage && steps.findLast(({ from }) => from <= shortage.from);
  const deciding = new Set([verdict === 'stuck' ? steps.at(-1) : undefined, harmful]);
  const found = steps.toReversed().filter((step) => deciding.has(step));
  return found.length > 0 ? found.map((step) => evidenceOf(evidence, step)) : [evidence];
}
