// Resolves the default user of an image's containers.

import { RuntimeError } from '../cri/runtime.ts';
import type { Agent } from '../machine/agent.ts';
import type { ImageConfig } from './bundled-registry.ts';

/** Numbers for an image's User ("101", "nginx", "101:101", "nginx:nginx"), read from its own passwd and group files. */
export async function imageUser(
  agent: Agent,
  image: { config: ImageConfig; layers: string[] },
): Promise<{ uid: number; gid: number }> {
  const [user = '', group = ''] = (image.config.User ?? '').split(':');
  if (user === '' || user === '0' || user === 'root') return { uid: 0, gid: Number(group) || 0 };
  if (/^\d+$/.test(user) && /^\d+$/.test(group)) return { uid: Number(user), gid: Number(group) };
  const files = await agent.read(image.layers.flatMap((layer) => [`${layer}/etc/passwd`, `${layer}/etc/group`]));
  const text = (index: number) => {
    for (let i = index; i < files.length; i += 2) if (files[i]) return new TextDecoder().decode(files[i]);
    return '';
  };
  const entry = (content: string, name: string) =>
    content
      .split('\n')
      .map((line) => line.split(':'))
      .find((fields) => fields[0] === name || fields[2] === name);
  const passwd = entry(text(0), user);
  if (!passwd && !/^\d+$/.test(user))
    throw new RuntimeError('InvalidArgument', `failed to get user "${user}": no users found`);
  const named = group === '' ? passwd?.[3] : (entry(text(1), group)?.[2] ?? group);
  return { uid: Number(passwd?.[2] ?? user), gid: Number(named ?? 0) };
}
