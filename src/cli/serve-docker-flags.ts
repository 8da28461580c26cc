// The flags of `drydock serve` that concern Docker nodes.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Flags } from '../base/command/flags.ts';
import { stateDirectory } from './bridge/files/state-directory.ts';
import type { DockerOptions } from './bridge/headless/options.ts';
import { bundledImagesOf, readDockerClusterFlags, readDockerHostFlags, readHostAccess } from './docker-flags.ts';
import { dockerSockets, optional } from './flags.ts';

/** Undefined if the cluster has no Docker nodes. With --nodes alone, `sockets` is empty: the caller finds the engine. */
export function readServeDockerFlags(flags: Flags): DockerOptions | undefined {
  const sharesEngine = flags.changed('nodes');
  if (!sharesEngine && flags.changed('publish')) throw new Error('--publish requires --nodes');
  if (!sharesEngine && !flags.changed('docker')) {
    if (readHostAccess(flags) !== 'denied') throw new Error('--allow-host-access requires --docker or --nodes');
    if (flags.bool('dry-run')) throw new Error('--dry-run requires --docker or --nodes');
    return undefined;
  }
  if (flags.bool('no-controllers'))
    throw new Error(`${sharesEngine ? '--nodes' : '--docker'} cannot be used with --no-controllers`);
  const sockets = dockerSockets(flags.list('docker'));
  if (sharesEngine && sockets.length > 1)
    throw new Error(`--nodes runs every node on one engine, but --docker names ${sockets.length}`);
  const cluster = sharesEngine ? readDockerClusterFlags(flags, 'serve') : undefined;
  const settings = cluster?.settings ?? readDockerHostFlags(flags, 'serve');
  const site = siteWithImages();
  return {
    sockets,
    ...(cluster?.nodes && { nodes: cluster.nodes }),
    settings: { ...settings, bundledImages: site ? bundledImagesOf(site, flags.bool('offline')) : undefined },
    log: optional(flags, 'docker-log') ?? join(optional(flags, 'data-dir') ?? stateDirectory(), 'docker.log'),
  };
}

/** `serve` needs no built page, so in a checkout it also accepts the folder from which the build copies the images. */
export function siteWithImages(): string | undefined {
  for (let folder = import.meta.dirname; folder !== dirname(folder); folder = dirname(folder)) {
    const site = [join(folder, 'dist'), join(folder, 'public')].find((each) => existsSync(join(each, 'images')));
    if (site || existsSync(join(folder, 'package.json'))) return site;
  }
  return undefined;
}
