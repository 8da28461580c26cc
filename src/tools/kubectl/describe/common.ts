// Parts that many descriptions share: labels, annotations, selectors, conditions, events.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import type { CoreV1Event, LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { formatLabelSelector } from '../../../kubernetes/api/selection/labels.ts';
import type { KubeObject, Metadata } from '../object.ts';
import { capital, type DescribeContext, type DescribeWriter, since } from './writer.ts';

const pageSize = 500;

const hiddenAnnotations = new Set(['kubectl.kubernetes.io/last-applied-configuration']);
const maxAnnotationLength = 140;
const maxLineLength = maxAnnotationLength - 2;

/** Writes one value per line, the first beside the title, or <none>. */
export function writeList(w: DescribeWriter, title: string, values: string[]): void {
  const text = values.length === 0 ? '<none>' : values.join('\n\t');
  w.write(0, `${title}:\t${text}\n`);
}

export function optionalBooleanText(value: boolean | undefined): string {
  return value === undefined ? '<unset>' : capital(value);
}

export function writeLabels(
  w: DescribeWriter,
  title: string,
  labels: { [key: string]: string } | undefined,
  level = 0,
): void {
  const keys = Object.keys(labels ?? {}).sort();
  w.write(level, `${title}:\t`);
  if (keys.length === 0) w.write(0, '<none>\n');
  keys.forEach((key, i) => {
    if (i > 0) w.write(level, '\t');
    w.write(0, `${key}=${labels![key]}\n`);
  });
}

export function writeAnnotations(
  w: DescribeWriter,
  annotations: { [key: string]: string } | undefined,
  level = 0,
): void {
  const keys = Object.keys(annotations ?? {})
    .filter((key) => !hiddenAnnotations.has(key))
    .sort();
  w.write(level, 'Annotations:\t');
  if (keys.length === 0) w.write(0, '<none>\n');
  keys.forEach((key, i) => {
    if (i > 0) w.write(level, '\t');
    const value = annotations![key]!.replace(/\n$/, '');
    if (value.length + key.length + ': '.length > maxAnnotationLength || value.includes('\n')) {
      w.write(0, `${key}:\n`);
      for (const line of value.split('\n')) {
        const shown = line.length > maxLineLength ? `${line.slice(0, maxLineLength)}...` : line;
        w.write(level, `\t  ${shown}\n`);
      }
    } else w.write(0, `${key}: ${value}\n`);
  });
}

export const selectorText = (selector: LabelSelector | undefined): string => formatLabelSelector(selector);

export function writeHead(w: DescribeWriter, metadata: Metadata, namespaced = true): void {
  w.write(0, `Name:\t${metadata.name ?? ''}\n`);
  if (namespaced) w.write(0, `Namespace:\t${metadata.namespace ?? ''}\n`);
}

export function controllerOf(metadata: {
  ownerReferences?: { kind: string; name: string; controller?: boolean }[];
}): string | undefined {
  const owner = metadata.ownerReferences?.find((each) => each.controller);
  return owner && `${owner.kind}/${owner.name}`;
}

/**
 * Writes the Events of `object`, newest last, or <none>. `anyUid` skips the UID filter, because a node's Events may
 * have its name as the UID.
 */
export async function writeEvents(
  { kube, w, now, showEvents }: DescribeContext,
  object: KubeObject,
  anyUid = false,
): Promise<void> {
  if (!showEvents) return;
  const { name, namespace } = object.metadata;
  const terms = [`involvedObject.name=${name}`, `involvedObject.kind=${object.kind}`];
  if (namespace) terms.push(`involvedObject.namespace=${namespace}`);
  // The kubelet records the Events of a mirror pod under the UID of its static pod.
  const uid = object.metadata.annotations?.['kubernetes.io/config.mirror'] ?? object.metadata.uid;
  if (!anyUid && uid) terms.push(`involvedObject.uid=${uid}`);
  const path = namespace ? apiPath`/api/v1/namespaces/${namespace}/events` : '/api/v1/events';
  let events: CoreV1Event[] = [];
  try {
    const query = { fieldSelector: terms.join(','), limit: pageSize };
    const list = await kube.client.json<{ items: CoreV1Event[] }>(path, { query });
    events = list.items ?? [];
  } catch {
    return;
  }
  writeEventList(w, events, now);
}

function lastSeen(event: CoreV1Event): string {
  return event.series?.lastObservedTime || event.lastTimestamp || event.eventTime || event.firstTimestamp || '';
}

export const byLastSeen = (a: CoreV1Event, b: CoreV1Event): number => compareStrings(lastSeen(a), lastSeen(b));

/** Such as "5s (x3 over 2m)" for a repeated Event. `firstSeen` is the age of its first occurrence. */
export function eventAge({ series, count, lastTimestamp }: CoreV1Event, firstSeen: string, now: number): string {
  if (series) return `${since(series.lastObservedTime, now)} (x${series.count} over ${firstSeen})`;
  if ((count ?? 0) > 1) return `${since(lastTimestamp, now)} (x${count} over ${firstSeen})`;
  return firstSeen;
}

function writeEventList(w: DescribeWriter, events: CoreV1Event[], now: number): void {
  if (events.length === 0) {
    w.write(0, 'Events:\t<none>\n');
    return;
  }
  w.flush();
  w.write(0, 'Events:\n  Type\tReason\tAge\tFrom\tMessage\n');
  w.write(1, '----\t------\t----\t----\t-------\n');
  for (const event of events.toSorted(byLastSeen)) {
    const firstSeen = since(event.eventTime || event.firstTimestamp, now);
    const age = eventAge(event, firstSeen, now);
    const source = event.source?.component || event.reportingComponent || '';
    w.write(1, `${event.type ?? ''}\t${event.reason ?? ''}\t${age}\t${source}\t${(event.message ?? '').trim()}\n`);
  }
}

export function writeLabelsAndAnnotations(w: DescribeWriter, metadata: Pick<Metadata, 'labels' | 'annotations'>): void {
  writeLabels(w, 'Labels', metadata.labels);
  writeAnnotations(w, metadata.annotations);
}
