// Masks a diagnosis or a hint. It runs at the edge, after the renderer, so checks may quote logs and settings as they are.

import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { commandOf, type Edit } from '../causes/edit.ts';
import { type ClusterReader, find } from '../cluster-reader.ts';
import { unresolvedHost } from '../diagnose/containers/error-lines.ts';
import type { ObjectKey } from '../explanation.ts';
import { readableHosts, withoutAddresses } from './addresses.ts';
import type { Setting } from './credentials.ts';
import { credentialsIn, Masks } from './masks.ts';
import { podSettings } from './settings.ts';
import { objectsIn } from './structure.ts';

const mask = /\[redacted/;
const fromMask = /\[redacted.*|…$/s;
/** Fields with a constant of ours, or with the name of an object. */
const identifiers = ['type', 'state', 'basis', 'relevance', 'layer', 'kind', 'pod', 'container'];

/** A cause's other details are not names, whatever they are called: they may come from a Secret. */
export function namesInDiagnosis(why: unknown): string[] {
  return [...objectsIn(why)]
    .flatMap((fields) => [...identifiers.map((key) => fields[key]), fields.kind && !fields.namespace && fields.name])
    .filter((name) => typeof name === 'string');
}

/** The namespaced objects that a diagnosis mentions. The name of a missing one may be a password taken for a host. */
export async function existingNames(reader: ClusterReader, why: unknown): Promise<string[]> {
  const isKey = ({ kind, namespace, name }: Record<string, unknown>) =>
    [kind, namespace, name].every((each) => each && typeof each === 'string');
  const keys = [...objectsIn(why)].filter(isKey) as unknown as ObjectKey[];
  const found = await Promise.all(keys.map((key) => find(reader, key)));
  return found.flatMap((object) => (object ? [object.metadata.name, object.metadata.namespace ?? ''] : []));
}

/** A masked copy, without the edits and commands that would have a mask, because those would not work. */
export function maskDiagnosis<Why>(why: Why, masks: Masks): Why {
  const masked = masks.apply(why);
  const hasMask = (edit: unknown) => mask.test(masks.apply(JSON.stringify(masks.apply(edit))));
  const edits = [...objectsIn(why)].flatMap(({ edit }) => (Array.isArray(edit) ? [edit as Edit] : []));
  const commandsOfEdits = edits.filter(hasMask).map(commandOf);

  for (const fields of objectsIn(masked)) {
    const { edit, text, command, filter } = fields;
    if (edit && hasMask(edit)) fields.edit = undefined;
    // Advice and evidence have a text. The command that the user typed has none, and stays with its masks.
    const isSuggested = text !== undefined && typeof command === 'string';
    if (isSuggested && (mask.test(command) || commandsOfEdits.includes(command))) fields.command = undefined;
    // A log filter is the start of a line, and must remain so.
    if (typeof filter === 'string') fields.filter = masks.apply(`${filter}…`).replace(fromMask, '');
  }
  return masked;
}

/** Masks the credentials among `settings`, and those that the structure or syntax of the diagnosis shows. */
export function withoutCredentials<Why>(
  why: Why,
  settings: readonly Setting[] = [],
  objectNames: readonly string[] = [],
): Why {
  const unresolved = [...objectsIn(why)].flatMap(
    ({ text }) => (typeof text === 'string' && unresolvedHost(text)) || [],
  );
  const all = [...settings, ...credentialsIn(why)];
  const hosts = readableHosts(all, unresolved);
  const masks = new Masks([...namesInDiagnosis(why), ...objectNames, ...hosts], { isShared: false });
  masks.addSettings(all.flatMap((each) => withoutAddresses(each, hosts)));
  return maskDiagnosis(why, masks);
}

/** Also masks the credentials and Secrets of the pods in `namespace`, and in each namespace that the diagnosis mentions. */
export async function redact<Why>(reader: ClusterReader, why: Why, namespace?: string): Promise<Why> {
  const namespaces = new Set([namespace, ...[...objectsIn(why)].map((each) => each.namespace)]);
  const settings: Setting[] = [];
  const names = [namespace ?? '', ...(await existingNames(reader, why))];
  for (const each of namespaces) {
    if (!each || typeof each !== 'string') continue;
    for (const { metadata } of await reader.list('Service', each)) names.push(each, metadata.name);
    for (const pod of await reader.list<Pod>('Pod', each)) settings.push(...(await podSettings(reader, pod)));
  }
  return withoutCredentials(why, settings, names);
}
