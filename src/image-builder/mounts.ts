// Parses the value of RUN --mount.

import { refusedByDocker, type Warn } from './problems.ts';
import { splitAssignment } from './words.ts';

const knownKeys =
  /^(type|from|source|src|target|destination|dst|readonly|ro|readwrite|rw|required|size|id|sharing|mode|uid|gid|env)$/;

export function parseMount(text: string, warn: Warn) {
  const fields = new Map<string, string | undefined>();
  for (const [name, value] of text.split(',').map(splitAssignment)) {
    const key = name.toLowerCase();
    if (!knownKeys.test(key)) warn(refusedByDocker(`unexpected key '${name}' in --mount`));
    fields.set(key, value);
  }

  const type = fields.get('type')?.toLowerCase() ?? 'bind';
  if (!['bind', 'cache', 'tmpfs'].includes(type)) throw new Error(`RUN --mount=type=${type} is not supported here`);
  const target = fields.get('target') ?? fields.get('destination') ?? fields.get('dst');
  if (!target) throw new Error('invalid mount target ""');
  return {
    type,
    target,
    from: fields.get('from') ?? '',
    source: fields.get('source') ?? fields.get('src') ?? '.',
    readonly: type === 'bind' && !fields.has('rw') && !fields.has('readwrite'),
  };
}
