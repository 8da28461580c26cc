// docker cp. The node does the copying. The terminal's files are mounted there for the duration of the command.

import { bool } from '../../../base/command/flags.ts';
import { randomHex } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { serveBindMounts, serveFiles } from '../bind-mounts.ts';
import { type DockerCommand, relay } from '../client.ts';

const containerPath = /^(?<container>[^/.:][^:]*):(?<path>.*)$/s;

/**
 * A local path with a colon must begin with "/" or ".". The path is not normalized: a final "/" requires a directory,
 * and a final "/." copies the directory's contents.
 */
function parseOperand(operand: string, folder: string) {
  const { container = '', path = operand } = containerPath.exec(operand)?.groups ?? {};
  if (operand === '-') throw new Error('tar streams are not supported here: use "docker exec" with tar');
  if (!path) throw new Error('a path cannot be empty');
  if (path.startsWith('/')) return { container, path };
  return { container, path: container ? `/${path}` : `${folder}/${path}` };
}

export const cp: DockerCommand = {
  use: 'cp SOURCE DESTINATION',
  short: 'Copy files to or from CONTAINER:PATH',
  arity: [2, 2],
  flags: [bool('follow-link', 'Follow a symbolic link in SOURCE', { short: 'L' })],
  async action(context) {
    const { daemon, io, flags, args } = context;
    const from = parseOperand(args[0] ?? '', io.cwd);
    const to = parseOperand(args[1] ?? '', io.cwd);
    if (from.container && to.container) throw new Error('copying between containers is not supported');
    if (!from.container && !to.container) throw new Error('must specify at least one container source');

    const containerName = from.container || to.container;
    const container = await daemon.call('container', containerName);
    // The container's path may be inside a bind mount.
    await serveBindMounts(context, container);
    // In an ssh session, local paths are the node's own and need no mount.
    const mountKey = io.node ? undefined : `copy-${randomHex(systemRandom, 8)}`;
    if (mountKey) await serveFiles(context, container, mountKey, '/');

    const options = {
      containerName,
      from: from.path,
      to: to.path,
      inward: !from.container,
      follow: flags.bool('follow-link'),
    };
    const code = await relay(io, await daemon.open('copy', container.status.id, { ...options, terminal: mountKey }));
    await io.files.sync();
    return code;
  },
};
