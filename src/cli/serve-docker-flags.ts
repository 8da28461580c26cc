// The flags of `drydock serve` that concern Docker nodes.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stateDirectory } from '../bridge/files/state-directory.ts';
import type { DockerOptions } from '../bridge/headless/options.ts';
import { bundledImagesOf, dockerClusterFlags, readDockerClusterFlags, readDockerHostFlags } from './docker-flags.ts';
import { dockerSockets } from './flags.ts';

export const serveDockerFlags = {
  ...dockerClusterFlags,
  docker: { type: 'string', multiple: true },
  'docker-log': { type: 'string' },
  offline: { type: 'boolean', default: false },
  'dry-run': { type: 'boolean', default: false },
} as const;

interface Values {
  nodes?: string | undefined;
  'allow-host-access': boolean;
  publish: string[];
  docker?: string[] | undefined;
  'docker-log'?: string | undefined;
  offline: boolean;
  'dry-run': boolean;
  'data-dir'?: string | undefined;
  'no-controllers': boolean;
}

/** Undefined if the cluster has no Docker nodes. With --nodes alone, `sockets` is empty: the caller finds the engine. */
export function readServeDockerFlags(values: Values): DockerOptions | undefined {
  const sharesEngine = values.nodes !== undefined;
  if (!sharesEngine && values.publish.length > 0) throw new Error('--publish requires --nodes');
  if (!sharesEngine && !values.docker) {
    for (const flag of ['allow-host-access', 'dry-run'] as const)
      if (values[flag]) throw new Error(`--${flag} requires --docker or --nodes`);
    return undefined;
  }
  if (values['no-controllers'])
    throw new Error(`${sharesEngine ? '--nodes' : '--docker'} cannot be used with --no-controllers`);
  const sockets = dockerSockets(values.docker ?? []);
  if (sharesEngine && sockets.length > 1)
    throw new Error(`--nodes runs every node on one engine, but --docker names ${sockets.length}`);
  const cluster = sharesEngine ? readDockerClusterFlags(values, 'serve') : undefined;
  const settings = cluster?.settings ?? readDockerHostFlags(values, 'serve');
  const site = siteWithImages();
  return {
    sockets,
    ...(cluster?.nodes && { nodes: cluster.nodes }),
    settings: { ...settings, bundledImages: site ? bundledImagesOf(site, values.offline) : undefined },
    log: values['docker-log'] ?? join(values['data-dir'] ?? stateDirectory(), 'docker.log'),
  };
}

/** `serve` needs no built page, so in a checkout it also accepts the folder from which the build copies the images. */
function siteWithImages(): string | undefined {
  for (let folder = import.meta.dirname; folder !== dirname(folder); folder = dirname(folder)) {
    const site = [join(folder, 'dist'), join(folder, 'public')].find((each) => existsSync(join(each, 'images')));
    if (site || existsSync(join(folder, 'package.json'))) return site;
  }
  return undefined;
}
