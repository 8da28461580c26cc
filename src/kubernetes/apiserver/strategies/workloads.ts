// Strategies for Jobs, CronJobs and the apps group (pkg/registry/batch, pkg/registry/apps).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { CronJob, DaemonSet, Job, JobSpec, StatefulSet } from '../../api/generated/types.ts';
import { quantityMilliValue, tryParseQuantity } from '../../api/quantity.ts';
import { parseInt64 } from '../../api/util/int64.ts';
import type { KubeObject } from '../object.ts';
import type { Strategy } from '../registry/strategy.ts';
import { templateWarnings } from './pod-warnings.ts';

const generation: Strategy = { generation: true };

const controllerUid = 'batch.kubernetes.io/controller-uid';
const jobName = 'batch.kubernetes.io/job-name';

/** Generates a Job's selector and pod labels, unless manualSelector is set (generateSelector in job/strategy.go). */
function generateSelector(job: Job): void {
  const { spec, metadata } = job;
  if (spec.manualSelector) return;
  const template = spec.template;
  template.metadata ??= {} as NonNullable<typeof template.metadata>;
  const uid = metadata.uid as string;
  // Existing labels win, so that validation can reject conflicting ones.
  template.metadata.labels = {
    'job-name': metadata.name,
    [jobName]: metadata.name,
    'controller-uid': uid,
    [controllerUid]: uid,
    ...template.metadata.labels,
  };
  spec.selector ??= {};
  spec.selector.matchLabels = { [controllerUid]: uid, ...spec.selector.matchLabels };
}

const job: Strategy = {
  ...generation,
  orphanByDefault: true,
  ...alsoWarning('jobs.batch', (object, old) =>
    sameSpec(object, old) ? [] : jobSpecWarnings((object as unknown as Job).spec, 'spec'),
  ),
  prepareForCreate(object: KubeObject) {
    const it = object as unknown as Job;
    // Defaulting makes a Job without labels share its template's map, so it also gets the generated labels.
    const shared = it.metadata.labels === it.spec.template.metadata?.labels;
    generateSelector(it);
    if (shared || Object.keys(it.metadata.labels ?? {}).length === 0)
      it.metadata.labels = { ...it.spec.template.metadata?.labels };
  },
};

const templateGeneration = 'deprecated.daemonset.template.generation';

/** Counts template changes. A field in the original DaemonSet API, now an annotation. */
function setTemplateGeneration(object: KubeObject, generation: bigint): void {
  object.metadata.annotations = { ...object.metadata.annotations, [templateGeneration]: `${generation}` };
}
const templateGenerationOf = ({ metadata }: KubeObject): bigint =>
  parseInt64(metadata.annotations?.[templateGeneration]) ?? 0n;

/** Prepends a kind's own warnings to its pod template warnings. */
function alsoWarning(resource: string, own: NonNullable<Strategy['warnings']>): Pick<Strategy, 'warnings'> {
  const ofTemplate = templateWarnings(resource).warnings;
  return { warnings: (object, old) => [...own(object, old), ...(ofTemplate?.(object, old) ?? [])] };
}

function jobSpecWarnings(spec: JobSpec | undefined, at: string): string[] {
  const isTooLargeToTrack =
    spec?.completionMode === 'Indexed' && (spec.completions ?? 0) > 100_000 && (spec.parallelism ?? 0) > 10_000;
  return isTooLargeToTrack
    ? [
        `${at}: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail`,
      ]
    : [];
}

const sameSpec = (object: KubeObject, old: KubeObject | undefined): boolean =>
  old !== undefined && deepEqual(object['spec'], old['spec']);

function cronJobWarnings(object: KubeObject, old: KubeObject | undefined): string[] {
  if (sameSpec(object, old)) return [];
  const { spec } = object as unknown as CronJob;
  const out = jobSpecWarnings(spec.jobTemplate?.spec, 'spec.jobTemplate.spec');
  if (spec.schedule?.includes('TZ'))
    out.push(
      'CRON_TZ or TZ used in spec.spec.schedule is not officially supported, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details',
    );
  return out;
}

function statefulSetWarnings(object: KubeObject, old: KubeObject | undefined): string[] {
  const { spec } = object as unknown as StatefulSet;
  const out: string[] = [];
  for (const [i, { spec: claim }] of (spec.volumeClaimTemplates ?? []).entries())
    for (const list of ['requests', 'limits'] as const) {
      const amount = claim?.resources?.[list]?.['storage'];
      if (amount !== undefined && tryParseQuantity(amount) && quantityMilliValue(amount) % 1000 !== 0)
        out.push(
          `spec.volumeClaimTemplates[${i}]${old ? '.Spec' : ''}.resources.${list}[storage]: fractional byte value ${JSON.stringify(amount)} is invalid, must be an integer`,
        );
    }
  if ((spec.revisionHistoryLimit ?? 0) < 0)
    out.push(
      'spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended',
    );
  return out;
}

/** The strategies of the workload resources, by "plural.group". */
export const workloadStrategies: Record<string, Strategy> = {
  podtemplates: { returnDeletedObject: true, generation: true },
  'deployments.apps': {
    ...generation,
    prepareForUpdate(object, old) {
      // An annotation change needs a reconcile, just like a spec change.
      if (!deepEqual(object.metadata.annotations ?? {}, old.metadata.annotations ?? {}))
        object.metadata.generation = (old.metadata.generation ?? 0) + 1;
    },
    prepareStatusUpdate(object, old) {
      if (old.metadata.labels) object.metadata.labels = old.metadata.labels;
      else delete object.metadata.labels;
    },
  },
  'replicasets.apps': generation,
  'statefulsets.apps': {
    ...generation,
    ...alsoWarning('statefulsets.apps', statefulSetWarnings),
  },
  'daemonsets.apps': {
    ...generation,
    prepareForUpdate(object, old) {
      const template = (each: KubeObject) => (each as unknown as DaemonSet).spec.template;
      const before = templateGenerationOf(old);
      setTemplateGeneration(object, deepEqual(template(object), template(old)) ? before : before + 1n);
    },
    prepareStatusUpdate: (object, old) => setTemplateGeneration(object, templateGenerationOf(old)),
    prepareForCreate(object) {
      const given = templateGenerationOf(object);
      setTemplateGeneration(object, given > 0 ? given : 1n);
    },
  },
  replicationcontrollers: {
    ...generation,
    orphanByDefault: true,
  },
  'jobs.batch': job,
  'cronjobs.batch': { ...generation, ...alsoWarning('cronjobs.batch', cronJobWarnings) },
};
