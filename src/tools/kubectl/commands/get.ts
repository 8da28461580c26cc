// kubectl get: prints or watches server-side Tables or objects.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { bool, int, strings, text } from '../../../base/command/flags.ts';
import type { Json } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { humanDuration } from '../../../kubernetes/api/human-duration.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { AggregateCliError, isNotFound, throwAll } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { asJson, type KubeObject, type ListObject } from '../object.ts';
import { columnsText, parseColumns, parseColumnsFile } from '../print/custom-columns.ts';
import { machineFormat, outputOf, printFlags, templateFormats, withoutManagedFields } from '../print/printer.ts';
import { noField, someHasField, sortByPath } from '../print/sorting.ts';
import { type Table, TablePrinter } from '../print/table.ts';
import {
  allNamespacesFlag,
  fieldSelectorFlag,
  fileFlags,
  filenamesOf,
  listAll,
  readError,
  resolveTargets,
  selectorFlag,
  subresourceFlag,
  type Target,
  withListContext,
} from '../resource/builder.ts';
import { readText } from '../resource/files.ts';
import { tableAccept, type WatchEvent } from '../rest/client.ts';
import { collectionPathOf, nameOf, pathOf, type Resource } from '../rest/discovery.ts';

const urlScheme = /^\w+:/;

const allowedFormats = [
  'custom-columns',
  'custom-columns-file',
  'go-template',
  'go-template-file',
  'json',
  'jsonpath',
  'jsonpath-as-json',
  'jsonpath-file',
  'kyaml',
  'name',
  'template',
  'templatefile',
  'wide',
  'yaml',
];

async function asTable(context: CommandContext, target: Target, watching = false): Promise<Table> {
  const { kube, flags } = context;
  const accept = flags.bool('server-print') ? tableAccept : 'application/json';
  const toTable = (response: Table | KubeObject | ListObject) => tableOf(response, kube.io.clock.now());
  const needsObjects = flags.string('sort-by') !== '' || flags.changed('label-columns');
  const query = {
    labelSelector: flags.string('selector'),
    fieldSelector: target.name === undefined ? flags.string('field-selector') : undefined,
    includeObject: needsObjects ? 'Object' : undefined,
  };
  if (target.name !== undefined && !watching) {
    const path = pathOf(target.resource, target.namespace, target.name, flags.string('subresource'));
    return toTable(await kube.client.json<Table>(path, { accept, query: { includeObject: query.includeObject } }));
  }
  let result: Table | undefined;
  let next = '';
  do {
    const page = toTable(
      await withListContext(
        target.resource,
        { selector: query.labelSelector, fieldSelector: query.fieldSelector },
        () =>
          kube.client.json<Table>(collectionPathOf(target.resource, target.namespace), {
            accept,
            query: { ...query, limit: flags.int('chunk-size') || undefined, continue: next },
          }),
      ),
    );
    if (result) result.rows.push(...page.rows);
    else result = page;
    next = page.metadata?.continue ?? '';
  } while (next);
  return result;
}

/** Falls back to NAME and AGE columns if the response is not a Table. */
function tableOf(response: Table | KubeObject | ListObject, now: number): Table {
  if (response.kind === 'Table') {
    const table = response as Table;
    table.rows ??= [];
    return table;
  }
  const objects = 'items' in response ? (response as ListObject).items : [response as KubeObject];
  return {
    kind: 'Table',
    columnDefinitions: [
      { name: 'Name', type: 'string', format: 'name' },
      { name: 'Age', type: 'string' },
    ],
    rows: objects.map((object) => ({
      cells: [
        object.metadata.name,
        object.metadata.creationTimestamp
          ? humanDuration(now - Date.parse(object.metadata.creationTimestamp))
          : '<unknown>',
      ],
      object,
    })),
  };
}

/** Such as "deployment.apps": an object's printed name, without the slash and the name itself. */
const kindPrefix = (resource: Resource): string => nameOf(resource, '').slice(0, -1);

function printerFor(context: CommandContext, resource: Resource, hasSeveralKinds: boolean): TablePrinter {
  const { flags } = context;
  return new TablePrinter({
    wide: outputOf(flags).format === 'wide',
    withNamespace: flags.bool('all-namespaces') && resource.namespaced,
    kind: flags.bool('show-kind') || hasSeveralKinds ? kindPrefix(resource) : undefined,
    noHeaders: flags.bool('no-headers'),
    labelColumns: flags.list('label-columns'),
    showLabels: flags.bool('show-labels'),
  });
}

const hasRows = ({ table }: { table: Table }) => table.rows.length > 0;

/** As upstream, drops all rows if there are several and none has the field. */
function sortRows({ io }: Kube, rows: Table['rows'], path: string): Table['rows'] {
  const objects = rows.map((row) => row.object!);
  if (rows.length < 2 || someHasField(objects, path)) return sortByPath(rows, path, (row) => row.object!);
  io.hint?.(`No object has the field ${path}. Correct --sort-by, or leave it out.`);
  return [];
}

async function printTables(context: CommandContext, targets: Target[], hasFileErrors: boolean): Promise<unknown[]> {
  const { kube, flags } = context;
  const errors: unknown[] = [];
  const groups: { resource: Resource; table: Table }[] = [];
  for (const target of targets) {
    try {
      const table = await asTable(context, target);
      const last = groups.at(-1);
      if (last && kindPrefix(last.resource) === kindPrefix(target.resource)) last.table.rows.push(...table.rows);
      else groups.push({ resource: target.resource, table });
    } catch (error) {
      if (!(flags.bool('ignore-not-found') && isNotFound(error))) errors.push(await readError(kube, target, error));
    }
  }
  const hasSeveralKinds = new Set(groups.map((group) => kindPrefix(group.resource))).size > 1;
  if (flags.string('sort-by')) {
    // With several targets, upstream looks for the field in the Tables themselves.
    if (targets.length > 1 && groups.some(hasRows)) throw new CliError(noField(flags.string('sort-by')));
    for (const { table } of groups) table.rows = sortRows(kube, table.rows, flags.string('sort-by'));
  }
  const nonEmptyGroups = groups.filter(hasRows);
  nonEmptyGroups.forEach(({ resource, table }, i) => {
    kube.out(printerFor(context, resource, hasSeveralKinds).print(table));
    if (i < nonEmptyGroups.length - 1 && !flags.bool('no-headers')) kube.out('\n');
  });
  const quiet = hasFileErrors || flags.bool('ignore-not-found');
  if (nonEmptyGroups.length === 0 && errors.length === 0 && !quiet) {
    const everywhere = flags.bool('all-namespaces') || !targets.some((target) => target.resource.namespaced);
    kube.err(everywhere ? 'No resources found\n' : `No resources found in ${kube.namespace} namespace.\n`);
  }
  return errors;
}

/** Objects for -o json, yaml, name, jsonpath...: one object as it is, anything else as a List. */
async function printObjects(context: CommandContext, targets: Target[]): Promise<unknown[]> {
  const { kube, flags } = context;
  const errors: unknown[] = [];
  let objects: KubeObject[] = [];
  for (const target of targets) {
    try {
      if (target.name === undefined) {
        const query = {
          selector: flags.string('selector'),
          fieldSelector: flags.string('field-selector'),
          chunkSize: flags.int('chunk-size'),
        };
        objects.push(...(await listAll(kube, target.resource, target.namespace, query)).items);
      } else {
        const path = pathOf(target.resource, target.namespace, target.name, flags.string('subresource'));
        objects.push(await kube.client.json(path));
      }
    } catch (error) {
      if (!(flags.bool('ignore-not-found') && isNotFound(error))) errors.push(await readError(kube, target, error));
    }
  }
  const sortBy = flags.string('sort-by');
  if (sortBy && objects.length > 0) {
    if (!someHasField(objects, sortBy)) throw new CliError(noField(sortBy));
    objects = sortByPath(objects, sortBy, (object) => object);
  }
  objects = objects.map((object) => withoutManagedFields(object, flags));
  const single = targets.length === 1 && targets[0]!.name !== undefined;
  if (single && objects.length === 0) return errors;
  if (objects.length === 0 && errors.length > 0) return errors;
  const { format } = outputOf(flags);
  if (format.startsWith('custom-columns')) {
    kube.out(columnsText(await columnsOf(context), objects.map(asJson), !flags.bool('no-headers')));
    return errors;
  }
  const render = (await machineFormat(kube, flags, allowedFormats))!;
  if (format === 'name') kube.out(objects.map((object) => render(asJson(object))).join(''));
  else if (single) kube.out(render(asJson(objects[0])));
  else
    kube.out(render({ apiVersion: 'v1', items: objects.map(asJson), kind: 'List', metadata: { resourceVersion: '' } }));
  return errors;
}

async function columnsOf({ kube, flags }: CommandContext) {
  const { format, argument } = outputOf(flags);
  if (format === 'custom-columns') return parseColumns(argument);
  const template = await readText(kube.io, argument).catch((error: unknown) => {
    throw new CliError(`error reading template ${argument}, ${messageOf(error)}`);
  });
  return parseColumnsFile(template);
}

async function watchTargets(context: CommandContext, targets: Target[]): Promise<void> {
  const { kube, flags } = context;
  if (targets.length !== 1)
    throw new CliError(
      new Set(targets.map(({ resource }) => resource)).size > 1
        ? 'you may only specify a single resource type'
        : `watch is only supported on individual resources and resource collections - ${targets.length} resources were found`,
    );
  const target = targets[0]!;
  const { format } = outputOf(flags);
  const isTable = format === '' || format === 'wide';
  const withEvents = flags.bool('output-watch-events');
  const path = collectionPathOf(target.resource, target.namespace);
  const fieldSelector = target.name === undefined ? flags.string('field-selector') : `metadata.name=${target.name}`;
  const query = { labelSelector: flags.string('selector'), fieldSelector };
  const accept = isTable && flags.bool('server-print') ? tableAccept : 'application/json';
  const toTable = (response: Table | KubeObject | ListObject) => tableOf(response, kube.io.clock.now());
  const printer = printerFor(context, target.resource, false);
  const columns = format.startsWith('custom-columns') ? await columnsOf(context) : undefined;
  const render = isTable || columns ? undefined : (await machineFormat(kube, flags, allowedFormats))!;
  let isFirst = true;

  const show = (object: Table | KubeObject, type: string) => {
    if (isTable) {
      const eventColumn = withEvents ? { header: 'EVENT', cell: type.padEnd('MODIFIED'.length) } : undefined;
      kube.out(printer.print(toTable(object as Table), eventColumn));
      return;
    }
    const clean = withoutManagedFields(object as KubeObject, flags);
    const value: Json = withEvents ? { type, object: asJson(clean) } : asJson(clean);
    if (columns) kube.out(columnsText(columns, [value], isFirst && !flags.bool('no-headers')));
    else {
      if (format === 'yaml' && !isFirst) kube.out('---\n');
      kube.out(render!(value));
      if (/^(jsonpath|go-template|template)/.test(format)) kube.out('\n');
    }
    isFirst = false;
  };

  // Throws if the named object does not exist.
  if (target.name !== undefined) await kube.client.json(pathOf(target.resource, target.namespace, target.name));
  const first = await kube.client.json<Table | ListObject>(path, { accept, query });
  let resourceVersion = first.metadata?.resourceVersion ?? '';
  if (!flags.bool('watch-only')) {
    if (isTable) {
      const table = toTable(first as Table);
      if (table.rows.length > 0) show(table as Table, 'ADDED');
    } else
      for (const item of (first as ListObject).items)
        show(
          { ...item, apiVersion: item.apiVersion ?? first.apiVersion ?? '', kind: item.kind ?? target.resource.kind },
          'ADDED',
        );
  }
  while (!kube.signal?.aborted) {
    const events = kube.client.watch<Table | KubeObject>(path, {
      accept,
      query: { ...query, resourceVersion, allowWatchBookmarks: true },
    });
    let receivedEvent = false;
    for await (const event of events as AsyncGenerator<WatchEvent<Table | KubeObject>>) {
      receivedEvent = true;
      const object = event.object as Table & KubeObject;
      resourceVersion =
        object.metadata?.resourceVersion || object.rows?.[0]?.object?.metadata.resourceVersion || resourceVersion;
      if (event.type === 'BOOKMARK') continue;
      show(event.object, event.type);
    }
    if (!receivedEvent || kube.client.timeout > 0) break;
  }
}

async function printRaw(context: CommandContext): Promise<number> {
  const path = context.flags.string('raw');
  if (context.flags.string('output')) throw new CliError('--raw and --output are mutually exclusive');
  if (!path.startsWith('/') && !urlScheme.test(path))
    throw new CliError(`--raw must be a valid URL path: parse ${JSON.stringify(path)}: invalid URI for request`);
  context.kube.out(await context.kube.client.text(path));
  return 0;
}

export const command: Command = {
  use: 'get [(-o|--output=)json|yaml|kyaml|name|go-template|go-template-file|template|templatefile|jsonpath|jsonpath-as-json|jsonpath-file|custom-columns|custom-columns-file|wide] (TYPE[.VERSION][.GROUP] [NAME | -l label] | TYPE[.VERSION][.GROUP]/NAME ...) [flags]',
  short: 'Display one or many resources',
  long: 'Display one or many resources: a table with the most important facts of each, or with -o the whole objects.\n\nBy default, objects that are not initialized or live in other namespaces are not shown; -A looks in every namespace.',
  arguments: 'resource',
  flags: [
    ...printFlags.filter((spec) => spec.name !== 'output'),
    text(
      'output',
      `Output format. One of: (json, yaml, name, ${templateFormats.join(', ')}, custom-columns, custom-columns-file, wide).`,
      { short: 'o' },
    ),
    ...fileFlags('get'),
    selectorFlag,
    fieldSelectorFlag,
    allNamespacesFlag,
    subresourceFlag,
    bool('watch', 'After listing/getting the requested object, watch for changes.', { short: 'w' }),
    bool('watch-only', 'Watch for changes to the requested object(s), without listing/getting first.'),
    bool('output-watch-events', 'Output watch event objects when --watch or --watch-only is used.'),
    strings('label-columns', 'Labels to show as columns.', { short: 'L' }),
    bool('show-labels', 'When printing, show all labels as the last column.'),
    bool('show-kind', 'If present, list the resource type for the requested object(s).'),
    bool('no-headers', "Don't print headers."),
    bool('ignore-not-found', 'Exit with 0 when the object does not exist.'),
    bool('server-print', 'Request server-side table output.', { default: 'true' }),
    text('sort-by', "Order by this JSONPath, such as '{.metadata.name}'."),
    text('raw', 'A raw API path to GET.'),
    int('chunk-size', 'Request long lists in pages of this size.', { default: '500' }),
  ],
  async run(context) {
    const { kube, flags, args } = context;
    if (flags.changed('raw')) return await printRaw(context);
    const { format } = outputOf(flags);
    const filenames = filenamesOf(flags);
    if (args.length === 0 && filenames.length === 0) {
      throw new PlainError(
        `You must specify the type of resource to get. Use "kubectl api-resources" for a complete list of supported resources.\n\nerror: Required resource not specified.\nUse "kubectl explain <resource>" for a detailed description of that resource (e.g. kubectl explain pods).\nSee 'kubectl get -h' for help and examples`,
      );
    }
    if (flags.bool('output-watch-events') && !flags.bool('watch') && !flags.bool('watch-only')) {
      throw new CliError('--output-watch-events option can only be used with --watch or --watch-only');
    }
    const { targets, errors } = await resolveTargets(kube, {
      args,
      filenames,
      recursive: flags.bool('recursive'),
      selector: flags.string('selector'),
      fieldSelector: flags.string('field-selector'),
      allNamespaces: flags.bool('all-namespaces'),
    });
    const isTable = format === '' || format === 'wide';
    if (!isTable && !format.startsWith('custom-columns')) await machineFormat(kube, flags, allowedFormats);
    if (flags.bool('watch') || flags.bool('watch-only')) {
      for (const name of ['sort-by', 'subresource'])
        if (flags.string(name))
          kube.err(`Warning: --${name} is ignored: a watch prints whole objects as they change\n`);
      await watchTargets(context, targets);
      return 0;
    }
    const hasFileErrors = filenames.length > 0 && errors.length > 0;
    errors.push(
      ...(isTable ? await printTables(context, targets, hasFileErrors) : await printObjects(context, targets)),
    );
    // Upstream nests these in a second aggregate, so even a single one has no "error:" prefix.
    if (isTable && hasFileErrors) throw new AggregateCliError(errors);
    throwAll(errors);
    return 0;
  },
};
