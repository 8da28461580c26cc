import { stringify } from 'yaml';

/** Quotes what YAML 1.1 would read as another type, such as "On". */
export const yamlScalar = (value: unknown): string =>
  typeof value === 'string' && /^[\w./:-]+$/.test(value)
    ? stringify(value, { version: '1.1' }).trimEnd()
    : JSON.stringify(value);
