// Assignments: `a=b`, `a+=b`, `a[1]=b` and `a=(b c)`.

import type { ArrayValue, Assignment } from 'unbash';
import { type Expander, expandAssigned, expandToString, expandWords, wordFrom } from './expand.ts';
import { checkLength, checkWordCount } from './limits.ts';
import { quotedIfNeeded } from './quoting.ts';
import { type ArrayEntries, indexIn, type State } from './state.ts';

export async function expandArray({ elements }: ArrayValue, by: Expander): Promise<ArrayEntries> {
  const entries: ArrayEntries = [];
  for (const element of elements) {
    const [, key, text = ''] = /^\[(.+?)\]=(.*)$/s.exec(element.text) ?? [];
    if (key) entries.push([await expandToString(wordFrom(key), by), await expandToString(wordFrom(text), by)]);
    else for (const each of await expandWords([element], by)) checkWordCount(entries.push([undefined, each]));
  }
  return entries;
}

export function assignArray(name: string, entries: ArrayEntries, append: boolean, state: State): void {
  const before = state.value(name);
  if (before instanceof Map) {
    const map = new Map(append ? before : []);
    for (let i = 0; i < entries.length; i++) {
      const [key, text] = entries[i]!;
      // Without subscripts, keys and values alternate.
      map.set(key ?? text, state.convert(name, key === undefined ? (entries[++i]?.[1] ?? '') : text));
    }
    state.set(name, map);
    return;
  }
  const list = !append || before === undefined ? [] : Array.isArray(before) ? before.slice() : [before];
  let next = list.length;
  for (const [key, text] of entries) {
    if (key !== undefined) next = indexIn(list, name, state.keyOf(name, key));
    list[next++] = state.convert(name, text);
  }
  state.set(name, list);
}

export function assignText(name: string, index: string | undefined, text: string, append: boolean, state: State): void {
  const key = index && state.keyOf(name, index);
  const before = append ? (state.getAt(name, key) ?? '') : '';
  checkLength(before.length + text.length, name);
  state.setAt(name, key, before && state.attributes.i.has(name) ? `${before}+(${text || 0})` : before + text);
}

/** Returns the assignment as `set -x` prints it. */
export async function assign({ name, value, append = false, index, text }: Assignment, by: Expander): Promise<string> {
  if (value.type === 'ArrayValue') {
    assignArray(name, await expandArray(value, by), append, by.state);
    return text;
  }
  const given = await expandAssigned(value, by);
  assignText(name, index && (await expandToString(index, by)), given, append, by.state);
  return by.state.options.xtrace ? text.slice(0, text.indexOf('=') + 1) + (given && quotedIfNeeded(given)) : text;
}
