// An edit that corrects a cause, as plain data.

import type { Json } from '../../base/env/env.ts';
import { splitKind } from '../../base/lib/qualified-kind.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import { namespaceFlag, type ObjectKey } from '../explanation.ts';

export type Change =
  /** A fragment of the manifest. Containers and ports are merged by name or number, and null removes a field. */
  | { type: 'patch'; object: ObjectKey; patch: Json }
  | { type: 'create'; object: ObjectKey; manifest: object }
  | { type: 'delete'; object: ObjectKey }
  /** The new node has the size, labels and taints of the node `like`. */
  | { type: 'addNode'; like: string };

/** Changes that belong together. */
export type Edit = Change[];

export const patchOf = (object: ObjectKey, patch: Json): Edit => [{ type: 'patch', object, patch }];

function commandOfChange(change: Change): string | undefined {
  if (change.type === 'addNode' || change.type === 'create') return undefined;
  const { kind, namespace, name } = change.object;
  const target = `${kind.toLowerCase()} ${shellQuote(name)}${namespace ? namespaceFlag(namespace) : ''}`;
  if (change.type === 'delete') return `kubectl delete ${target}`;
  // Custom resources have no strategic merge.
  const patchType = splitKind(kind).group ? ' --type=merge' : '';
  return `kubectl patch ${target}${patchType} -p ${shellQuote(JSON.stringify(change.patch))}`;
}

/** Undefined unless every change has a short command. */
export function commandOf(edit: Edit): string | undefined {
  const commands = edit.map(commandOfChange);
  return commands.length > 0 && commands.every(Boolean) ? commands.join(' && ') : undefined;
}
