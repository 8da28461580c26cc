// Adds to an object's diagnosis what its status does not show.

import { splitKind } from '../../api/qualified-kind.ts';
import { addonDiagnoses } from '../addons/registry.ts';
import { type ClusterReader, type KubeObject, newest, podsOf } from '../cluster-reader.ts';
import type { Explanation, Finding } from '../explanation.ts';
import { runtimeWarning, specWarnings } from './pods/pod-warnings.ts';
import { unitMistakes } from './units.ts';

async function builtInWarnings(
  reader: ClusterReader,
  object: KubeObject & { spec?: unknown },
  why: Explanation,
): Promise<Finding[]> {
  const pod = newest(await podsOf(reader, object));
  const found: Finding[] = pod ? await specWarnings(reader, pod) : unitMistakes(object.spec);
  if (why.state === 'ok' || (object.kind === 'Job' && why.state === 'waiting')) {
    const observed = pod && (await runtimeWarning(reader, pod));
    if (observed) found.unshift(pod !== object ? { ...observed, field: pod.metadata.name } : observed);
  }
  return found;
}

/** @param kind the object's qualified kind */
export async function withWarnings(
  reader: ClusterReader,
  kind: string,
  object: KubeObject,
  why: Explanation,
): Promise<Explanation> {
  const found = splitKind(kind).group ? [] : await builtInWarnings(reader, object, why);
  for (const addon of await addonDiagnoses(reader, kind))
    found.push(...((await addon.warnings?.(reader, object, why, kind)) ?? []));
  const [first, ...rest] = found
    .filter(
      ({ text }, i) =>
        ![why.sentence, ...found.slice(0, i).map((each) => each.text)].some((earlier) => earlier.includes(text)),
    )
    .map(({ field, text, fix }) => ({ text: field ? `${field}: ${text}` : text, fix }));
  if (!first) return why;
  const facts = (findings: Finding[]) => [
    ...findings.map(({ text, fix }) => `${text} ${fix.text}`),
    ...(why.facts ?? []),
  ];
  if (why.state !== 'ok') return { ...why, facts: facts([first, ...rest]) };
  return { ...why, warning: true, sentence: `${why.sentence} ${first.text}`, fix: first.fix, facts: facts(rest) };
}
