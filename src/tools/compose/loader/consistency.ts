// Finds the contradictions in a merged project that Compose refuses.

import { invalidService } from './references.ts';
import { errorAt } from './rules.ts';
import type { Model, Service } from './schema.ts';

/** The keys that `deploy` contradicts, each with the key that it has there. */
function* keysOverriddenByDeploy({ cpus, mem_limit = '0', pids_limit, scale, deploy }: Service): Generator<string[]> {
  if (scale !== undefined && scale !== (deploy?.replicas ?? scale)) yield ['scale', 'replicas'];
  const limits = deploy?.resources?.limits;
  if (!limits) return;
  if (cpus && cpus !== limits.cpus) yield ['cpus', 'resources.limits.cpus'];
  if (mem_limit !== '0' && mem_limit !== limits.memory) yield ['mem_limit', 'resources.limits.memory'];
  if (pids_limit && pids_limit !== limits.pids) yield ['pids_limit', 'resources.limits.pids'];
}

function refuseConflicts(name: string, service: Service): void {
  const { network_mode, networks = {}, container_name, scale, deploy } = service;
  if (network_mode && Object.keys(networks).length > 0) {
    const problem = `service ${name} declares mutually exclusive \`network_mode\` and \`networks\``;
    throw errorAt(['services', name, 'network_mode'], `${problem}: invalid compose project`);
  }
  const [[key, deployKey] = []] = keysOverriddenByDeploy(service);
  if (key) {
    const problem = `services.${name}: can't set distinct values on '${key}' and 'deploy.${deployKey}'`;
    throw errorAt(['services', name, key], `${problem}: invalid compose project`);
  }
  if (container_name && (scale ?? deploy?.replicas ?? 1) > 1) {
    const countKey = scale === undefined ? 'deploy.replicas' : 'scale';
    const problem = `services.${countKey}: can't set container_name and ${name} as container name must be unique`;
    throw errorAt(['services', name, 'container_name'], `${problem}: invalid compose project. Remove container_name`);
  }
}

function checkDependencies(
  name: string,
  { depends_on = {} }: Service,
  active: Set<string>,
  declared: Set<string>,
): void {
  for (const [dependency, { required }] of Object.entries(depends_on)) {
    if (active.has(dependency) || (declared.has(dependency) && !required)) continue;
    const error = invalidService(name, `depends on undefined service "${dependency}"`, 'depends_on');
    if (declared.has(dependency)) error.message += '. Enable its profile with --profile, or set required: false';
    throw error;
  }
}

function checkMountTargets(name: string, { tmpfs = [], volumes = [] }: Service): void {
  const mounts = [
    ...tmpfs.map((mount, index) => ({ key: 'tmpfs', index, target: mount.split(':')[0] })),
    ...volumes.map(({ target }, index) => ({ key: 'volumes', index, target })),
  ];
  const subjects = new Map<string | undefined, string>();
  for (const { key, index, target } of mounts) {
    const subject = `services.${name}.${key}[${index}]`;
    const earlier = subjects.get(target);
    if (earlier) {
      throw errorAt(
        ['services', name, key],
        `${subject}: target ${target} already mounted as ${earlier}: remove one of them`,
      );
    }
    subjects.set(target, subject);
  }
}

/** The keys that Compose takes the content from. Only `file` is supported here. */
const contentKeys = { secrets: 'file|environment', configs: 'file|environment|content' };

function checkResources(model: Model): void {
  for (const [name, { external, name: _, ...others }] of Object.entries(model.volumes)) {
    const conflicting = Object.keys(others).find((key) => !key.startsWith('x-'));
    if (!external || !conflicting) continue;
    const problem = `conflicting parameters "external" and "${conflicting}" specified`;
    throw errorAt(['volumes', name], `volumes.${name}: ${problem}`);
  }
  for (const kind of ['secrets', 'configs'] as const) {
    for (const [name, { file, external }] of Object.entries(model[kind])) {
      if (file !== undefined || external) continue;
      throw errorAt([kind, name], `${kind}.${name}: one of ${contentKeys[kind]} must be set: add file: PATH`);
    }
  }
}

/** Compose checks only the `active` services, which are enabled even if none is named. */
export function checkConsistency(model: Model, active: Set<string>, declared: Set<string>): void {
  for (const name of active) {
    const service = model.services[name]!;
    refuseConflicts(name, service);
    checkDependencies(name, service, active, declared);
    checkMountTargets(name, service);
  }
  checkResources(model);
}

/** Compose checks this only in `config`, and for the services whose containers it creates. */
export function checkContainerNames({ services }: Model, keys: string[]): void {
  const owners = new Map<string, string>();
  for (const key of keys) {
    const name = services[key]?.container_name;
    if (!name) continue;
    const owner = owners.get(name);
    if (owner) {
      throw new Error(
        `services.${key}: container name "${name}" is already in use by service ${owner}: rename one of them`,
      );
    }
    owners.set(name, key);
  }
}
