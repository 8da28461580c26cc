import { readdirSync } from 'node:fs';

const folder = new URL('targets/', import.meta.url);

export const targetNames = readdirSync(folder)
  .filter((file) => file.endsWith('.ts'))
  .map((file) => file.slice(0, -'.ts'.length));

export const targetUrl = (name: string): string => new URL(`${name}.ts`, folder).href;
