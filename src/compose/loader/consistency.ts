// Finds the contradictions in a merged project that Compose refuses. One that would lose a value is an error here too.

import { invalidService } from './references.ts';
import { errorAt, type Scope, tolerate } from './rules.ts';
import type { Model, Service } from './schema.ts';

interface LoadedProject {
  model: Model;
  selected: string[];
  /** The services that are enabled even if none is named. Compose checks only these. */
  active: string[];
  declared: string[];
}

type Warn = Scope['warn'];
/** A key, and what is wrong with it. */
type Contradiction = [key: string, problem: string];

/** The keys that `deploy` contradicts, each with the key that it has there. */
function* keysOverriddenByDeploy({ cpus, mem_limit = '0', pids_limit, scale, deploy }: Service): Generator<string[]> {
  if (scale !== undefined && scale !== (deploy?.replicas ?? scale)) yield ['scale', 'replicas'];
  const limits = deploy?.resources?.limits;
  if (!limits) return;
  if (cpus && cpus !== limits.cpus) yield ['cpus', 'resources.limits.cpus'];
  if (mem_limit !== '0' && mem_limit !== limits.memory) yield ['mem_limit', 'resources.limits.memory'];
  if (pids_limit && pids_limit !== limits.pids) yield ['pids_limit', 'resources.limits.pids'];
}

function refuseConflicts(name: string, service: Service, declared: Set<string>): void {
  const { network_mode, networks = {}, depends_on = {} } = service;
  if (network_mode && Object.keys(networks).length > 0) {
    const problem = `service ${name} declares mutually exclusive \`network_mode\` and \`networks\``;
    throw errorAt(['services', name, 'network_mode'], `${problem}: invalid compose project`);
  }
  const [[key, deployKey] = []] = keysOverriddenByDeploy(service);
  if (key) {
    const problem = `services.${name}: can't set distinct values on '${key}' and 'deploy.${deployKey}'`;
    throw errorAt(['services', name, key], `${problem}: invalid compose project`);
  }
  const missing = Object.keys(depends_on).find((dependency) => !declared.has(dependency));
  if (missing) throw invalidService(name, `depends on undefined service "${missing}"`, 'depends_on');
}

function* mountContradictions({ tmpfs = [], volumes = [] }: Service): Generator<Contradiction> {
  const targets = new Set<string>();
  const mounts = [
    ...tmpfs.map((mount) => ({ key: 'tmpfs', target: mount.split(':')[0] ?? '' })),
    ...volumes.map(({ target }) => ({ key: 'volumes', target })),
  ];
  for (const { key, target } of mounts) {
    if (targets.has(target)) yield [key, `has the target ${target}, which is already mounted`];
    targets.add(target);
  }
}

function* serviceContradictions(service: Service): Generator<Contradiction> {
  const { container_name, deploy, scale } = service;
  if (container_name && (deploy?.replicas ?? scale ?? 1) > 1) {
    yield ['container_name', 'must be unique, but deploy.replicas is above 1'];
  }
  yield* mountContradictions(service);
}

function checkServices(project: LoadedProject, warn: Warn): void {
  const active = new Set(project.active);
  const declared = new Set(project.declared);
  for (const name of active) {
    const service = project.model.services[name]!;
    refuseConflicts(name, service, declared);
    const contradictions = [...serviceContradictions(service)];
    for (const [dependency, { required }] of Object.entries(service.depends_on ?? {})) {
      if (!required || active.has(dependency)) continue;
      contradictions.push(['depends_on', `has the disabled service "${dependency}"`]);
    }
    for (const [key, problem] of contradictions) tolerate({ path: ['services', name, key], warn }, problem);
  }
}

function checkContainerNames({ services }: Model, selected: string[], warn: Warn): void {
  const taken = new Set<string>();
  for (const key of selected) {
    const name = services[key]?.container_name;
    if (!name) continue;
    const path = ['services', key, 'container_name'];
    if (taken.has(name)) tolerate({ path, warn }, `"${name}" is already in use by another service`);
    taken.add(name);
  }
}

function checkResources({ volumes, secrets, configs }: Model, warn: Warn): void {
  for (const [name, { external, name: _, ...others }] of Object.entries(volumes)) {
    const conflicting = Object.keys(others).find((key) => !key.startsWith('x-'));
    if (!external || !conflicting) continue;
    const problem = `conflicting parameters "external" and "${conflicting}" specified`;
    throw errorAt(['volumes', name], `volumes.${name}: ${problem}`);
  }
  for (const [kind, resources] of Object.entries({ secrets, configs })) {
    for (const [name, { file, external }] of Object.entries(resources)) {
      if (file === undefined && !external) tolerate({ path: [kind, name], warn }, 'must have a file');
    }
  }
}

export function checkConsistency(project: LoadedProject, warn: Warn): void {
  checkServices(project, warn);
  checkContainerNames(project.model, project.selected, warn);
  checkResources(project.model, warn);
}
