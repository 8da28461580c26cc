// `docker compose config` prints a project as one Compose file in the long syntax.

import { stringify } from 'yaml';
import { bool } from '../../command/flags.ts';
import type { ComposeCommand } from '../context.ts';
import type { Project } from '../loader/load.ts';
import { usedResources } from '../loader/references.ts';
import { mapValues } from '../loader/rules.ts';
import { openProject } from '../project.ts';

/** The entries with these keys, in alphabetical order. */
function sorted<T>(table: Record<string, T>, keys = Object.keys(table)): Record<string, T> {
  return Object.fromEntries(keys.toSorted().map((key) => [key, table[key]!]));
}

function isEmpty(value: unknown): boolean {
  if (!value) return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}

/** Compose omits empty fields, except these, whose emptiness has a meaning. */
const alwaysShown = /^(command|entrypoint|x-.*)$/;

function withoutEmptyFields(fields: object): object {
  const shown = Object.entries(fields).filter(([key, value]) => alwaysShown.test(key) || !isEmpty(value));
  return Object.fromEntries(shown);
}

/** The selected services, and the resources that they use. */
function projectYaml({ model, selected }: Project): string {
  const { name, services, networks, volumes, secrets, ...otherFields } = model;
  const document = withoutEmptyFields({
    name,
    services: mapValues(sorted(services, selected), (service) => withoutEmptyFields(sorted(service))),
    networks: sorted(networks, usedResources(model, selected, 'networks')),
    volumes: sorted(volumes, usedResources(model, selected, 'volumes')),
    secrets: sorted(secrets, usedResources(model, selected, 'secrets')),
    ...otherFields,
  });
  const text = stringify(document, { version: '1.1', lineWidth: 0 });
  // The output is a Compose file again, in which a dollar sign must be escaped.
  return text.split('$').join('$$');
}

export const config: ComposeCommand = {
  use: 'config [SERVICE...]',
  short: 'Print the merged and resolved files',
  flags: [bool('quiet', 'Only validate', { short: 'q' }), bool('services', 'Print the names of the services')],
  async action(context) {
    const { io, flags } = context;
    const project = await openProject(context);
    if (flags.bool('quiet')) return;
    if (flags.bool('services')) io.stdout(project.selected.map((key) => `${key}\n`).join(''));
    else io.stdout(projectYaml(project));
  },
};
