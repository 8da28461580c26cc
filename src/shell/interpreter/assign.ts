// Assignments: `a=b`, `a+=b`, `a[1]=b` and `a=(b c)`.

import type { ArrayValue, Assignment } from 'unbash';
import { type Expander, expandAssigned, expandToString, expandWords, wordFrom } from './expand.ts';
import { checkLength, checkWordCount } from './limits.ts';
import { quotedIfNeeded } from './quoting.ts';
import type { State } from './state.ts';
import { type ArrayEntries, copyAsArray, indexIn } from './values.ts';

export async function expandArray({ elements }: ArrayValue, by: Expander): Promise<ArrayEntries> {
  const entries: ArrayEntries = [];
  for (const element of elements) {
    const { key, text = '' } = /^\[(?<key>.+?)\]=(?<text>.*)$/s.exec(element.text)?.groups ?? {};
    if (key) {
      entries.push([await expandToString(wordFrom(key), by), await expandToString(wordFrom(text), by)]);
      continue;
    }
    for (const field of await expandWords([element], by)) {
      entries.push([undefined, field]);
      checkWordCount(entries.length);
    }
  }
  return entries;
}

export function assignArray(name: string, entries: ArrayEntries, append: boolean, state: State): void {
  const before = state.value(name);
  if (before instanceof Map) {
    const map = new Map(append ? before : []);
    for (let i = 0; i < entries.length; i++) {
      const [key, text] = entries[i]!;
      if (key === undefined) {
        // Without subscripts, keys and values alternate.
        i++;
        const value = entries[i]?.[1] ?? '';
        map.set(text, state.convert(name, value));
      } else {
        map.set(key, state.convert(name, text));
      }
    }
    state.set(name, map);
    return;
  }
  const list = append ? copyAsArray(before) : [];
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
  const addsIntegers = before !== '' && state.attributes.i.has(name);
  state.setAt(name, key, addsIntegers ? `${before}+(${text || 0})` : before + text);
}

/** Returns the assignment as `set -x` prints it. */
export async function assign({ name, value, append = false, index, text }: Assignment, by: Expander): Promise<string> {
  if (value.type === 'ArrayValue') {
    assignArray(name, await expandArray(value, by), append, by.state);
    return text;
  }
  const expanded = await expandAssigned(value, by);
  assignText(name, index && (await expandToString(index, by)), expanded, append, by.state);
  if (!by.state.options.xtrace) return text;
  const target = text.slice(0, text.indexOf('=') + 1);
  return expanded === '' ? target : target + quotedIfNeeded(expanded);
}
