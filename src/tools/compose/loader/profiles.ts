// Selects the services that profiles enable.

import type { Model } from './schema.ts';

type Services = Model['services'];

/** Naming a service on the command line enables its profiles. */
export function profilesOf(services: Services, names: string[]): string[] {
  return names.flatMap((name) => {
    if (!Object.hasOwn(services, name)) throw new Error(`no such service: ${name}`);
    return services[name]?.profiles ?? [];
  });
}

/** In alphabetical order. */
export function enabledServices(services: Services, profiles: string[]): Services {
  const active = new Set(profiles);
  const enabled = Object.keys(services).filter((name) => {
    const own = services[name]?.profiles ?? [];
    return own.length === 0 || active.has('*') || own.some((profile) => active.has(profile));
  });
  return Object.fromEntries(enabled.sort().map((name) => [name, services[name]!]));
}
