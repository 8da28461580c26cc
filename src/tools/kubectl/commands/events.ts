// kubectl events: lists Events, oldest first.

import { CliError } from '../../../base/command/errors.ts';
import { bool, int, strings, text } from '../../../base/command/flags.ts';
import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import type { CoreV1Event } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command } from '../cli/command.ts';
import { byLastSeen, eventAge } from '../describe/common.ts';
import { since } from '../describe/writer.ts';
import { asJson, type KubeObject, type ListObject } from '../object.ts';
import { machineFormat, outputOf, printFlags, withoutManagedFields } from '../print/printer.ts';
import { allNamespacesFlag } from '../resource/builder.ts';

function eventRow(event: CoreV1Event, now: number, withNamespace: boolean): string {
  const firstSeen = since(event.firstTimestamp || event.eventTime, now);
  const cells = [
    eventAge(event, firstSeen, now),
    event.type ?? '',
    event.reason ?? '',
    `${event.involvedObject.kind ?? ''}/${event.involvedObject.name ?? ''}`,
    (event.message ?? '').trim(),
  ];
  if (withNamespace) cells.unshift(event.metadata.namespace ?? '');
  return cells.join('\t');
}

function headerRow(withNamespace: boolean): string {
  const cells = ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE'];
  if (withNamespace) cells.unshift('NAMESPACE');
  return cells.join('\t');
}

export const command: Command = {
  use: 'events [(-o|--output=)json|yaml|kyaml|name|go-template|go-template-file|template|templatefile|jsonpath|jsonpath-as-json|jsonpath-file] [--for TYPE/NAME] [--watch] [--types=Normal,Warning]',
  short: 'List events',
  arguments: 'none',
  flags: [
    ...printFlags,
    allNamespacesFlag,
    bool('watch', 'After listing the requested events, watch for more events.', { short: 'w' }),
    bool('no-headers', "Don't print headers."),
    text('for', 'Filter events to only those pertaining to the specified resource.'),
    strings('types', 'Output only events of given types.'),
    int('chunk-size', 'Request long lists in pages of this size.', { default: '500' }),
  ],
  async run({ kube, flags, args, usage }) {
    if (args.length > 0) throw usage(`unexpected arguments: [${args.join(' ')}]`);
    const allNamespaces = flags.bool('all-namespaces');
    const path = allNamespaces ? '/api/v1/events' : apiPath`/api/v1/namespaces/${kube.namespace}/events`;
    let fieldSelector = '';
    const subject = flags.string('for');
    if (subject) {
      const [type, name] = subject.split('/');
      if (!type || !name) throw new CliError(`--for must be in resource/name form`);
      const resource = await kube.discovery.find(type);
      fieldSelector = `involvedObject.kind=${resource.kind},involvedObject.name=${name}`;
    }
    const types = flags.list('types').map((type) => type.toLowerCase());
    for (const type of types)
      if (!['normal', 'warning'].includes(type)) throw new CliError(`valid --types are Normal or Warning`);
    const wanted = (event: CoreV1Event) => types.length === 0 || types.includes((event.type ?? '').toLowerCase());
    const found: CoreV1Event[] = [];
    let resourceVersion: string | undefined;
    let next = '';
    do {
      const { metadata, items } = await kube.client.json<ListObject>(path, {
        query: { fieldSelector, limit: flags.int('chunk-size') || undefined, continue: next },
      });
      found.push(...((items ?? []) as unknown as CoreV1Event[]));
      resourceVersion = metadata?.resourceVersion;
      next = metadata?.continue ?? '';
    } while (next);

    const events = found.filter(wanted).sort(byLastSeen);
    if (events.length === 0 && !flags.bool('watch')) {
      kube.err(allNamespaces ? 'No events found.\n' : `No events found in ${kube.namespace} namespace.\n`);
      return 0;
    }
    const watch = async (format: (event: CoreV1Event) => string) => {
      if (!flags.bool('watch')) return 0;
      const query = { fieldSelector, resourceVersion };
      for await (const { type, object } of kube.client.watch<CoreV1Event>(path, { query })) {
        if (type !== 'DELETED' && type !== 'BOOKMARK' && wanted(object)) kube.out(format(object));
      }
      return kube.signal?.aborted ? interruptedExitCode : 0;
    };
    if (outputOf(flags).format !== '') {
      const render = (await machineFormat(kube, flags))!;
      const items = events.map((event) =>
        asJson(withoutManagedFields({ ...event, apiVersion: 'v1', kind: 'Event' } as unknown as KubeObject, flags)),
      );
      kube.out(render({ apiVersion: 'v1', items, kind: 'List', metadata: { resourceVersion: '' } }));
      const separator = outputOf(flags).format === 'yaml' ? '---\n' : '';
      return await watch((event) => separator + render(asJson(withoutManagedFields(event, flags))));
    }

    const widths: number[] = [];
    const row = (event: CoreV1Event) => eventRow(event, kube.io.clock.now(), allNamespaces);
    const lines = events.map(row);
    if (!flags.bool('no-headers')) lines.unshift(headerRow(allNamespaces));
    kube.out(alignTabs(`${lines.join('\n')}\n`, tableTabs, widths));
    return await watch((event) => alignTabs(`${row(event)}\n`, tableTabs, widths));
  },
};
