// `apt update`: reads the package repositories that a node's sources list.

import { minorOf, releases } from '../../../cluster/kubeadm-files/versions.ts';
import { indexFileOf, readSources } from '../../../cluster/systemd/package-sources.ts';
import { repositoryOf } from '../../../cluster/systemd/packages.ts';
import { out } from '../../command.ts';
import type { NodeContext } from '../node-cli.ts';

export async function update(context: NodeContext): Promise<void> {
  const sources = await readSources(context.node.files);
  for (const [i, { url, minor }] of sources.entries()) {
    out(context.run, `${minor ? 'Hit' : 'Err'}:${i + 1} ${url}  InRelease\n`);
    if (minor) await context.node.files.write(indexFileOf(minor), '');
  }
  out(context.run, 'Reading package lists... Done\n');
  const missing = sources.find(({ minor }) => !minor);
  if (missing)
    throw new Error(`The repository '${missing.url}  Release' does not have a Release file.
N: Drydock has only the repositories from ${repositoryOf(minorOf(releases[0]!))} to v1.${minorOf(releases.at(-1)!)}.`);
}
