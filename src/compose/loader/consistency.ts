// Warns about the contradictions in a merged project that Compose refuses. Each has a harmless meaning here.

import { type Scope, tolerate } from './rules.ts';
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

function* limitContradictions({ cpus, mem_limit = '0', pids_limit, deploy }: Service): Generator<Contradiction> {
  const limits = deploy?.resources?.limits;
  if (!limits) return;
  const distinct = (key: string) => `and deploy.resources.limits.${key} have distinct values`;
  if (cpus && cpus !== limits.cpus) yield ['cpus', distinct('cpus')];
  if (mem_limit !== '0' && mem_limit !== limits.memory) yield ['mem_limit', distinct('memory')];
  if (pids_limit && pids_limit !== limits.pids) yield ['pids_limit', distinct('pids')];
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
  const { network_mode, networks = {}, container_name, deploy, scale } = service;
  const replicas = deploy?.replicas ?? scale;
  if (network_mode && Object.keys(networks).length > 0) yield ['network_mode', 'and networks are mutually exclusive'];
  if (scale !== undefined && scale !== replicas) yield ['scale', 'and deploy.replicas have distinct values'];
  if (container_name && (replicas ?? 1) > 1) {
    yield ['container_name', 'must be unique, but deploy.replicas is above 1'];
  }
  yield* limitContradictions(service);
  yield* mountContradictions(service);
}

function checkServices(project: LoadedProject, warn: Warn): void {
  const active = new Set(project.active);
  const declared = new Set(project.declared);
  for (const name of active) {
    const service = project.model.services[name]!;
    const contradictions = [...serviceContradictions(service)];
    for (const [dependency, { required }] of Object.entries(service.depends_on ?? {})) {
      if ((required ? active : declared).has(dependency)) continue;
      contradictions.push(['depends_on', `has the undefined or disabled service "${dependency}"`]);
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
    tolerate({ path: ['volumes', name], warn }, `has the conflicting parameters "external" and "${conflicting}"`);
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
