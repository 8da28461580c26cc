// Fills in the defaults of the merged files.

import { resourceKinds } from './references.ts';
import { mapValues } from './rules.ts';
import type { Model, Service } from './schema.ts';

type Values = Map<string, string>;

/** A name without a value takes that of the project's variable, if there is one. */
function resolveVariables(table: Record<string, string | null>, variables: Values) {
  return mapValues(table, (value, name) => value ?? variables.get(name) ?? null);
}

function normalizeBuild(given: NonNullable<Service['build']>, folder: string, variables: Values) {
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

function normalizeService(service: Service, folder: string, variables: Values): void {
  if (service.build) service.build = normalizeBuild(service.build, folder, variables);
  service.environment = resolveVariables(service.environment ?? {}, variables);

  const hasNetworks = Object.keys(service.networks ?? {}).length > 0;
  if (!service.network_mode && !hasNetworks) service.networks = { default: null };

  service.depends_on = { ...linkedDependencies(service), ...service.depends_on };
  for (const dependency of Object.values(service.depends_on)) dependency.required ??= true;

  for (const secret of service.secrets ?? []) secret.target ??= `/run/secrets/${secret.source}`;
}

export function normalize(model: Model, folder: string, variables: Values): void {
  for (const service of Object.values(model.services)) normalizeService(service, folder, variables);

  model.networks = { default: {}, ...model.networks };
  for (const kind of resourceKinds) {
    model[kind] = mapValues(model[kind] ?? {}, (resource, key) => {
      const defaultName = resource.external ? key : `${model.name}_${key}`;
      return { name: defaultName, ...resource };
    });
  }
}
