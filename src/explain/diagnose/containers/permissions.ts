// For a path that an error calls denied: the owners and modes along it, and the users of the container's processes.

import { cleanPath, isWithin, trimSlashes } from '../../../base/files/path.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { FileMode, ProcessUser } from '../../../kubernetes/cri/inspection.ts';
import type { Cause } from '../../causes/cause.ts';
import { namespaceFlag } from '../../explanation.ts';
import { type Observation, record } from '../../observation.ts';
import { fileCauses } from './file-causes.ts';
import { mountOver } from './mounts.ts';
import type { ContainerView } from './view.ts';

/** The three letters of the mode that apply to a process. */
function permissionsOf({ mode, uid, gid }: FileMode, user: ProcessUser): string {
  if (user.uid === uid) return mode.slice(1, 4);
  return user.gids.includes(gid) ? mode.slice(4, 7) : mode.slice(7, 10);
}

/** An error does not say whether it read or wrote, so only a mode that allows neither is certain to be the obstacle. */
function blocks(file: FileMode, user: ProcessUser, target: string): boolean {
  const permissions = permissionsOf(file, user);
  if (file.path === target) return permissions.startsWith('--');
  return file.mode.startsWith('d') && !/[xst]/.test(permissions);
}

const describeUser = ({ name, uid, gids }: ProcessUser) => `${name}: UID ${uid}, groups ${gids.join(', ')}`;

/** `cause` is set if the modes deny the path to every process that is subject to them. */
export async function permissionsAlong(
  view: ContainerView,
  path: string,
): Promise<{ evidence: Observation[]; cause?: Cause }> {
  const target = cleanPath(path);
  const access = await view.access?.(target);
  if (!access) return { evidence: [] };
  const mount = mountOver(await view.mounts(), target);
  const files = access.files.filter((file) => !mount || isWithin(file.path, trimSlashes(mount.mountPath)));
  if (files.length === 0) return { evidence: [] };

  const { key, spec } = view;
  const exec = `kubectl exec ${shellQuote(key.name)}${namespaceFlag(key.namespace)} -c ${shellQuote(spec.name)} --`;
  const listing = files.map((file) => `${file.mode} ${file.uid}:${file.gid} ${file.path}`);
  const paths = files.map((file) => shellQuote(file.path)).join(' ');
  const modes = record(key, ['Modes and owners (UID:GID):', ...listing].join('\n'), `${exec} ls -ldn ${paths}`);
  if (access.processes.length === 0) return { evidence: [modes] };
  const userLines = new Set(access.processes.map(describeUser));
  const users = record(key, ['Processes:', ...userLines].join('\n'), `${exec} ps -o user,group,comm -A`);
  const evidence = [modes, users];

  const restricted = access.processes.filter(({ ignoresModes }) => !ignoresModes);
  const obstacle = files.find((file) => restricted.every((user) => blocks(file, user, target)));
  if (!obstacle || restricted.length === 0) return { evidence };
  const details = { platform: view.platform, path: target, mount, file: obstacle, users: restricted };
  return { evidence, cause: fileCauses.modeDeniesProcesses({ ...details, evidence }) };
}
