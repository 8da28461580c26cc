// Fills in the defaults of the merged files, and checks the references between their parts.

import { errorAt, mapValues } from './rules.ts';
import type { Model, Service } from './schema.ts';

export const resourceKinds = ['networks', 'volumes', 'secrets'] as const;

export function normalize(model: Model, folder: string, variables: Map<string, string>): void {
  const resolved = (value: string | null, name: string) => value ?? variables.get(name) ?? null;
  for (const service of Object.values(model.services)) {
    const { build, networks, links = [], secrets = [] } = service;
    const args = Object.entries(mapValues(build?.args ?? {}, resolved)).filter(([, value]) => value !== null);
    if (build) service.build = { context: folder, dockerfile: 'Dockerfile', ...build };
    if (build?.args) service.build!.args = Object.fromEntries(args);
    service.environment = mapValues(service.environment ?? {}, resolved);
    if (!service.network_mode && Object.keys(networks ?? {}).length === 0) service.networks = { default: null };
    const linked = links.map((link) => [link.split(':')[0], { condition: 'service_started', restart: true }]);
    service.depends_on = { ...Object.fromEntries(linked), ...service.depends_on };
    for (const dependency of Object.values(service.depends_on ?? {})) dependency.required ??= true;
    for (const secret of secrets) secret.target ??= `/run/secrets/${secret.source}`;
  }
  const prefix = `${model.name}_`;
  model.networks = { default: {}, ...model.networks };
  for (const kind of resourceKinds) {
    model[kind] = mapValues(model[kind] ?? {}, (own, key) => ({ name: own.external ? key : prefix + key, ...own }));
  }
}

/** The keys of the top-level resources that a service uses. */
export const resourcesOf = ({ networks = {}, volumes = [], secrets = [] }: Service) => ({
  networks: Object.keys(networks),
  volumes: volumes.flatMap(({ type, source }) => (type === 'volume' && source) || []),
  secrets: secrets.map(({ source = '' }) => source),
});

const invalid = (name: string, problem: string, ...path: string[]) =>
  errorAt(['services', name, ...path], `service "${name}" ${problem}: invalid compose project`);

/** The named services and what they depend on, dependencies first. */
export function withDependencies(services: Model['services'], names = Object.keys(services)): string[] {
  const ordered = new Set<string>();
  const add = (name: string, chain: string[]) => {
    const cycle = chain.includes(name) && [...chain.slice(chain.indexOf(name)), name].join(' -> ');
    if (cycle) throw errorAt(['services', name, 'depends_on'], `dependency cycle detected: ${cycle}`);
    for (const [other, { required }] of Object.entries((!ordered.has(name) && services[name]?.depends_on) || {})) {
      if (Object.hasOwn(services, other)) add(other, [...chain, name]);
      else if (required) throw invalid(name, `depends on undefined service "${other}"`, 'depends_on');
    }
    ordered.add(name);
  };
  for (const name of names) add(name, []);
  return [...ordered];
}

export function checkReferences(model: Model): void {
  withDependencies(model.services);
  for (const [name, service] of Object.entries(model.services)) {
    if (!service.image && !service.build) throw invalid(name, 'has neither an image nor a build context specified');
    for (const kind of resourceKinds) {
      const missing = resourcesOf(service)[kind].find((key) => !Object.hasOwn(model[kind], key));
      if (missing !== undefined) throw invalid(name, `refers to undefined ${kind.slice(0, -1)} ${missing}`, kind);
    }
  }
}
