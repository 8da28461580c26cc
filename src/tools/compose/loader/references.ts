// Follows and checks the references from a service to other services, networks, volumes, secrets and configs.

import { errorAt } from './rules.ts';
import type { Model, Service } from './schema.ts';

export const resourceKinds = ['networks', 'volumes', 'secrets', 'configs'] as const;
type ResourceKind = (typeof resourceKinds)[number];

export const singular = { networks: 'network', volumes: 'volume', secrets: 'secret', configs: 'config' };

/** The keys of the top-level resources that a service uses. */
function resourcesOf({ networks = {}, volumes = [], secrets = [], configs = [] }: Service) {
  const namedVolumes = volumes.filter(({ type, source }) => type === 'volume' && source);
  return {
    networks: Object.keys(networks),
    volumes: namedVolumes.map(({ source = '' }) => source),
    secrets: secrets.map(({ source = '' }) => source),
    configs: configs.map(({ source = '' }) => source),
  };
}

/** The keys of the resources of one kind that any of these services uses. */
export function usedResources(model: Model, services: string[], kind: ResourceKind): string[] {
  const keys = services.flatMap((service) => resourcesOf(model.services[service]!)[kind]);
  return [...new Set(keys)];
}

export function invalidService(name: string, problem: string, ...path: string[]): Error {
  const message = `service "${name}" ${problem}: invalid compose project`;
  return errorAt(['services', name, ...path], message);
}

/** The named services and what they depend on, dependencies first. */
export function withDependencies(services: Model['services'], names = Object.keys(services)): string[] {
  const ordered = new Set<string>();
  /** The dependents that led to the service being visited. */
  const chain = new Set<string>();

  function visit(name: string): void {
    if (chain.has(name)) {
      const dependents = [...chain];
      const cycle = [...dependents.slice(dependents.indexOf(name)), name].join(' -> ');
      throw errorAt(['services', name, 'depends_on'], `dependency cycle detected: ${cycle}`);
    }
    if (ordered.has(name)) return;

    chain.add(name);
    for (const [dependency, { required }] of Object.entries(services[name]?.depends_on ?? {})) {
      if (Object.hasOwn(services, dependency)) {
        visit(dependency);
      } else if (required) {
        throw invalidService(name, `depends on undefined service "${dependency}"`, 'depends_on');
      }
    }
    chain.delete(name);
    ordered.add(name);
  }

  for (const name of names) visit(name);
  return [...ordered];
}

/** The services that restart together with the named ones, because of `depends_on` with `restart`. */
export function restartedWith(services: Model['services'], names: string[]): string[] {
  const restarted = new Set(names);
  for (const name of withDependencies(services)) {
    const dependencies = Object.entries(services[name]?.depends_on ?? {});
    if (dependencies.some(([key, { restart }]) => restart && restarted.has(key))) restarted.add(name);
  }
  return [...restarted].filter((name) => !names.includes(name));
}

/** Compose drops these optional dependencies only when services are named. */
export function removeDisabledDependencies(services: Model['services']): void {
  for (const { depends_on = {} } of Object.values(services)) {
    const disabled = Object.keys(depends_on).filter((name) => !Object.hasOwn(services, name));
    for (const name of disabled) delete depends_on[name];
  }
}

export function checkReferences(model: Model): void {
  // Throws for a cycle or a missing dependency.
  withDependencies(model.services);

  for (const [name, service] of Object.entries(model.services)) {
    if (!service.image && !service.build) {
      throw invalidService(name, 'has neither an image nor a build context specified');
    }
    for (const kind of resourceKinds) {
      const missing = resourcesOf(service)[kind].find((key) => !Object.hasOwn(model[kind], key));
      if (missing === undefined) continue;
      if (kind === 'volumes' && missing.endsWith(':')) {
        const hint = 'use a relative one, such as ./data, or a volume name with at least two letters';
        throw errorAt(['services', name, kind], `service "${name}" has a Windows path on drive ${missing} ${hint}`);
      }
      throw invalidService(name, `refers to undefined ${singular[kind]} ${missing}`, kind);
    }
  }
}
