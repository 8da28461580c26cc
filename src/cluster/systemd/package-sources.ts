// The per-minor package repositories that a node's sources list. Nothing is fetched: `releases` is their content.

import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import type { ClusterConfig } from '../config/config.ts';
import { initialVersion, minorOf, releases } from '../kubeadm-files/versions.ts';
import { repositoryOf } from './packages.ts';

/** Exists once `apt update` has read the repository. */
export const indexFileOf = (minor: number) => `/var/lib/apt/lists/pkgs.k8s.io_core:_stable:_v1.${minor}_deb_Packages`;

/** "deb [OPTIONS] URL ...". The URL is captured without a trailing slash. */
const sourceLine = /^\s*deb\s+(?:\[.*?\]\s+)?(?<url>\S+?)\/?\s/gm;

/** `minor` is undefined for a repository that Drydock does not have. */
export async function readSources(files: NodeFiles) {
  const depth = 2;
  const lists = (await files.list('/etc/apt', depth)).filter(({ path }) => path.endsWith('.list'));
  const texts = await Promise.all(lists.map(async ({ path }) => new TextDecoder().decode(await files.read(path))));
  const urls = Array.from(texts.join('\n').matchAll(sourceLine), (match) => match.groups?.['url']);
  return urls.map((url) => ({
    url,
    minor: releases.map(minorOf).find((minor) => repositoryOf(minor) === url),
  }));
}

/** The releases that can be installed, newest first. */
export async function availableReleases(files: NodeFiles, config: ClusterConfig): Promise<string[]> {
  const initial = minorOf(initialVersion(config));
  const minors: number[] = [];
  for (const { minor } of await readSources(files)) {
    if (!minor) continue;
    if (minor === initial || (await files.stat(indexFileOf(minor)))) minors.push(minor);
  }
  return releases.filter((release) => minors.includes(minorOf(release))).reverse();
}
