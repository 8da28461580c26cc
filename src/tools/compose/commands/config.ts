// `docker compose config` prints a project as one Compose file in the long syntax.

import { Scalar, stringify } from 'yaml';
import { bool } from '../../../base/command/flags.ts';
import type { ComposeCommand } from '../context.ts';
import { checkContainerNames } from '../loader/consistency.ts';
import type { Project } from '../loader/load.ts';
import { usedResources } from '../loader/references.ts';
import { mapValues } from '../loader/rules.ts';
import { isMapping } from '../loader/scalars.ts';
import { openProject } from '../project.ts';

/** The entries with these keys, in alphabetical order. */
function sorted<T>(table: Record<string, T>, keys = Object.keys(table)): Record<string, T> {
  return Object.fromEntries(keys.toSorted().map((key) => [key, table[key]!]));
}

/** The mappings whose keys are names that the user chose. */
const tables = [
  'environment',
  'labels',
  'annotations',
  'args',
  'depends_on',
  'networks',
  'services',
  'volumes',
  'secrets',
  'configs',
];
/** Compose omits empty fields, except these, whose emptiness has a meaning. */
const alwaysShown = [
  'command',
  'entrypoint',
  'init',
  'required',
  'retries',
  'replicas',
  'services',
  'attach',
  'scale',
  'max_attempts',
  'enable_ipv6',
];
const sizes = ['mem_limit', 'mem_reservation', 'memswap_limit', 'memory', 'shm_size', 'size'];

function isOmitted(key: string, value: unknown): boolean {
  if (value === undefined) return true;
  if (alwaysShown.includes(key)) return false;
  if (key === 'create_host_path') return value === true;
  if (sizes.includes(key)) return value === '0';
  const isCollection = Array.isArray(value) || (isMapping(value) && [...tables, 'resources', 'options'].includes(key));
  return isCollection ? Object.keys(value).length === 0 : !value;
}

/** Leaves out the fields that have their default values, at any depth. */
function withoutDefaults(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutDefaults);
  if (!isMapping(value)) return value;
  const shown = Object.entries(value).flatMap(([key, field]) => {
    if (key.startsWith('x-')) return [[key, field]];
    if (isOmitted(key, field)) return [];
    const isTable = isMapping(field) && tables.includes(key);
    return [[key, isTable ? mapValues(field, withoutDefaults) : withoutDefaults(field)]];
  });
  return Object.fromEntries(shown);
}

/** The library's block scalars can lose leading white space. */
function withSafeStyle(_: unknown, value: unknown): unknown {
  if (typeof value !== 'string' || !/^\s/.test(value)) return value;
  return Object.assign(new Scalar(value), { type: Scalar.QUOTE_DOUBLE });
}

const yamlStyle = { version: '1.1', compat: 'core', lineWidth: 0, doubleQuotedAsJSON: true } as const;

/** The selected services, and the resources that they use. */
export function projectYaml({ model, selected }: Project): string {
  const { name, services, networks, volumes, secrets, configs, ...otherFields } = model;
  const document = withoutDefaults({
    name,
    services: mapValues(sorted(services, selected), (service) => sorted(service)),
    networks: sorted(networks, usedResources(model, selected, 'networks')),
    volumes: sorted(volumes, usedResources(model, selected, 'volumes')),
    secrets: sorted(secrets, usedResources(model, selected, 'secrets')),
    configs: sorted(configs, usedResources(model, selected, 'configs')),
    ...otherFields,
  });
  const text = stringify(document, withSafeStyle, { ...yamlStyle, aliasDuplicateObjects: false });
  // The output is a Compose file again, in which a dollar sign must be escaped.
  return text.split('$').join('$$');
}

export const config: ComposeCommand = {
  use: 'config [SERVICE...]',
  short: 'Print the merged and resolved files',
  flags: [bool('quiet', 'Only validate', { short: 'q' }), bool('services', 'Print the names of the services')],
  async action(context) {
    const { io, flags } = context;
    const project = await openProject(context, context.args, { readsAllEnvFiles: true });
    checkContainerNames(project.model, project.selected);
    if (flags.bool('quiet')) return;
    if (flags.bool('services')) io.stdout(project.selected.map((key) => `${key}\n`).join(''));
    else io.stdout(projectYaml(project));
  },
};
