// Creates and removes the networks and volumes of a project.

import { messageOf } from '../../base/lib/errors.ts';
import type { Context } from '../docker/client.ts';
import { label } from './labels.ts';
import { singular, usedResources } from './loader/references.ts';
import type { Model } from './loader/schema.ts';
import { progress } from './output.ts';
import type { FoundGroup } from './project.ts';

const kinds = {
  networks: { title: 'Network', create: 'createNetwork', remove: 'removeNetwork' },
  volumes: { title: 'Volume', create: 'createVolume', remove: 'removeVolume' },
} as const;

type Kind = keyof typeof kinds;

/** Creates the resources that the services use, unless they exist. */
export async function ensureResources(context: Context, model: Model, services: string[], kind: Kind): Promise<void> {
  const { title, create } = kinds[kind];
  for (const key of usedResources(model, services, kind)) {
    const { name = '', external, labels } = model[kind][key]!;
    const existing = await context.daemon.call(kind);
    if (existing.some((resource) => resource.name === name)) continue;
    if (external) throw new Error(`${singular[kind]} ${name} declared as external, but could not be found`);

    await context.daemon.call(create, name, { labels: { ...labels, [label('project')]: model.name } });
    progress(context, `${title} ${name}`, 'Created');
  }
}

/** Reports a resource that cannot be removed, and continues. */
export async function removeResources(context: Context, group: FoundGroup, kind: Kind): Promise<void> {
  const { daemon } = context;
  const { projectName, project } = group;
  const { title, remove } = kinds[kind];
  const declarations = Object.values(project?.model[kind] ?? {});

  for (const { name, labels } of await daemon.call(kind)) {
    if (labels[label('project')] !== projectName) continue;
    const declared = declarations.find((resource) => resource.name === name);
    if (declared?.external) continue;
    // A volume that the files no longer declare keeps its data.
    if (kind === 'volumes' && project && !declared) continue;

    const outcome = await daemon.call(remove, name).then(
      () => 'Removed',
      (error) => `Not removed: ${messageOf(error)}`,
    );
    progress(context, `${title} ${name}`, outcome);
  }
}
