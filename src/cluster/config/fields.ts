// Readers for the fields of a cluster configuration. Each appends its errors to `errors`, with the field's path.

export type Fields = Record<string, unknown>;

/** `known` lists the allowed keys. Undefined allows any key. */
export function object(value: unknown, path: string, known: readonly string[] | undefined, errors: string[]): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    errors.push(`${path || 'configuration'}: Invalid value: ${show(value)}: must be an object`);
    return {};
  }
  const prefix = path ? `${path}.` : '';
  for (const key of Object.keys(value)) {
    if (known && !known.includes(key)) errors.push(`unknown field "${prefix}${key}"`);
  }
  return value as Fields;
}

export function oneOf<T extends string>(
  value: unknown,
  path: string,
  allowed: readonly [T, ...T[]],
  errors: string[],
): T {
  const found = allowed.find((candidate) => candidate === value);
  if (found !== undefined) return found;
  const supported = allowed.map((candidate) => `"${candidate}"`).join(', ');
  errors.push(
    value === undefined
      ? `${path}: Required value`
      : `${path}: Unsupported value: ${show(value)}: supported values: ${supported}`,
  );
  return allowed[0];
}

export function whole(value: unknown, path: string, least: number, max: number, errors: string[]): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= least && value <= max) return value;
  errors.push(`${path}: Invalid value: ${show(value)}: must be a whole number between ${least} and ${max}`);
  return least;
}

export function show(value: unknown): string {
  return value === undefined ? '""' : JSON.stringify(value);
}
