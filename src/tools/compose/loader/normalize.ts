// Fills in the defaults of the merged files, and removes the items that later ones replace.

import { withCleanTarget } from './mounts.ts';
import { resourceKinds } from './references.ts';
import { valueOverhead } from './reporter.ts';
import { mapValues } from './rules.ts';
import type { Model, Service } from './schema.ts';
import type { Variables } from './variables.ts';

type Port = NonNullable<Service['ports']>[number];
type Values = Pick<Variables, 'get' | 'countSize'>;

/** A name without a value takes that of the project's variable, if there is one. */
export function resolveVariables(table: Record<string, string | null>, variables: Values) {
  return mapValues(table, (value, name) => {
    if (value !== null) return value;
    const inherited = variables.get(name);
    variables.countSize(inherited?.length ?? 0);
    return inherited ?? null;
  });
}

/** Deletes the fields that an override erased or that are empty strings, as an unset variable leaves them. */
function deleteUnset(fields: object): void {
  for (const [key, value] of Object.entries(fields)) {
    if (key.startsWith('x-')) continue;
    if (value === undefined || value === '') Reflect.deleteProperty(fields, key);
  }
}

function normalizeBuild(given: NonNullable<Service['build']>, folder: string, variables: Values) {
  deleteUnset(given);
  const build = { context: folder, dockerfile: 'Dockerfile', ...given };
  if (build.args) {
    const args = Object.entries(resolveVariables(build.args, variables));
    build.args = Object.fromEntries(args.filter(([, value]) => value !== null));
  }
  return build;
}

/** A link, SERVICE[:ALIAS], implies a dependency. */
function linkedDependencies({ links = [] }: Service): Service['depends_on'] {
  const targets = links.map((link) => link.split(':')[0]);
  return Object.fromEntries(targets.map((key) => [key, { condition: 'service_started', restart: true }]));
}

/** Of the items with one identity, the last takes the place of the first. */
function unique<T>(items: T[], identityOf: (item: T) => unknown): T[] {
  return [...new Map(items.map((item) => [identityOf(item), item])).values()];
}

const uniqueTexts = (items: string[]) => unique(items, (item) => item.split('=', 1)[0]);

function bindingOf({ host_ip = '0.0.0.0', published, target, protocol }: Port): string {
  return [host_ip, published, target, protocol].join(' ');
}

function removeReplacedItems(service: Service): void {
  for (const key of ['cap_add', 'cap_drop', 'expose', 'links', 'profiles', 'tmpfs'] as const) {
    if (service[key]) service[key] = uniqueTexts(service[key]);
  }
  for (const attachment of Object.values(service.networks ?? {})) {
    if (attachment?.aliases) attachment.aliases = uniqueTexts(attachment.aliases);
  }
  if (service.ports) service.ports = unique(service.ports, bindingOf);
  if (service.secrets) service.secrets = unique(service.secrets, ({ target }) => target);
  if (service.configs) service.configs = unique(service.configs, ({ source, target = `/${source}` }) => target);
  if (service.env_file) service.env_file = unique(service.env_file, ({ folder, path }) => `${folder}\n${path}`);
  if (service.security_opt) service.security_opt = [...new Set(service.security_opt)];
}

/** Turns HOST:IP or HOST=IP,IP into a HOST=IP for each address. */
function hostEntries(line: string, { countSize }: Values): string[] {
  const separator = line.indexOf(line.includes('=') ? '=' : ':');
  const host = line.slice(0, separator);
  const addresses = line.slice(separator + 1).split(',');
  countSize((valueOverhead + host.length) * (addresses.length - 1));
  return addresses.map((address) => `${host}=${address.replace(/^\[(.+)\]$/, '$1')}`);
}

function normalizeService(service: Service, folder: string, variables: Values): void {
  deleteUnset(service);
  if (service.build) service.build = normalizeBuild(service.build, folder, variables);
  if (service.deploy && service.scale !== undefined) service.deploy.replicas ??= service.scale;
  service.environment = resolveVariables(service.environment ?? {}, variables);

  const hasNetworks = Object.keys(service.networks ?? {}).length > 0;
  if (!service.network_mode && !hasNetworks) service.networks = { default: null };
  service.extra_hosts &&= [...new Set(service.extra_hosts)].flatMap((line) => hostEntries(line, variables)).sort();

  service.depends_on = { ...linkedDependencies(service), ...service.depends_on };
  for (const dependency of Object.values(service.depends_on)) dependency.required ??= true;

  service.volumes &&= service.volumes.map(withCleanTarget);
  for (const secret of service.secrets ?? []) secret.target ??= `/run/secrets/${secret.source}`;
  removeReplacedItems(service);
}

export function normalize(model: Model, folder: string, variables: Values): void {
  for (const service of Object.values(model.services)) normalizeService(service, folder, variables);

  model.networks = { default: {}, ...model.networks };
  for (const kind of resourceKinds) {
    model[kind] ??= {};
    for (const [key, resource] of Object.entries(model[kind])) {
      variables.countSize(model.name.length);
      resource.name ??= resource.external ? key : `${model.name}_${key}`;
    }
  }
}
