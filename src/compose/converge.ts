// Creates what a project lacks, and recreates the containers whose configuration or image has changed.

import { assignments, type Context, getImage } from '../docker/client.ts';
import { createContainer } from '../docker/lifecycle.ts';
import { type ContainerOptions, type ContainerRecord, isActive } from '../dockerd/api.ts';
import { fnv1a64 } from '../lib/encoding/checksum.ts';
import { addImageVolumes, containerOptions } from './container-options.ts';
import { ensureImages } from './images.ts';
import { removeAll, stopAll } from './lifecycle.ts';
import type { Project } from './loader/load.ts';
import { resourcesOf } from './loader/normalize.ts';
import { containersOf, label, labelOf, ofService, progress, warn } from './project.ts';

export const titles = { networks: 'Network', volumes: 'Volume' } as const;

/** Provides the images, networks and volumes of services, and deals with orphans. */
export async function prepare(context: Context, project: Project, keys: string[]): Promise<void> {
  const { model, declared } = project;
  const owner = { [label('project')]: model.name };
  await ensureImages(context, model, keys);
  for (const kind of ['networks', 'volumes'] as const) {
    for (const key of new Set(keys.flatMap((each) => resourcesOf(model.services[each]!)[kind]))) {
      const { name = '', external, labels } = model[kind][key]!;
      if ((await context.daemon.call(kind)).some((each) => each.name === name)) continue;
      if (external) throw new Error(`${kind.slice(0, -1)} ${name} declared as external, but could not be found`);
      await context.daemon.call(`create${titles[kind]}`, name, { labels: { ...labels, ...owner } });
      progress(context, `${titles[kind]} ${name}`, 'Created');
    }
  }
  const all = await containersOf(context, model.name);
  const containers = all.filter((each) => !declared.includes(labelOf(each, 'service')));
  const names = containers.map(({ name }) => name).join(' ');
  if (context.flags.bool('remove-orphans')) await removeAll(context, { project, containers });
  else if (names) warn(context, `Found orphan containers ([${names}]). --remove-orphans removes them.`);
}

/** Passes its anonymous volumes on to `options`, and removes the container. */
async function retire(context: Context, project: Project, old: ContainerRecord, options: ContainerOptions) {
  const kept = old.options.mounts?.filter(({ anonymous }) => anonymous) ?? [];
  for (const mount of options.mounts?.filter(({ type, source }) => type === 'volume' && !source) ?? []) {
    Object.assign(mount, { source: kept.find(({ target }) => target === mount.target)?.source, anonymous: true });
  }
  // A failed creation deletes its unused anonymous volumes, so it is tried while the old container holds them.
  const name = options.name === old.name ? '' : options.name;
  const trial = kept.length > 0 && (await createContainer(context, { ...options, name }));
  if (trial) await context.daemon.call('remove', trial.status.id, true, true);
  await stopAll(context, { project, containers: [old] });
  await context.daemon.call('remove', old.status.id, true);
}

/** Resolves with the containers of the services. */
export async function converge(context: Context, project: Project, keys: string[]): Promise<ContainerRecord[]> {
  const { flags, args } = context;
  const { name, services } = project.model;
  const numberOf = (container: ContainerRecord) => Number(labelOf(container, 'container-number'));
  const result: ContainerRecord[] = [];
  for (const key of keys) {
    const { deploy, container_name, labels } = services[key]!;
    const scale = Number(assignments(flags.list('scale'))[key] ?? deploy?.replicas ?? 1);
    if (scale > 1 && container_name) throw new Error(`cannot scale "${key}": its container_name must be unique`);
    const replicas = ofService(await containersOf(context, name), key);
    await removeAll(context, { project, containers: replicas.filter((each) => numberOf(each) > scale) });
    const isForced = flags.bool('force-recreate') && (args.length === 0 || args.includes(key));
    for (let number = 1; number <= scale; number++) {
      const options = containerOptions(project, key, number);
      const { id, document } = await getImage(context, options.image);
      addImageVolumes(options, document.config);
      const hash = fnv1a64(JSON.stringify([id, { ...options, labels }]));
      const old = replicas.find((each) => numberOf(each) === number);
      if (old && !isForced && labelOf(old, 'config-hash') === hash.toString(16)) {
        if (isActive(old)) progress(context, `Container ${old.name}`, 'Running');
        result.push(old);
        continue;
      }
      if (old) await retire(context, project, old, options);
      options.labels![label('config-hash')] = hash.toString(16);
      result.push(await createContainer(context, options));
      progress(context, `Container ${options.name}`, old ? 'Recreated' : 'Created');
    }
  }
  return result;
}
