// Validation errors in Knative's format, which differs from that of Kubernetes. Upstream: knative.dev/pkg/apis.

export interface FieldError {
  message: string;
  paths: string[];
  details?: string;
}

/** A string is a warning, which does not reject the object. */
export type Findings = Generator<FieldError | string>;

export const fieldError = (message: string, path: string, details?: string): FieldError => ({
  message,
  paths: [path],
  details,
});
export const missing = (path: string) => fieldError('missing field(s)', path);
export const disallowed = (path: string) => fieldError('must not set the field(s)', path);
export const invalidValue = (value: unknown, path: string, details?: string) =>
  fieldError(`invalid value: ${value}`, path, details);
export const invalidKey = (key: string, path: string, details?: string) =>
  fieldError(`invalid key name "${key}"`, path, details);

export function* inBounds(value: number | undefined, low: number, high: number, path: string): Findings {
  if (value !== undefined && (value < low || value > high))
    yield fieldError(`expected ${low} <= ${value} <= ${high}`, path);
}

export function* exactlyOne<T>(object: T, fields: readonly (keyof T & string)[], path: string): Findings {
  const set = fields.filter((field) => object[field]);
  if (set.length === 1) return;
  yield {
    message: `expected exactly one, got ${set.length ? 'both' : 'neither'}`,
    paths: (set.length ? set : fields).map((field) => `${path}.${field}`),
  };
}

/** The items of a list, each with its path. */
export const indexed = <T>(list: T[] | undefined, path: string) =>
  (list ?? []).map((item, index) => [item, `${path}[${index}]`] as const);

/** Sorts errors, and merges those that differ only in their paths. */
export function formatErrors(errors: FieldError[]): string {
  const merged = new Map<string, FieldError>();
  for (const error of errors) {
    const key = `${error.message}\n${error.details ?? ''}`;
    merged.set(key, { ...error, paths: [...(merged.get(key)?.paths ?? []), ...error.paths] });
  }
  return [...merged.values()]
    .map(
      ({ message, paths, details }) =>
        `${message}: ${[...new Set(paths)].sort().join(', ')}${details ? `\n${details}` : ''}`,
    )
    .sort()
    .join('\n');
}
