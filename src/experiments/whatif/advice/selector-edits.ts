// Candidate edits for a Service whose selector has a label too few, or one too many.

import type { Edit } from '../../../explain/causes/edit.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { podOf } from '../input/traffic.ts';
import { portlessCause } from '../network/reachability.ts';
import { type Application, setFields } from './edit.ts';
import { podLabelsOf, selectedBy, selectorOf } from './selection.ts';

/** Whether the Service selects the workload's pods by accident. */
export function isPortless(application: Application, service: KubeObject, workload: KubeObject): boolean {
  const pods = selectedBy(application, service).map(podOf);
  return portlessCause(pods, { service: service as unknown as Service, pod: podOf(workload) }) !== undefined;
}

/** Adds a label that only the pods which answer have. If there is none, they get one. */
export function excludePortless(application: Application, service: KubeObject): Edit[] {
  const selected = selectedBy(application, service);
  const servers = selected.filter((each) => !isPortless(application, service, each));
  if (!servers[0] || servers.length === selected.length) return [];

  // A label of the workload's own selector never changes.
  const stable = Object.entries(selectorOf(servers[0]).matchLabels ?? {});
  const found = stable.find(([key, value]) =>
    selected.every((each) => (podLabelsOf(each)[key] === value) === servers.includes(each)),
  );
  const [key, value] = found ?? [`serves-${service.metadata.name}`, 'true'];
  const labelsPath = ({ kind }: KubeObject) => (kind === 'Pod' ? 'metadata.labels' : 'spec.template.metadata.labels');
  const labelled = servers.flatMap((each) => setFields(each, { [`${labelsPath(each)}[${key}]`]: value }));
  return [[...setFields(service, { [`spec.selector[${key}]`]: value }), ...labelled]];
}

/** Removes the labels. If the rest would select other pods, or none, the workload's own selector takes their place. */
export function selectAnyVersion(application: Application, service: KubeObject, labels: readonly string[]): Edit {
  const entries = Object.entries(service.spec?.['selector'] ?? {});
  const selector = Object.fromEntries(entries.filter(([key]) => !labels.includes(key)));
  const before = selectedBy(application, service);
  const after = selectedBy(application, { ...service, spec: { selector } });
  const own = after.length === before.length ? {} : selectorOf(before[0]!).matchLabels;
  return setFields(service, { 'spec.selector': { ...selector, ...own } });
}
