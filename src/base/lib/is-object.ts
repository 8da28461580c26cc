/** Whether a parsed JSON or YAML value is an object: not null, an array or a scalar. */
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
