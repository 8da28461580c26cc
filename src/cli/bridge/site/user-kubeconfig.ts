// Adds a context to the user's kubeconfig, and removes it.
//
// Invariants: the rest of the file is preserved, including comments; the current context is set only if no file that
// kubectl reads has one; the write is atomic and holds kubectl's lock (clientcmd); an invalid file is not modified.

import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
// biome-ignore lint/style/noRestrictedImports: the user's own kubeconfig is rewritten only if it is standard YAML
import { type Document, isMap, isSeq, parseDocument, type YAMLMap, type YAMLSeq } from 'yaml';
import { attempt } from '../../../base/lib/errors.ts';

export interface Context {
  /** Of the cluster, the user and the context. */
  name: string;
  server: string;
  caBundle: string;
  token: string;
}

/** The files that kubectl merges. The first to set a value wins. */
function filesOf(env: NodeJS.ProcessEnv, except = ''): string[] {
  const named = (env['KUBECONFIG'] ?? '').split(delimiter).filter((name) => name !== '' && name !== except);
  return named.length > 0 ? named : [join(homedir(), '.kube', 'config')];
}

/** The file that kubectl writes new contexts to: the first that exists, else the last. `except` is not the user's own. */
export function userKubeconfig(env: NodeJS.ProcessEnv = process.env, except?: string): string {
  const files = filesOf(env, except);
  return files.find((file) => existsSync(file)) ?? (files.at(-1) as string);
}

function hasCurrentContext(file: string): boolean {
  return attempt(() => Boolean(parseDocument(readFileSync(file, 'utf8')).get('current-context'))) ?? false;
}

/** The `cluster`, `user` or `context` mapping of the entry with this name, created if it is missing. */
function entryOf(document: Document, kind: string, name: string): YAMLMap {
  const list = `${kind}s`;
  if (!isSeq(document.get(list))) document.set(list, document.createNode([]));
  const { items } = document.get(list) as YAMLSeq;
  let index = items.findIndex((each) => isMap(each) && each.get('name') === name);
  if (index < 0) {
    index = items.length;
    items.push(document.createNode({ name }));
  }
  const path = [list, index, kind];
  if (!isMap(document.getIn(path))) document.setIn(path, document.createNode({}));
  return document.getIn(path) as YAMLMap;
}

function parseKubeconfig(text: string): Document {
  const document = parseDocument(text.trim() === '' ? 'apiVersion: v1\nkind: Config\n' : text);
  if (document.errors[0]) throw document.errors[0];
  if (!isMap(document.contents) || (document.has('kind') && document.get('kind') !== 'Config'))
    throw new Error('it is not a kubeconfig');
  return document;
}

/** Removes the cluster, user and context with this name from a kubeconfig's text. Throws for invalid text. */
function withoutContext(text: string, name: string): string {
  const document = parseKubeconfig(text);
  let isChanged = document.get('current-context') === name && document.delete('current-context');
  for (const list of ['clusters', 'users', 'contexts'].map((key) => document.get(key))) {
    const index = isSeq(list) ? list.items.findIndex((each) => isMap(each) && each.get('name') === name) : -1;
    if (isSeq(list) && index >= 0) isChanged = list.delete(index);
  }
  return isChanged ? document.toString({ lineWidth: 0 }) : text;
}

/**
 * Adds the context to a kubeconfig's text. With `setCurrent`, it becomes current if none is. Throws for invalid text.
 */
export function withContext(text: string, { name, server, caBundle, token }: Context, setCurrent = true): string {
  const document = parseKubeconfig(text);
  const cluster = entryOf(document, 'cluster', name);
  cluster.set('server', server);
  cluster.set('certificate-authority-data', Buffer.from(caBundle).toString('base64'));
  const user = entryOf(document, 'user', name);
  user.set('token', token);
  // kubectl either rejects these fields in combination with those above, or uses them instead.
  for (const field of ['certificate-authority', 'insecure-skip-tls-verify']) cluster.delete(field);
  for (const field of ['tokenFile', 'username', 'password']) user.delete(field);
  const context = entryOf(document, 'context', name);
  context.set('cluster', name);
  // someone who switched the context to a restricted user must not become the administrator again
  if (!context.get('user')) context.set('user', name);
  if (setCurrent && !document.get('current-context')) document.set('current-context', name);
  return document.toString({ lineWidth: 0 });
}

/** Adds the context to the file. On failure, throws and changes nothing. */
export function addContext(file: string, context: Context, env: NodeJS.ProcessEnv = process.env): void {
  const files = filesOf(env);
  const setCurrent = !files.includes(file) || !files.some(hasCurrentContext);
  mkdirSync(dirname(file), { recursive: true });
  rewrite(file, (text) => withContext(text, context, setCurrent));
}

/** Removes the context from the file, if it is there. On failure, throws and changes nothing. */
export function removeContext(file: string, name: string): void {
  if (hasContext(file, name)) rewrite(file, (text) => withoutContext(text, name));
}

/** False also if the file is missing or invalid. */
export function hasContext(file: string, name: string): boolean {
  const text = attempt(() => readFileSync(file, 'utf8')) ?? '';
  return (attempt(() => withoutContext(text, name)) ?? text) !== text;
}

function rewrite(file: string, change: (text: string) => string): void {
  const target = existsSync(file) ? realpathSync(file) : file;
  const lock = `${file}.lock`;
  closeSync(openSync(lock, 'wx'));
  try {
    const before = existsSync(target) ? readFileSync(target, 'utf8') : '';
    const after = change(before);
    if (after === before) return;
    const fresh = `${target}.drydock`;
    writeFileSync(fresh, after, { mode: 0o600 });
    if (before !== '') chmodSync(fresh, statSync(target).mode & 0o777);
    renameSync(fresh, target);
  } finally {
    rmSync(lock, { force: true });
  }
}
