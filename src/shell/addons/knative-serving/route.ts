// `kn route`.

import { routes } from '../../../addons/knative-serving/api/resources.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import { describeCommand, fields, indent, section } from './describe.ts';
import { listFlags, listObjects, printList, readiness } from './list.ts';

const list: Command = {
  use: 'list [NAME]',
  aliases: ['ls'],
  short: 'List routes',
  flags: listFlags,
  async run(context) {
    await printList(context, routes, await listObjects(context, routes), {
      URL: ({ status }) => status?.url,
      READY: readiness,
    });
  },
};

const describe = describeCommand(routes, ({ metadata, status }) => {
  const targets: string[] = [];
  for (const { percent = 0, latestRevision, revisionName, tag, url } of status?.traffic ?? []) {
    const share = String(percent).padStart(3);
    const revision = latestRevision ? `@latest (${revisionName})` : revisionName;
    const tagSuffix = tag ? ` #${tag}` : '';
    targets.push(`${share}%\t${revision}${tagSuffix}`, ...indent(fields({ URL: url }), '\t'));
  }
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'Service');
  return [...fields({ URL: status?.url, Service: owner?.name }), ...section('Traffic Targets', targets)];
});

export const route: Command = {
  use: 'route',
  aliases: ['routes'],
  short: 'List and describe service routes',
  commands: [describe, list],
};
