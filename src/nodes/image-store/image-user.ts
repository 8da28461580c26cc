// Resolves the default user of an image's containers.

import { type Image, RuntimeError } from '../../kubernetes/cri/runtime.ts';
import type { Agent } from '../machine/agent.ts';
import type { ImageConfig } from './bundled-registry.ts';

const isNumeric = (text: string) => /^\d+$/.test(text);

/** An image's User without its group. */
export const imageUserName = (user = ''): string => user.split(':')[0] || '0';

/** An image's User as the CRI reports it. */
export function defaultUser(user: string | undefined): Pick<Image, 'uid' | 'username'> {
  const name = imageUserName(user);
  return isNumeric(name) ? { uid: Number(name) } : { username: name };
}

/** Finds a name or ID in a passwd or group file. `primaryGroup` has a meaning only for a user. */
export function findEntry(file: Uint8Array | undefined, nameOrId: string) {
  for (const line of new TextDecoder().decode(file).split('\n')) {
    const [name, _password, id, primaryGroup] = line.split(':');
    if (name === nameOrId || id === nameOrId) return { id, primaryGroup };
  }
  return undefined;
}

/** Numbers for an image's User ("101", "nginx", "101:101", "nginx:nginx"), read from its own passwd and group files. */
export async function imageUser(
  agent: Agent,
  image: { config: ImageConfig; layers: string[] },
): Promise<{ uid: number; gid: number }> {
  const [user = '', group = ''] = (image.config.User ?? '').split(':');
  if (user === '' || user === '0' || user === 'root') return { uid: 0, gid: Number(group) || 0 };
  if (isNumeric(user) && isNumeric(group)) return { uid: Number(user), gid: Number(group) };

  // The results alternate between the two files. Each is taken from the uppermost layer that has it.
  const files = await agent.read(image.layers.flatMap((layer) => [`${layer}/etc/passwd`, `${layer}/etc/group`]));
  const passwdFile = files.find((file, index) => file && index % 2 === 0);
  const groupFile = files.find((file, index) => file && index % 2 === 1);

  const account = findEntry(passwdFile, user);
  if (!account && !isNumeric(user)) {
    throw new RuntimeError('InvalidArgument', `failed to get user "${user}": no users found`);
  }
  const uid = Number(account?.id ?? user);
  if (group === '') return { uid, gid: Number(account?.primaryGroup ?? 0) };
  return { uid, gid: Number(findEntry(groupFile, group)?.id ?? group) };
}
