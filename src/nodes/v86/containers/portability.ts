// Portability warnings about a container's files: what our Linux nodes accept, but containerd and runc do not.

import type { Mount } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';
import { imageVolumes } from './bundle.ts';
import type { Container } from './container.ts';
import { nodePathOf } from './hosted-containers.ts';
import { containerCommand, containerEnvironment } from './spec.ts';

const redundantSeparators = /\/(\.?\/)+/g;
const withinRun = /^\/run(\/|$)/;
const varBeforeRun = /^\/var(?=\/run(\/|$))/;

/** The first four bytes of each file: '' for a directory, and undefined for a missing file. */
const readMagicBytes = async (agent: Agent, paths: string[]) =>
  (await agent.read(paths, 4)).map((bytes) => bytes && String.fromCharCode(...bytes));

async function missingShebangs(agent: Agent, container: Container, otherPrograms: string[]): Promise<string[]> {
  const { config, image } = container;
  const cwd = config.workingDir || image.config.WorkingDir || '/';
  const path = containerEnvironment(config, image.config, '').find((each) => each.startsWith('PATH=')) ?? '';
  const directories = path.slice('PATH='.length).split(':');
  const candidates = (program: string) => {
    const files = program.includes('/') ? [program] : directories.map((each) => `${each}/${program}`);
    const absolute = files.map((file) => (file.startsWith('/') ? file : `${cwd}/${file}`));
    return absolute.map((file) => nodePathOf(container, file.replace(redundantSeparators, '/')));
  };
  const programs = new Set([...containerCommand(config, image.config).slice(0, 1), ...otherPrograms]);
  const found = await Promise.all(
    [...programs].map(async (program) => {
      const magic = (await readMagicBytes(agent, candidates(program))).find(Boolean);
      if (!magic || magic === '\x7fELF' || magic.startsWith('#!')) return [];
      return `The script ${program} has no shebang. On a real cluster, running it as a command, probe or hook fails with "exec format error". Make #!/bin/sh its first line.`;
    }),
  );
  return found.flat();
}

/** Whether /var/run is a link to /run, in which case /var/run/.. is the root and so contains var. */
async function isVarRunSymlink(agent: Agent, { bundle, image }: Container): Promise<boolean> {
  // The bundled busybox has the link, but the original does not.
  if (image.repository.endsWith('/busybox')) return false;
  return (await readMagicBytes(agent, [`${bundle}/rootfs/var/run/../var`]))[0] !== undefined;
}

async function readOnlyMountPoints(agent: Agent, container: Container): Promise<string[]> {
  const mounts = container.config.mounts.filter(({ device }) => !device);
  const normalizedPath = ({ containerPath }: Mount) => containerPath.replace(/\/+/g, '/').replace(/\/$/, '');
  const isLinked =
    mounts.some((mount) => withinRun.test(normalizedPath(mount))) && (await isVarRunSymlink(agent, container));
  const resolvedPath = (mount: Mount) =>
    isLinked ? normalizedPath(mount).replace(varBeforeRun, '') : normalizedPath(mount);
  const nested = mounts.flatMap((inner) => {
    const [outer] = mounts
      .filter((each) => resolvedPath(each) && resolvedPath(inner).startsWith(`${resolvedPath(each)}/`))
      .sort((a, b) => resolvedPath(b).length - resolvedPath(a).length);
    if (!outer?.readonly || outer.image) return [];
    return { inner, outer, mountPoint: outer.hostPath + resolvedPath(inner).slice(resolvedPath(outer).length) };
  });
  const found = await readMagicBytes(
    agent,
    nested.map(({ mountPoint }) => mountPoint),
  );
  return nested
    .filter((_, i) => found[i] === undefined)
    .map(({ inner, outer }) => {
      const link = normalizedPath(inner).startsWith(`${normalizedPath(outer)}/`) ? '' : ' (/var/run is a link to /run)';
      const fix = normalizedPath(inner).endsWith('/kubernetes.io/serviceaccount')
        ? `Mount the volume at ${normalizedPath(outer)}/app instead, or set automountServiceAccountToken to false.`
        : 'Mount the volumes side by side, or combine ConfigMaps and Secrets in one projected volume.';
      return `The mount point ${inner.containerPath} must be created inside the read-only volume at ${outer.containerPath}${link}. On a real cluster the container does not start: RunContainerError, "read-only file system" (for a single file, "not a directory"). ${fix}`;
    });
}

async function rootOwnedVolumes(agent: Agent, container: Container): Promise<string[]> {
  const { image, user, bundle } = container;
  if (user.uid === 0) return [];
  const messages: string[] = [];
  for (const volume of imageVolumes(image.config)) {
    if (nodePathOf(container, volume) !== `${bundle}/rootfs${volume}`) continue;
    const found = await readMagicBytes(
      agent,
      image.layers.map((layer) => layer + volume),
    );
    if (found.every((magic) => magic === undefined))
      messages.push(
        `The image declares VOLUME ${volume} without creating it, and the container runs as user ${user.uid}. On a real cluster the directory belongs to root, and writing to it fails with "Permission denied". In the Dockerfile, create and chown it before VOLUME, or mount a volume there.`,
      );
  }
  return messages;
}

/** `programs` are run in the container besides its command. */
export async function containerPortabilityWarnings(
  agent: Agent,
  container: Container,
  programs: string[],
): Promise<string[]> {
  const found = await Promise.all([
    missingShebangs(agent, container, programs),
    readOnlyMountPoints(agent, container),
    rootOwnedVolumes(agent, container),
  ]);
  return found.flat();
}
