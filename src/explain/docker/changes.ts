// How a container differs from the one that it replaced, and from what its sources and Compose files say now.

import { cleanPath, isWithin } from '../../base/files/path.ts';
import {
  type ContainerOptions,
  type ContainerRecord,
  isTerminalMount,
  repositoryOf,
  shortId,
} from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { editedSource } from '../diagnose/pods/build-sources.ts';
import { type ChangeObservation, record } from '../observation.ts';
import { dockerCauses } from './container-causes.ts';
import type { DockerReader } from './reader.ts';
import {
  containerKey,
  formatMount,
  formatPorts,
  inspected,
  paths,
  serviceKey,
  shownIn,
  variablesIn,
} from './records.ts';

const maxChanges = 6;
/** These files take effect in a build, even if a bind mount also shows them. */
const buildInput = /(?:Dockerfile|Containerfile)[^/]*$|\/(?:package(?:-lock)?\.json|requirements[^/]*\.txt)$/;

/** The settings that users change, by their path in `docker inspect`. */
function settingsOf(options: ContainerOptions): Map<string, string | undefined> {
  const { image, entrypoint, args, user, workdir, memory, networks, healthcheck, extraHosts, mounts = [] } = options;
  const listOf = (items: string[] | null | undefined) => (items?.length ? JSON.stringify(items) : undefined);
  const settings = new Map([
    ['Config.Image', image],
    ['Config.Entrypoint', listOf(entrypoint)],
    ['Config.Cmd', listOf(args)],
    ['Config.User', user || undefined],
    ['Config.WorkingDir', workdir || undefined],
    ['Config.Healthcheck.Test', listOf(healthcheck?.Test)],
    ['HostConfig.Memory', memory ? String(memory) : undefined],
    ['HostConfig.ExtraHosts', listOf(extraHosts)],
    [paths.ports, formatPorts(options)],
    [paths.networks, networks?.map(({ name }) => name).join(', ') || 'bridge'],
  ]);
  for (const [name, value] of variablesIn(options.env)) settings.set(paths.variable(name), value);
  for (const mount of mounts) settings.set(paths.mount(mount.target), formatMount(mount));
  return settings;
}

function differences(older: ContainerOptions, newer: ContainerOptions) {
  const [before, after] = [settingsOf(older), settingsOf(newer)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((path) => ({ path, before: before.get(path), after: after.get(path) }))
    .filter((each) => each.before !== each.after);
}

/** What differs from the last container of its name that ran until it was stopped, or completed. */
export function changesSinceItWorked({ removed }: DockerReader, container: ContainerRecord): ChangeObservation[] {
  const { name, status } = container;
  const worked = removed.find((each) => {
    const endedWell = each.wasStopped ? !each.previousExit : each.status.exitCode === 0;
    return each.name === name && each.status.createdAt < status.createdAt && each.status.startedAt > 0 && endedWell;
  });
  // A container of another image only has the same name.
  if (!worked || repositoryOf(worked.options.image) !== repositoryOf(container.options.image)) return [];
  const changes = differences(worked.options, container.options);
  if (worked.imageId !== container.imageId) {
    changes.push({ path: 'Image', before: shortId(worked.imageId), after: shortId(container.imageId) });
  }
  const common = { object: containerKey(container), time: status.createdAt, isRemoved: Boolean(container.removedAt) };
  return changes.slice(0, maxChanges).map((change) => ({ type: 'change', ...common, ...change }));
}

/** Without what the daemon and Compose add as they create a container. */
function asRequested({ options }: ContainerRecord, wanted: ContainerOptions): ContainerOptions {
  const isWanted = (target: string) => wanted.mounts?.some((each) => cleanPath(each.target) === cleanPath(target));
  const mounts = (options.mounts ?? []).filter((each) => isWanted(each.target) || !(each.anonymous || each.cached));
  const isRandom = (port: number) => wanted.ports?.some(({ host, container }) => host === 0 && container === port);
  const ports = (options.ports ?? []).map((each) => (isRandom(each.container) ? { ...each, host: 0 } : each));
  return { ...options, mounts, ports, image: options.image.endsWith(wanted.image) ? wanted.image : options.image };
}

/** The settings of a Compose file that were edited after the container was created. */
export async function outdatedSettings(reader: DockerReader, container: ContainerRecord) {
  const service = await reader.serviceOf(container);
  // Variables of the shell may differ too, so a difference counts only after an edit.
  if (!service || service.modifiedAt <= container.status.createdAt) return undefined;
  const changes = differences(asRequested(container, service.options), service.options).slice(0, maxChanges);
  if (changes.length === 0) return undefined;
  const evidence = changes.flatMap(({ path, before, after }) => [
    inspected(container, path, before),
    { ...inspected(container, path, after), object: serviceKey(service) },
  ]);
  const settings = changes.map(({ path }) => /\[(.*)\]/.exec(path)?.[1] ?? path.replace(/^\w+\./, ''));
  return dockerCauses.composeEditUnapplied({ object: containerKey(container), evidence, settings });
}

/** Why the container does not run the user's latest code. */
export async function outdatedImage(reader: DockerReader, container: ContainerRecord): Promise<Cause | undefined> {
  const { image, mounts = [] } = container.options;
  const tagged = await reader.findImage(image);
  if (!tagged) return undefined;

  const edited = await editedSource(tagged.id);
  const binds = mounts.filter(isTerminalMount);
  const isLive = (path: string) => !buildInput.test(path) && binds.some(({ source = '' }) => isWithin(path, source));
  if (edited && !isLive(edited.path)) {
    return dockerCauses.containerLacksEdit({
      object: containerKey(container),
      evidence: [record(undefined, `${edited.path} differs from the file that the last build read.`)],
      image,
      path: edited.path,
      build: edited.command,
      isBuiltByCompose: Boolean((await reader.serviceOf(container))?.buildContext),
    });
  }

  if (tagged.id === container.imageId) return undefined;
  const own = inspected(container, 'Image', shortId(container.imageId));
  const current = record(undefined, `${image} is now ${shortId(tagged.id)}.`, 'docker images');
  return dockerCauses.containerHasOldImage({ ...shownIn(container, own, current), image });
}
