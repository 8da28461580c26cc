// `kn service describe`.

import { conditionOf } from '../../../addons/knative-serving/api/conditions.ts';
import { knativeServices, revisions } from '../../../addons/knative-serving/api/resources.ts';
import type { KnativeService, Revision, TrafficTarget } from '../../../addons/knative-serving/api/types.ts';
import type { CommandContext } from '../../../tools/kubectl/cli/command.ts';
import { clientFor } from './client.ts';
import { age, describeCommand, fields, indent, section } from './describe.ts';
import { generationOf, revisionSettings, revisionSummary, serviceSelector, sortRevisions } from './revision.ts';

function roleOf(name: string, { status }: KnativeService): string {
  if (name === status?.latestReadyRevisionName) return ' (current @latest)';
  return name === status?.latestCreatedRevisionName ? ' (latest created)' : '';
}

/** One entry per traffic target. Other Revisions appear only if they are the latest, or with --verbose. */
function revisionLines(context: CommandContext, service: KnativeService, revision: Revision): string[] {
  const verbose = context.flags.bool('verbose');
  const { name, creationTimestamp } = revision.metadata;
  const role = roleOf(name, service);
  const targets: TrafficTarget[] = service.status?.traffic?.filter(({ revisionName }) => revisionName === name) ?? [];
  if (targets.length === 0 && (role || verbose)) targets.push({});
  const { status = 'Unknown', reason } = conditionOf(revision) ?? {};
  const details = status === 'False' ? fields({ Error: reason }) : [];
  details.push(...revisionSummary(revision));
  if (verbose) details.push(...revisionSettings(revision, verbose));

  return targets.flatMap(({ percent, latestRevision, tag }) => {
    const marks = { True: percent ? '%' : '+', False: '!', Unknown: '?' };
    const bullet = `${percent || ''}${marks[status]}`.padStart(4);
    let title = latestRevision ? `@latest (${name})` : name + role;
    if (tag) title += ` #${tag}`;
    return [
      `${bullet}\t${title} [${generationOf(revision)}] (${age(context, creationTimestamp)})`,
      ...indent(details, '\t'),
    ];
  });
}

async function serviceLines(service: KnativeService, context: CommandContext): Promise<string[]> {
  const { metadata, spec, status } = service;
  const all = await clientFor(context.kube, revisions).list({ labelSelector: serviceSelector(metadata.name) });
  return [
    ...fields({
      URL: status?.url,
      Cluster: context.flags.bool('verbose') ? status?.address?.url : undefined,
      'Service Account': spec.template.spec.serviceAccountName,
      'Image Pull Secret': spec.template.spec.imagePullSecrets?.[0]?.name,
    }),
    ...section(
      'Revisions',
      sortRevisions(all).flatMap((revision) => revisionLines(context, service, revision)),
    ),
  ];
}

export const describeService = describeCommand(knativeServices, serviceLines, ({ status }) => status?.url);
