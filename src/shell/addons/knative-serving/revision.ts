// `kn revision`.

import { labelKeys } from '../../../addons/knative-serving/api/names.ts';
import { knativeServices, revisions } from '../../../addons/knative-serving/api/resources.ts';
import type { KnativeService, Revision } from '../../../addons/knative-serving/api/types.ts';
import { bool, text } from '../../../base/command/flags.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import { clientFor } from './client.ts';
import { describeCommand, fields, indent } from './describe.ts';
import { listedNamespace, listFlags, listObjects, printList, statusColumns } from './list.ts';
import { servingContainer } from './pod-flags.ts';
import { autoscalingPrefix } from './service-flags.ts';
import { deleteAll, deleteFlags } from './wait.ts';

const serviceOf = ({ metadata }: Revision) => metadata.labels?.[labelKeys.service];
export const generationOf = ({ metadata }: Revision) => metadata.labels?.[labelKeys.configurationGeneration];
export const serviceSelector = (name: string) => `${labelKeys.service}=${name}`;

/** Sorts Revisions by namespace and Service, newest first. */
export function sortRevisions(items: Revision[]): Revision[] {
  const group = (item: Revision) => `${item.metadata.namespace} ${serviceOf(item)}`;
  return items.toSorted(
    (a, b) => group(a).localeCompare(group(b)) || Number(generationOf(b)) - Number(generationOf(a)),
  );
}

function trafficOf(item: Revision, services: KnativeService[]) {
  const service = services.find(
    ({ metadata }) => metadata.namespace === item.metadata.namespace && metadata.name === serviceOf(item),
  );
  const targets = service?.status?.traffic?.filter(({ revisionName }) => revisionName === item.metadata.name) ?? [];
  const total = targets.reduce((sum, { percent = 0 }) => sum + percent, 0);
  const tags = targets.flatMap(({ tag }) => (tag ? [tag] : []));
  return { share: total ? `${total}%` : '', tags };
}

export function revisionSummary({ spec, status }: Revision): string[] {
  const { actualReplicas, desiredReplicas } = status ?? {};
  const known = actualReplicas !== undefined && desiredReplicas !== undefined;
  const replicas = known ? `${actualReplicas}/${desiredReplicas}` : undefined;
  return fields({ Image: servingContainer(spec).image, Replicas: replicas });
}

export function revisionSettings({ metadata, spec }: Revision, verbose: boolean): string[] {
  const { ports, env, envFrom, resources } = servingContainer(spec);
  const setting = (...keys: string[]) =>
    keys.map((key) => metadata.annotations?.[autoscalingPrefix + key]).find(Boolean);
  const range = (name: string) =>
    [resources?.requests?.[name], resources?.limits?.[name]].filter(Boolean).join(' ... ');

  const min = setting('min-scale', 'minScale');
  const max = setting('max-scale', 'maxScale');
  const general = {
    Port: ports?.[0]?.containerPort,
    Env: env?.map(({ name, value = '', valueFrom }) => `${name}=${valueFrom ? '[ref]' : value}`),
    EnvFrom: envFrom?.map(({ configMapRef, secretRef }) =>
      configMapRef ? `cm:${configMapRef.name}` : `secret:${secretRef?.name}`,
    ),
    Scale: min || max ? `${min ?? 0} ... ${max ?? '∞'}` : undefined,
  };
  const concurrency = fields({
    Limit: spec.containerConcurrency,
    Target: setting('target'),
    Window: setting('window'),
    TargetUtilization: setting('target-utilization-percentage', 'targetUtilizationPercentage'),
  });

  const lines = fields(general, verbose);
  if (concurrency.length > 0) lines.push('Concurrency:\t', ...indent(concurrency));
  lines.push(...fields({ Memory: range('memory'), CPU: range('cpu') }));
  return lines;
}

const list: Command = {
  use: 'list [NAME]',
  aliases: ['ls'],
  short: 'List revisions',
  flags: [...listFlags, text('service', 'List only the revisions of this service', { short: 's' })],
  async run(context) {
    const name = context.flags.string('service');
    const services = await clientFor(context.kube, knativeServices, listedNamespace(context)).list();
    if (name && !services.some(({ metadata }) => metadata.name === name)) {
      throw new Error(`services.serving.knative.dev "${name}" not found`);
    }
    const items = await listObjects(context, revisions, name && serviceSelector(name));
    await printList(context, revisions, sortRevisions(items), {
      SERVICE: serviceOf,
      TRAFFIC: (item) => trafficOf(item, services).share,
      TAGS: (item) => trafficOf(item, services).tags.join(','),
      GENERATION: generationOf,
      ...statusColumns,
    });
  },
};

const describe = describeCommand(revisions, async (item, { kube, flags }) => {
  const verbose = flags.bool('verbose');
  const name = serviceOf(item);
  const lines = [...revisionSummary(item), ...revisionSettings(item, verbose), ...fields({ Service: name })];
  if (!verbose || !name) return lines;
  const service = await clientFor(kube, knativeServices).get(name);
  const { share, tags } = trafficOf(item, [service]);
  const role = {
    'Configuration Generation': generationOf(item),
    'Latest Created': String(service.status?.latestCreatedRevisionName === item.metadata.name),
    'Latest Ready': String(service.status?.latestReadyRevisionName === item.metadata.name),
    Traffic: share,
    Tags: tags,
  };
  return [...lines, ...indent(fields(role, verbose))];
});

const remove: Command = {
  use: 'delete NAME [NAME ...]',
  short: 'Delete revisions',
  flags: [
    ...deleteFlags,
    text('prune', 'Delete the revisions of this service that no route refers to'),
    bool('prune-all', 'Delete all revisions in the namespace that no route refers to'),
  ],
  async run(context) {
    const { kube, flags } = context;
    let names = context.args;
    if (flags.bool('prune-all') && names.length > 0) {
      throw new Error("'kn revision delete' with --prune-all flag requires no arguments");
    }
    if (flags.bool('prune-all') || flags.changed('prune')) {
      const items = await clientFor(kube, revisions).list({
        labelSelector: flags.changed('prune') && serviceSelector(flags.string('prune')),
      });
      const unreferenced = sortRevisions(items).filter(
        ({ metadata }) => metadata.labels?.[labelKeys.routingState] !== 'active',
      );
      names = unreferenced.map(({ metadata }) => metadata.name);
      if (names.length === 0) kube.out('No unreferenced revisions found.\n');
    } else if (names.length === 0) {
      throw new Error("'kn revision delete' requires one or more revision name");
    }
    await deleteAll(context, revisions, names, 'deleted');
  },
};

export const revision: Command = {
  use: 'revision',
  aliases: ['revisions'],
  short: 'Manage service revisions',
  commands: [remove, describe, list],
};
