// What the `describe` commands share. A description is a list of lines, with tabs between columns.

import type { Condition, KnativeObject } from '../../../addons/knative-serving/api/types.ts';
import { bool } from '../../../base/command/flags.ts';
import { alignTabs, describeTabs } from '../../../base/command/tabwriter.ts';
import { shortHumanDuration } from '../../../kubernetes/api/human-duration.ts';
import type { Resource } from '../../../kubernetes/client/index.ts';
import type { Command, CommandContext } from '../../../tools/kubectl/cli/command.ts';
import { outputOf, printFlags } from '../../../tools/kubectl/print/printer.ts';
import { singleName } from './arguments.ts';
import { clientFor } from './client.ts';
import { printObject } from './list.ts';

const maxWidth = 100;
const ellipsis = ' ...';
const internalKey = /^(serving\.knative\.dev|client\.knative\.dev|kubectl\.kubernetes\.io)\//;

export const age = ({ kube }: CommandContext, time?: string | null) =>
  time ? shortHumanDuration(kube.io.clock.now() - Date.parse(time)) : '';

type Fields = Record<string, string | number | string[] | false | undefined>;

const truncate = (text: string) =>
  text.length > maxWidth ? text.slice(0, maxWidth - ellipsis.length) + ellipsis : text;

/** Omits empty fields. A list takes one truncated line, or with `verbose` a line per item. */
export function fields(values: Fields, verbose = false): string[] {
  const lines: string[] = [];
  for (const [label, value] of Object.entries(values)) {
    if (Array.isArray(value) && verbose) {
      for (const [i, item] of value.entries()) lines.push(i === 0 ? `${label}:\t${item}` : `\t${item}`);
    } else {
      const text = Array.isArray(value) ? truncate(value.join(', ')) : value;
      if (text) lines.push(`${label}:\t${text}`);
    }
  }
  return lines;
}

export const indent = (lines: string[], prefix = '  ') => lines.map((line) => prefix + line);

/** Its columns are aligned independently of the rest. */
export const section = (title: string, lines: string[]) => ['', `${title}:  `, ...indent(lines)];

function metadataLines(context: CommandContext, { metadata }: KnativeObject): string[] {
  const verbose = context.flags.bool('verbose');
  const pairs = (map: Record<string, string> = {}) =>
    Object.keys(map)
      .filter((key) => verbose || !internalKey.test(key))
      .sort()
      .map((key) => `${key}=${map[key]?.trimEnd()}`);
  const { name, namespace, labels, annotations, creationTimestamp } = metadata;
  return fields(
    {
      Name: name,
      Namespace: namespace,
      Labels: pairs(labels),
      Annotations: pairs(annotations),
      Age: age(context, creationTimestamp),
    },
    verbose,
  );
}

function rank({ type, severity }: Condition): number {
  if (type === 'Ready') return 0;
  return severity ? 2 : 1;
}

function conditionLines(context: CommandContext, conditions: Condition[] = []): string[] {
  const width = Math.max(0, ...conditions.map(({ type }) => type.length));
  const row = (mark: string, type: string, since: string, reason: string) =>
    `${mark} ${type.padEnd(width)} ${since.padStart(6)} ${reason}`;
  const sorted = conditions.toSorted((a, b) => rank(a) - rank(b));
  const rows = sorted.map(({ type, status, severity, reason = '', message = '', lastTransitionTime }) => {
    const marks = { True: '++', Unknown: '??', False: severity ? ` ${severity[0]}` : '!!' };
    const explanation = reason && context.flags.bool('verbose') ? `${reason} (${message})` : reason;
    return row(marks[status], type, age(context, lastTransitionTime), explanation);
  });
  return section('Conditions', [row('OK', 'TYPE', 'AGE', 'REASON'), ...rows]);
}

/** `body` goes between the metadata and the conditions. `urlOf` enables -o url. */
export function describeCommand<T extends KnativeObject>(
  resource: Resource<T>,
  body: (object: T, context: CommandContext) => string[] | Promise<string[]>,
  urlOf?: (object: T) => string | undefined,
): Command {
  return {
    use: urlOf ? 'describe NAME [-o url]' : 'describe NAME',
    short: `Show details of a ${resource.kind.toLowerCase()}`,
    flags: [...printFlags, bool('verbose', 'Show more details', { short: 'v' })],
    async run(context) {
      const { kube, flags } = context;
      const object = await clientFor(kube, resource).get(singleName(context));
      const { format } = outputOf(flags);
      if (urlOf && format.toLowerCase() === 'url') {
        kube.out(`${urlOf(object) ?? ''}\n`);
      } else if (format) {
        await printObject(context, object);
      } else {
        const lines = [
          ...metadataLines(context, object),
          ...(await body(object, context)),
          ...conditionLines(context, object.status?.conditions),
        ];
        kube.out(alignTabs(`${lines.join('\n')}\n`, describeTabs));
      }
    },
  };
}
