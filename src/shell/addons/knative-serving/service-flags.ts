// The flags that `kn service create`, `update` and `apply` share: scaling, metadata and the Revision's name.

import { labelKeys } from '../../../addons/knative-serving/api/names.ts';
import type { KnativeService } from '../../../addons/knative-serving/api/types.ts';
import { array, bool, type FlagSpec, type Flags, int, text } from '../../../base/command/flags.ts';
import { rfc3339 } from '../../../base/env/clock.ts';
import { randomInt } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { type Change, changeMap, parseChanges } from './arguments.ts';
import { editPodSpec, podFlags } from './pod-flags.ts';

export const autoscalingPrefix = 'autoscaling.knative.dev/';

const scaleFlags: [flag: FlagSpec, annotation: string][] = [
  [int('scale-min', 'Minimum number of replicas'), 'min-scale'],
  [int('scale-max', 'Maximum number of replicas'), 'max-scale'],
  [int('scale-init', 'Number of replicas that a new revision starts with'), 'initial-scale'],
  [int('scale-activation', 'Minimum number of replicas when not scaled to zero'), 'activation-scale'],
  [text('scale-metric', 'Metric to scale on, such as concurrency or rps'), 'metric'],
  [int('scale-target', 'Target value of the metric per replica'), 'target'],
  [int('scale-utilization', 'Percentage of the target at which to scale up'), 'target-utilization-percentage'],
  [text('scale-window', 'Stable window over which the metric is averaged, such as 10s'), 'window'],
  [int('concurrency-target', 'Deprecated name of --scale-target'), 'target'],
  [int('concurrency-utilization', 'Deprecated name of --scale-utilization'), 'target-utilization-percentage'],
  [text('autoscale-window', 'Deprecated name of --scale-window'), 'window'],
];

const revisionFlags = [
  ...podFlags,
  ...scaleFlags.map(([flag]) => flag),
  text('scale', 'Number of replicas: N, MIN..MAX, MIN.. or ..MAX'),
  text('revision-name', 'Name of the new revision; may use {{.Service}}, {{.Generation}} and {{.Random N}}'),
  ...['label', 'annotation'].flatMap((name) => [
    array(name, `Service and revision ${name}: KEY=VALUE, or KEY- to remove it`, { short: name.charAt(0) }),
    array(`${name}-service`, `Like --${name}, for the service only`),
    array(`${name}-revision`, `Like --${name}, for the revision only`),
  ]),
];

export const serviceFlags = [
  ...revisionFlags,
  bool('cluster-local', 'Make the service reachable only from inside the cluster'),
  bool('no-cluster-local', 'Make the service public'),
];

export const createsRevision = (flags: Flags) => revisionFlags.some(({ name }) => flags.changed(name));

const scaleRange = /^(?<min>\d*)(?:\.\.(?<max>\d*))?$/;

function scaleAnnotations(flags: Flags): Change[] {
  const changes = scaleFlags
    .filter(([{ name }]) => flags.changed(name))
    .map(([{ name }, key]): Change => [key, flags.string(name)]);
  if (flags.changed('scale')) {
    const conflict = ['scale-max', 'scale-min'].find((name) => flags.changed(name));
    if (conflict) throw new Error(`only --scale or --${conflict} can be specified`);
    const range = scaleRange.exec(flags.string('scale'))?.groups;
    if (!range) throw new Error('Scale must be of the format x..y or x');
    const { min, max = min } = range;
    if (min) changes.push(['min-scale', min]);
    if (max) changes.push(['max-scale', max]);
  }
  return changes.map(([key, value]) => [autoscalingPrefix + key, value]);
}

function revisionName(template: string, { metadata: { name, generation = 0 } }: KnativeService): string {
  const consonants = 'bcdfghjklmnpqrstvwxyz';
  const result = template.replace(/\{\{(.*?)\}\}/g, (whole, action: string) => {
    if (action.trim() === '.Service') return name;
    if (action.trim() === '.Generation') return String(generation + 1);
    const length = Number(/^\s*\.Random (\d\d?)\s*$/.exec(action)?.[1]);
    if (!length) throw new Error(`invalid --revision-name: cannot evaluate ${whole}`);
    return Array.from({ length }, () => consonants[randomInt(systemRandom, consonants.length)]).join('');
  });
  return !result || result.startsWith(`${name}-`) ? result : `${name}-${result}`;
}

/** With `now`, the template gets a timestamp, so that even an identical template creates a Revision. */
export function editService(service: KnativeService, flags: Flags, now?: number): void {
  const changes = (...names: string[]) => names.flatMap((name) => parseChanges(flags.list(name), name));
  const setsAutoscaling = ([key, value]: Change) => key.startsWith(autoscalingPrefix) && value !== undefined;
  const [misplaced] = changes('annotation-service').find(setsAutoscaling) ?? [];
  if (misplaced)
    throw new Error(
      `service can not have auto-scaling related annotation: ${misplaced} , please update using '--annotation-revision'`,
    );

  const {
    metadata,
    spec: { template },
  } = service;
  const labels = changes('label', 'label-service');
  if (flags.changed('cluster-local') || flags.bool('no-cluster-local'))
    labels.push([labelKeys.visibility, flags.bool('cluster-local') ? 'cluster-local' : undefined]);
  metadata.labels = changeMap(metadata.labels, labels);
  metadata.annotations = changeMap(
    metadata.annotations,
    changes('annotation', 'annotation-service').filter((change) => !setsAutoscaling(change)),
  );
  if (!createsRevision(flags)) return;

  editPodSpec(template.spec, flags);
  const annotations = [...scaleAnnotations(flags), ...changes('annotation', 'annotation-revision')];
  if (flags.changed('image')) annotations.push(['client.knative.dev/user-image', flags.string('image')]);
  if (now !== undefined) annotations.push(['client.knative.dev/updateTimestamp', rfc3339(now)]);
  template.metadata ??= {};
  template.metadata.labels = changeMap(template.metadata.labels, changes('label', 'label-revision'));
  template.metadata.annotations = changeMap(template.metadata.annotations, annotations);
  if (flags.changed('revision-name'))
    template.metadata.name = revisionName(flags.string('revision-name'), service) || undefined;
}
