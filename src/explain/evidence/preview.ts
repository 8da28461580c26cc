// Evidence from the preview: requests of a page for addresses that a real browser cannot reach.

import type { Ingress, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { type ClusterReader, find, type PageMistake } from '../cluster-reader.ts';
import { record } from '../observation.ts';
import type { EvidenceSource, RecordedFailure } from './evidence.ts';
import { previewCauses } from './preview-causes.ts';
import { subjectOf } from './subject.ts';

async function objectsServing(reader: ClusterReader, { kind, namespace, name }: PageMistake['site']) {
  if (kind === 'Ingress') {
    const ingresses = await reader.list<Ingress>(kind);
    return ingresses.filter(({ spec }) => spec?.rules?.some(({ host }) => host === name));
  }
  const object = await find<Pod | Service>(reader, { kind, namespace, name });
  return object ? [object] : [];
}

async function podsServing(reader: ClusterReader, site: PageMistake['site']): Promise<Pod[]> {
  const { kind } = site;
  const objects = await objectsServing(reader, site);
  const subjects = await Promise.all(objects.map((object) => subjectOf(reader, kind, { ...object, kind })));
  return subjects.flatMap(({ pods }) => pods);
}

export const previewEvidence: EvidenceSource = async (reader, { pods }) => {
  const failures: RecordedFailure[] = [];
  for (const { site, time, url, host } of reader.pageMistakes ?? []) {
    const serving = await podsServing(reader, site);
    // A newer pod may serve a corrected page.
    const isNewer = ({ metadata }: Pod) => Date.parse(metadata.creationTimestamp ?? '') > time;
    const isServer = (pod: Pod) => serving.some(({ metadata }) => metadata.uid === pod.metadata.uid) && !isNewer(pod);
    if (!pods.some(isServer)) continue;
    const evidence = [record(site, `Its page made the browser request ${url}.`)];
    failures.push({
      source: 'connection',
      text: `In the preview, the page requested ${url}.`,
      time,
      cause: previewCauses.pageUsesClusterAddress({ object: site, instance: url, evidence, host }),
    });
  }
  return { failures, checked: [] };
};
