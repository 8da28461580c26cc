// kubectl api-resources and api-versions.

import { CliError } from '../../../base/command/errors.ts';
import { bool, strings, text } from '../../../base/command/flags.ts';
import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import type { Json } from '../../../base/env/env.ts';
import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import type { Command } from '../cli/command.ts';
import { toKyaml } from '../print/kyaml.ts';
import { apiVersionOf, type Resource } from '../rest/discovery.ts';

/** Every resource once, in its preferred version. */
function preferred(resources: Resource[]): Resource[] {
  const first = new Map<string, Resource>();
  for (const each of resources) {
    const key = `${each.group}/${each.name}`;
    if (!first.has(key)) first.set(key, each);
  }
  return [...first.values()];
}

/** An APIResourceList entry, with its fields in Go struct order. */
const described = (each: Resource): { [key: string]: Json } => ({
  name: each.name,
  singularName: each.singular,
  namespaced: each.namespaced,
  ...(each.group ? { group: each.group } : {}),
  version: each.version,
  kind: each.kind,
  verbs: each.verbs,
  ...(each.shortNames.length > 0 ? { shortNames: each.shortNames } : {}),
  ...(each.categories.length > 0 ? { categories: each.categories } : {}),
});

export const command: Command = {
  use: 'api-resources [flags]',
  short: 'Print the supported API resources on the server',
  arguments: 'none',
  flags: [
    text('output', 'Output format. One of: (json, yaml, kyaml, name, wide).', { short: 'o' }),
    text('api-group', 'Limit to resources in this API group.'),
    bool('namespaced', 'Only namespaced resources, or with =false only the others.', { default: 'true' }),
    strings('verbs', 'Only resources that support these verbs.'),
    strings('categories', 'Only resources in these categories.'),
    text('sort-by', 'Sort by name or kind.'),
    bool('no-headers', "Don't print headers."),
    bool('show-managed-fields', 'Keep the managedFields.'),
    bool('cached', 'Use cached discovery information.'),
  ],
  ignoredFlags: { 'show-managed-fields': 'API resources have no managedFields' },
  async run({ kube, flags, args, usage }) {
    if (args.length > 0) throw usage(`unexpected arguments: [${args.join(' ')}]`);
    const output = flags.string('output').toLowerCase();
    if (!['', 'wide', 'name', 'json', 'yaml', 'kyaml'].includes(output))
      throw new CliError(
        `unable to match a printer suitable for the output format ${JSON.stringify(output)}, allowed formats are: json,kyaml,name,wide,yaml`,
      );
    if (!['', 'name', 'kind'].includes(flags.string('sort-by')))
      throw new CliError('--sort-by accepts only name or kind');
    if (!flags.bool('cached')) kube.discovery.invalidate();
    const list = preferred(await kube.discovery.resources())
      .filter((each) => each.verbs.length > 0)
      .filter((each) => !flags.changed('api-group') || each.group === flags.string('api-group'))
      .filter((each) => !flags.changed('namespaced') || each.namespaced === flags.bool('namespaced'))
      .filter((each) => flags.list('verbs').every((verb) => each.verbs.includes(verb)))
      .filter((each) => flags.list('categories').every((category) => each.categories.includes(category)));
    const order: Record<string, (a: Resource, b: Resource) => number> = {
      '': (a, b) => compareStrings(a.group, b.group) || compareStrings(a.name, b.name),
      name: (a, b) => compareStrings(a.name, b.name),
      kind: (a, b) => compareStrings(a.kind, b.kind),
    };
    list.sort(order[flags.string('sort-by')]!);
    if (output === 'name') {
      for (const { name, group } of list) kube.out(group ? `${name}.${group}\n` : `${name}\n`);
      return 0;
    }
    if (output === 'json' || output.endsWith('yaml')) {
      const document = { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: '', resources: list.map(described) };
      if (output === 'kyaml') kube.out(toKyaml(document));
      else kube.out(output === 'yaml' ? toYaml(document) : `${JSON.stringify(document, null, 4)}\n`);
      return 0;
    }
    const wide = output === 'wide';
    const headings = ['NAME', 'SHORTNAMES', 'APIVERSION', 'NAMESPACED', 'KIND'];
    if (wide) headings.push('VERBS', 'CATEGORIES');
    const lines = flags.bool('no-headers') ? [] : [headings.join('\t')];
    for (const each of list) {
      const cells = [each.name, each.shortNames.join(','), apiVersionOf(each), String(each.namespaced), each.kind];
      if (wide) cells.push(each.verbs.join(','), each.categories.join(','));
      lines.push(cells.join('\t'));
    }
    if (lines.length > 0) kube.out(alignTabs(`${lines.join('\n')}\n`, tableTabs));
    return 0;
  },
};

export const versions: Command = {
  use: 'api-versions',
  short: 'Print the supported API versions on the server, in the form of "group/version"',
  arguments: 'none',
  async run({ kube, args, usage }) {
    if (args.length > 0) throw usage(`unexpected arguments: [${args.join(' ')}]`);
    kube.discovery.invalidate();
    for (const each of [...(await kube.discovery.groupVersions())].sort()) kube.out(`${each}\n`);
    return 0;
  },
};
