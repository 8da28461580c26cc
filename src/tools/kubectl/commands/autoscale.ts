// kubectl autoscale: a HorizontalPodAutoscaler for a workload.

import { CliError } from '../../../base/command/errors.ts';
import { int, text } from '../../../base/command/flags.ts';
import type { Json } from '../../../base/env/env.ts';
import { canonicalQuantity } from '../../../kubernetes/api/quantity.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import { fetchInfos, fileFlags, filenamesOf } from '../resource/builder.ts';
import { fieldManagerFlag } from '../resource/helper.ts';
import { apiVersionOf } from '../rest/discovery.ts';
import { createGenerated, creationFlags } from './create.ts';

const quantity = /^\d+(\.\d+)?(m|[KMGT]i?)?$/;

/** "50%" is a target utilization, and "500m" a target average value. */
function metric(name: string, value: string): Json {
  const percent = /^(?<percent>\d+)%?$/.exec(value)?.groups?.percent;
  if (!percent && !quantity.test(value)) throw new CliError(`invalid ${name} target: ${value}`);
  // A number without a unit is a percentage of CPU, but an amount of memory.
  const isUtilization = percent !== undefined && (name !== 'memory' || value.endsWith('%'));
  const target: Json = isUtilization
    ? { averageUtilization: Number(percent), type: 'Utilization' }
    : { averageValue: canonicalQuantity(value), type: 'AverageValue' };
  return { resource: { name, target }, type: 'Resource' };
}

export const command: Command = {
  use: 'autoscale (-f FILENAME | TYPE NAME | TYPE/NAME) [--min=MINPODS] --max=MAXPODS [--cpu=CPU] [--memory=MEMORY]',
  short: 'Auto-scale a deployment, replica set, stateful set, or replication controller',
  arguments: 'workload',
  records: true,
  flags: [
    ...fileFlags('autoscale'),
    ...creationFlags.filter(({ name }) => name !== 'validate' && name !== 'field-manager'),
    fieldManagerFlag('kubectl-autoscale'),
    int('min', 'The lower limit for the number of pods that can be set by the autoscaler.', { default: '-1' }),
    int('max', 'The upper limit for the number of pods that can be set by the autoscaler. Required.', {
      default: '-1',
      required: true,
    }),
    text('cpu', 'Target CPU utilization over all the pods: a percentage of the request (70%) or an amount (500m).'),
    text(
      'memory',
      'Target memory utilization over all the pods: a percentage of the request (60%) or an amount (200Mi).',
    ),
    int('cpu-percent', 'Deprecated; use --cpu.', {
      default: '-1',
      deprecated:
        "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' for milliCPU).",
    }),
    text('name', 'The name for the newly created object; defaults to the name of the resource.'),
  ],
  async run(context) {
    const { kube, flags, args } = context;
    const max = flags.int('max');
    const min = flags.int('min');
    if (max < 1) throw new CliError(`--max=MAXPODS is required and must be at least 1, max: ${max}`);
    if (max < min)
      throw new CliError(`--max=MAXPODS must be larger or equal to --min=MINPODS, max: ${max}, min: ${min}`);
    const filenames = filenamesOf(flags);
    const { infos, errors } = await fetchInfos(kube, {
      args,
      filenames,
      recursive: flags.bool('recursive'),
      requireName: true,
      fromFiles: true,
    });
    throwAll(errors);
    for (const { resource, name } of infos) {
      if (
        !['Deployment', 'ReplicaSet', 'StatefulSet', 'ReplicationController'].includes(resource.kind) &&
        !resource.subresources.includes('scale')
      ) {
        throw new CliError(
          `cannot autoscale a ${resource.kind}: could not find scale subresource for ${resource.group}/${resource.version}, Resource=${resource.name} in discovery information`,
        );
      }
      const metrics: Json[] = [];
      const cpu = flags.string('cpu') || (flags.int('cpu-percent') > 0 ? `${flags.int('cpu-percent')}%` : '');
      if (cpu) metrics.push(metric('cpu', cpu));
      if (flags.string('memory')) metrics.push(metric('memory', flags.string('memory')));
      const object: KubeObject = {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name: flags.string('name') || name },
        spec: {
          maxReplicas: max,
          ...(metrics.length > 0 ? { metrics } : {}),
          ...(min > 0 ? { minReplicas: min } : {}),
          scaleTargetRef: { apiVersion: apiVersionOf(resource), kind: resource.kind, name },
        },
        status: { currentMetrics: null, desiredReplicas: 0 },
      };
      const namespaced = true;
      await createGenerated(context, object, namespaced, 'autoscaled');
    }
    return 0;
  },
};
