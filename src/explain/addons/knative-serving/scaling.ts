// Explains a Revision's number of pods from the autoscaler's report, and finds autoscaling settings that it ignores.

import { type AutoscalerReport, autoscalerReportPath } from '../../../addons/knative-serving/api/autoscaler-report.ts';
import { systemNamespace } from '../../../addons/knative-serving/api/names.ts';
import { configurations, knativeServices } from '../../../addons/knative-serving/api/resources.ts';
import type { Configuration, Revision } from '../../../addons/knative-serving/api/types.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { type ClusterReader, find, podsOf } from '../../cluster-reader.ts';
import { type Explanation, formatDuration } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import type { Rule, Subjects } from '../../rules/rule.ts';
import { knativeCauses } from './knative-causes.ts';
import { kindOf, ownerOf } from './objects.ts';

async function readReport(reader: ClusterReader, { metadata }: Revision): Promise<AutoscalerReport | undefined> {
  const autoscaler = await find(reader, { kind: 'Deployment', namespace: systemNamespace, name: 'autoscaler' });
  const pod = autoscaler && (await podsOf(reader, autoscaler, 'Deployment')).find(isReady);
  // Omits the history with a constant, so that the page can cache the response by path.
  const path = autoscalerReportPath({ namespace: metadata.namespace, since: Number.MAX_SAFE_INTEGER });
  const text = pod && (await reader.readProxied(path, pod));
  const reports: AutoscalerReport[] = text?.startsWith('[') ? JSON.parse(text) : [];
  return reports.find(({ revision }) => revision === metadata.name);
}

function scalingFacts(
  { revision: name, blocker, arithmetic, capacity, target }: AutoscalerReport,
  readyPods: number,
): string[] {
  if (!arithmetic) return [];
  const facts: string[] = [];
  // That blocker's message has the calculation.
  if (blocker?.reason !== 'Traffic') facts.push(`The autoscaler's calculation for ${name}: ${arithmetic}.`);
  if (readyPods > 1 && target < capacity) {
    const rounded = Number(target.toFixed(4));
    const percent = Math.round((100 * target) / capacity);
    facts.push(
      `The target is ${rounded} because the autoscaler aims for ${percent}% of the configured ${capacity} per pod, so it adds a pod before one is full. The annotation autoscaling.knative.dev/target-utilization-percentage sets that share.`,
    );
  }
  return facts;
}

export async function explainScale(
  reader: ClusterReader,
  revision: Revision,
  readyPods: number,
  who: string,
): Promise<Explanation> {
  const { namespace, name } = revision.metadata;
  const count = `${who} has ${pluralize(readyPods, 'ready pod')}`;
  const hpa = { kind: 'HorizontalPodAutoscaler', namespace, name };
  if (await find(reader, hpa)) {
    return {
      state: 'ok',
      sentence: `${count}. A HorizontalPodAutoscaler scales it, and Knative's HPA class never scales to zero.`,
      about: hpa,
    };
  }

  const report = await readReport(reader, revision);
  if (!report) return { state: 'ok', sentence: `${count}. The autoscaler's reasons could not be read.` };
  const { blocker } = report;
  const remaining = (blocker?.until ?? 0) - reader.now;
  const end = remaining > 0 ? ` Without new requests, that ends in ${formatDuration(remaining)}.` : '';
  return {
    state: 'ok',
    sentence: blocker ? `${count}, and is not scaling down because ${blocker.message}.${end}` : `${count}.`,
    facts: scalingFacts(report, readyPods),
  };
}

/** The webhook rejects such annotations on a Service, unless it was bypassed. It accepts such labels. */
export const misplacedSetting: Rule<Subjects['diagnosedObject']> = (_, { kind, object }) => {
  if (kind !== kindOf(knativeServices) && kind !== kindOf(configurations)) return undefined;
  const configuration = object as Configuration;
  const { metadata, spec } = configuration;
  const places = {
    'metadata.annotations': metadata.annotations,
    'metadata.labels': metadata.labels,
    'spec.template.metadata.labels': spec.template.metadata?.labels,
  };
  for (const [place, values = {}] of Object.entries(places)) {
    const settings = Object.entries(values).filter(([key]) => key.startsWith('autoscaling.knative.dev/'));
    if (!settings[0]) continue;
    const [key, value] = settings[0];
    return knativeCauses.knativeSettingMisplaced({
      ...locatedAt(field(configuration, `${place}[${key}]`, value)),
      owner: ownerOf(configuration),
      place,
      settings,
      hasRevisionName: Boolean(spec.template.metadata?.name),
    });
  }
  return undefined;
};
