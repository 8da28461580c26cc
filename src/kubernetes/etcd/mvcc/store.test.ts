import { describe, expect, test } from 'vitest';
import { pick, type Random, randomInt, seededRandom } from '../../../base/env/random.ts';
import { FoldedVersion } from './folded.ts';
import { Store } from './store.ts';

interface ModelEntry {
  key: string;
  value: string;
  createRevision: number;
  modRevision: number;
  version: number;
}

/** A reference model that stores a full copy of every revision. */
class Model {
  states: Map<string, ModelEntry>[] = [new Map(), new Map()];
  compacted = -1;

  write(changes: { key: string; value?: string }[]): void {
    const revision = this.states.length;
    const state = new Map(this.states.at(-1));
    let changed = false;
    for (const { key, value } of changes) {
      const before = state.get(key);
      if (value === undefined) {
        if (state.delete(key)) changed = true;
        continue;
      }
      changed = true;
      const createRevision = before?.createRevision ?? revision;
      state.set(key, { key, value, createRevision, modRevision: revision, version: (before?.version ?? 0) + 1 });
    }
    if (changed) this.states.push(state);
  }

  read(key: string, end: string | undefined, revision: number): ModelEntry[] {
    return [...(this.states[revision] as Map<string, ModelEntry>).values()]
      .filter((kv) => (end === undefined ? kv.key === key : kv.key >= key && (end === '\0' || kv.key < end)))
      .sort((a, b) => (a.key < b.key ? -1 : 1));
  }
}

const keys = ['a', 'ab', 'abc', 'b', 'ba', 'c', '\xff'];

const objectText = (n: number) => JSON.stringify({ kind: 'Something \xff long', state: `number ${n} of some` });

function change(random: Random): { key: string; value?: string } {
  const key = pick(random, keys);
  const value = pick(random, [String, objectText])(randomInt(random, 100));
  return random.next() < 0.3 ? { key } : { key, value };
}

describe.each([1, 2, 3, 4])('MVCC store, seed %i', (seed) => {
  test('matches the model under random writes, reads and compactions', () => {
    const random = seededRandom(seed);
    const store = new Store();
    const model = new Model();
    for (let step = 0; step < 200; step++) {
      // A transaction requires distinct keys.
      const changes = new Map(
        Array.from({ length: 1 + randomInt(random, 3) }, () => change(random)).map((c) => [c.key, c]),
      );
      store.write(() => {
        for (const { key, value } of changes.values())
          if (value === undefined) store.deleteRange(key, undefined);
          else store.put(key, value, '0');
      });
      model.write([...changes.values()]);
      const newest = model.states.length - 1;
      expect(store.currentRevision).toBe(newest);
      if (random.next() < 0.05 && newest > model.compacted) {
        const at = Math.min(newest, Math.max(model.compacted + 1, newest - randomInt(random, 20)));
        store.compact(at);
        model.compacted = at;
        expect(() => store.compact(at)).toThrow('required revision has been compacted');
        expect(() => store.compact(newest + 1)).toThrow('required revision is a future revision');
      }
      if (seed > 1) store.fold(randomInt(random, 10), 5);
      const revision = Math.max(1, newest - randomInt(random, 30));
      const [key, end] = pick(random, [
        ['a', undefined],
        ['a', 'b'],
        ['', '\0'],
        ['b', '\0'],
        ['c', 'a'],
      ] as const);
      const read = () => store.read(key, end, { revision });
      if (revision < model.compacted) expect(read).toThrow('required revision has been compacted');
      else {
        const expected = model.read(key, end, revision);
        expect(read()).toMatchObject({ kvs: expected, count: expected.length, revision: newest });
        expect(store.read(key, end, { revision, countOnly: true })).toMatchObject({ kvs: [], count: expected.length });
        expect(store.read(key, end, { revision, limit: 2 }).kvs).toMatchObject(expected.slice(0, 2));
      }
      expect(() => store.read('a', undefined, { revision: newest + 1 })).toThrow('future revision');
      const [some] = model.read(pick(random, keys), undefined, newest);
      if (some && some.modRevision - 1 >= model.compacted && some.version > 1)
        expect(store.before(some.key, some.modRevision)).toMatchObject(
          model.read(some.key, undefined, some.modRevision - 1)[0] as ModelEntry,
        );
    }
    // Deleting and compacting everything frees all space.
    store.write(() => store.deleteRange('', '\0'));
    store.compact(store.currentRevision);
    expect(store.keyCount).toBe(0);
    expect(store.sizeInUse).toBe(0);
    expect(store.size).toBeGreaterThan(0);
    store.defragment();
    expect(store.size).toBe(0);
  });
});

test('folding preserves superseded versions, including restored ones', () => {
  const written = new Store();
  const values = Array.from({ length: 9 }, (_, n) => objectText(n));
  for (const [n, value] of values.entries()) written.write(() => written.put(n === 0 ? 'a' : 'b', value, '0'));
  const restored = new Store();
  restored.restore(10, -1, structuredClone(written.events));
  for (const store of [written, restored]) {
    store.fold(2, 100);
    expect(store.events.map((each) => Number(each instanceof FoldedVersion)).join('')).toBe('011111100');
    expect(store.events.map(({ value }) => value)).toEqual(values);
    expect(store.read('b', undefined, { revision: 4 }).kvs[0]).toBe(store.events[2]);
  }
});

test('a transaction that changes nothing makes no revision', () => {
  const store = new Store();
  store.write(() => store.deleteRange('a', 'b'));
  expect(store.currentRevision).toBe(1);
  expect(store.events).toEqual([]);
});

test('changes of one transaction share a revision, in order', () => {
  const store = new Store();
  store.write(() => {
    store.put('b', '1', '0');
    store.put('a', '2', '0');
    store.deleteRange('b', undefined);
  });
  expect(store.events.map(({ key, modRevision, sub, version }) => [key, modRevision, sub, version])).toEqual([
    ['b', 2, 0, 1],
    ['a', 2, 1, 1],
    ['b', 2, 2, 0],
  ]);
  expect(store.read('', '\0').kvs.map(({ key }) => key)).toEqual(['a']);
});
