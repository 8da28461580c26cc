// Formats commands to a Docker host for the log, redacting environment values and file contents.

import { configLabel } from './labels.ts';

/** `values`: environment values, which "$(NAME)" expansion may have copied into arguments. */
const redactor = (values: readonly string[]) => (key: string, value: unknown) => {
  if ((key === 'Cmd' || key === 'Entrypoint') && Array.isArray(value))
    return value.map((word) => values.reduce((text, each) => text.replaceAll(each, '...'), String(word)));
  if (key === 'Env' && Array.isArray(value)) return value.map((each) => `${String(each).split('=', 1)[0]}=...`);
  return key === configLabel ? '...' : value;
};

/** A request to the engine; undefined for one that only reads. */
export function formatRequest(method: string, path: string, body: unknown): string | undefined {
  if (method === 'GET') return undefined;
  const { Env = [] } = (body ?? {}) as { Env?: string[] };
  const values = Env.map((each) => each.slice(each.indexOf('=') + 1)).filter(Boolean);
  values.sort((a, b) => b.length - a.length);
  const content = body instanceof Uint8Array ? `(${body.length} bytes)` : JSON.stringify(body, redactor(values));
  return [method, decodeURIComponent(path), content].filter(Boolean).join(' ');
}

/** An operation of the node's agent; undefined for one that only reads or connects. */
export function formatAgentOperation([operation, ...items]: readonly (string | Uint8Array)[]): string | undefined {
  if (operation === 'exec') {
    // The items are pairs of a key and a value.
    const args = items.filter((_, i) => i % 2 === 1 && items[i - 1] === 'arg');
    return `run ${args.join(' ')}`;
  }
  if (operation !== 'batch') return undefined;
  const shown = items.map((item, i) => {
    // A file takes four items: "file", path, mode and content.
    const isFileContent = items[i - 3] === 'file';
    return isFileContent ? `(${item.length} long)` : String(item);
  });
  return `do ${shown.join(' ')}`;
}
