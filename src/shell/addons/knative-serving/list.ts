// What the `list` commands share: flags, filters and the table.

import { conditionOf } from '../../../addons/knative-serving/api/conditions.ts';
import type { KnativeObject } from '../../../addons/knative-serving/api/types.ts';
import { bool } from '../../../base/command/flags.ts';
import { formatTable } from '../../../base/command/tabwriter.ts';
import { translateTimestampSince } from '../../../kubernetes/api/time.ts';
import type { Resource } from '../../../kubernetes/client/index.ts';
import type { CommandContext } from '../../../tools/kubectl/cli/command.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { outputOf, printFlags, resultPrinter } from '../../../tools/kubectl/print/printer.ts';
import { clientFor } from './client.ts';

export const listFlags = [
  ...printFlags,
  bool('all-namespaces', 'List the objects of all namespaces', { short: 'A' }),
  bool('no-headers', 'Omit the column headers'),
];

type Columns<T> = Record<string, (object: T, now: number) => string | undefined>;

export const readiness = (object: KnativeObject) => conditionOf(object)?.status ?? '<unknown>';

export const statusColumns: Columns<KnativeObject> = {
  AGE: ({ metadata }, now) => translateTimestampSince(metadata.creationTimestamp, now),
  CONDITIONS: ({ status: { conditions = [] } = {} }) =>
    `${conditions.filter(({ status }) => status === 'True').length} OK / ${conditions.length}`,
  READY: readiness,
  REASON(object) {
    const { reason, message } = conditionOf(object) ?? { reason: '<unknown>' };
    return message ? `${reason} : ${message.replace(/\s+/g, ' ')}` : reason;
  },
};

export const listedNamespace = ({ kube, flags }: CommandContext) =>
  flags.bool('all-namespaces') ? '' : kube.namespace;

export function listObjects<T extends KnativeObject>(
  context: CommandContext,
  resource: Resource<T>,
  labelSelector?: string,
): Promise<T[]> {
  const { kube, args, path } = context;
  if (args.length > 1) throw new Error(`'${path}' accepts maximum 1 argument`);
  return clientFor(kube, resource, listedNamespace(context)).list({
    labelSelector,
    fieldSelector: args[0] && `metadata.name=${args[0]}`,
  });
}

/** Prints in the format of -o. */
export async function printObject({ kube, flags }: CommandContext, object: object): Promise<void> {
  (await resultPrinter(kube, flags))(object as KubeObject, '');
}

export async function printList<T extends KnativeObject>(
  context: CommandContext,
  { group, version, kind, resource }: Resource<T>,
  items: T[],
  own: Columns<T>,
): Promise<void> {
  const { kube, flags } = context;
  if (outputOf(flags).format)
    return printObject(context, { apiVersion: `${group}/${version}`, kind: `${kind}List`, items });
  if (items.length === 0) return kube.out(`No ${resource} found.\n`);
  const columns: Columns<T> = {
    ...(flags.bool('all-namespaces') && { NAMESPACE: ({ metadata }: T) => metadata.namespace }),
    NAME: ({ metadata }) => metadata.name,
    ...own,
  };
  const rows = items.map((item) => Object.values(columns).map((cell) => cell(item, kube.io.clock.now())));
  if (!flags.bool('no-headers')) rows.unshift(Object.keys(columns));
  kube.out(formatTable(rows));
}
