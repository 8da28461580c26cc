// Parses the value of RUN --mount.

import { withHint } from './problems.ts';
import { splitAssignment } from './words.ts';

const knownKeys =
  'type from source src target destination dst readonly ro readwrite rw required size id sharing mode uid gid env'.split(
    ' ',
  );

export function parseMount(text: string) {
  const fields = new Map<string, string | undefined>();
  for (const [name, value] of text.split(',').map(splitAssignment)) {
    const key = name.toLowerCase();
    if (!knownKeys.includes(key)) {
      const problem =
        value === undefined
          ? `invalid field '${name}' must be a key=value pair`
          : `unexpected key '${key}' in '${name}=${value}'`;
      throw new Error(withHint(problem, `The keys of --mount are ${knownKeys.join(', ')}.`));
    }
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
