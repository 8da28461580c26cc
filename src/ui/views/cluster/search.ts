// Searches the cluster view by name, kind, namespace, label, image, node, IP address or status.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Chip } from '../../common/chip.ts';
import { blockOf } from './model.ts';

const texts = new WeakMap<Pod, string>();

function textOf(pod: Pod): string {
  const known = texts.get(pod);
  if (known !== undefined) return known;
  const { metadata, spec, status } = pod;
  const text = [
    'pod',
    metadata.namespace,
    metadata.name,
    ...Object.entries(metadata.labels ?? {}).map(([name, value]) => `${name}=${value}`),
    ...spec.containers.map(({ image }) => image),
    spec.nodeName,
    status?.podIP,
    blockOf(pod).view.word,
  ]
    .join(' ')
    .toLowerCase();
  texts.set(pod, text);
  return text;
}

export interface Search {
  pod(pod: Pod): boolean;
  chip(chip: Chip): boolean;
}

/** Every word of `text` must be found; undefined if there is none. */
export function searchFor(text: string): Search | undefined {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return undefined;
  const has = (where: string) => words.every((word) => where.includes(word));
  return {
    pod: (pod) => has(textOf(pod)),
    chip: ({ kind, short, namespace, name, note }) =>
      has(`${kind} ${short} ${namespace} ${name} ${note}`.toLowerCase()),
  };
}
