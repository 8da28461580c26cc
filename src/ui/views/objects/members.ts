// The members of a group, and their positions in its box.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { glyphs } from '../../common/tone-glyphs.ts';
import { type KubeObject, type PodTone, viewPod } from '../../state/kube.ts';
import { compareText } from './grouping.ts';
import type { GraphNode } from './types.ts';
import { valuesAt } from './values-at.ts';

export interface Member {
  name: string;
  status: string;
  tone: PodTone;
  nodeName?: string | undefined;
}

const phaseTones = new Map<string, PodTone>([
  ['Bound', 'ready'],
  ['Pending', 'waiting'],
  ['Lost', 'failed'],
  ['Failed', 'failed'],
]);

function memberOf(kind: string, object: KubeObject): Member {
  const { name } = object.metadata;
  if (kind !== 'Pod') {
    const status = String(valuesAt(object, 'status.phase')[0] ?? '');
    return { name, status, tone: phaseTones.get(status) ?? 'ended' };
  }
  const pod = object as Pod;
  const { tone, word } = viewPod(pod);
  const { nodeName } = pod.spec;
  if (word !== 'Running') return { name, nodeName, tone, status: word };
  return {
    name,
    nodeName,
    ...(isReady(pod) ? { tone: 'ready', status: 'Ready' } : { tone: 'working', status: 'Not ready' }),
  };
}

const cache = new WeakMap<KubeObject, Member>();

export const membersOf = ({ kind, objects }: GraphNode): Member[] =>
  objects.map((object) => {
    if (!cache.has(object)) cache.set(object, memberOf(kind, object));
    return cache.get(object)!;
  });

/** Members by status, in the order of `glyphs`. */
export function byStatus(members: readonly Member[]): Member[][] {
  const order = ([first]: Member[]) => Object.keys(glyphs).indexOf(first!.tone);
  return [...Map.groupBy(members, ({ status }) => status).values()].sort((a, b) => order(a) - order(b));
}

/** Members keep their slots where those still exist, and new ones fill the gaps. */
export function assignSlots(
  previous: readonly (string | undefined)[],
  names: readonly string[],
  count: number,
): (string | undefined)[] {
  const unplaced = new Set(names);
  const slots = Array.from({ length: count }, (_, slot) =>
    unplaced.delete(previous[slot] ?? '') ? previous[slot] : undefined,
  );
  const waiting = [...unplaced].sort(compareText);
  return slots.map((name) => name ?? waiting.shift());
}
