import { expect, test } from 'vitest';
import { Collection, type EventSink } from './collection.ts';
import { Entry, type StoreEvent } from './entry.ts';

const prefix = '/registry/pods/';
const pod = (name: string, revision: number, nodeName?: string) =>
  new Entry(
    `${prefix}${name}`,
    revision,
    JSON.stringify({ kind: 'Pod', apiVersion: 'v1', metadata: { name }, spec: { nodeName } }),
  );

function ear() {
  const heard: string[] = [];
  const event = ({ type, revision }: StoreEvent) => heard.push(`${type} ${revision}`) < 5;
  return { heard, sink: { event, cut: () => heard.push('cut') } satisfies EventSink };
}

test("a node's watcher gets one event for each pod that is bound to it, changed or deleted", () => {
  const collection = new Collection(1);
  const [a, b, unbound] = [ear(), ear(), ear()];
  const leave = collection.follow(a.sink, { node: 'a' });
  collection.follow(b.sink, { node: 'b' });
  collection.follow(unbound.sink, { node: '' });
  collection.put(pod('x', 2));
  collection.put(pod('x', 3, 'a'));
  collection.put(pod('x', 4, 'a'));
  collection.put(pod('y', 5, 'b'));
  collection.remove(`${prefix}x`, (last) => last.at(6));
  expect(a.heard).toEqual(['MODIFIED 3', 'MODIFIED 4', 'DELETED 6']);
  expect(b.heard).toEqual(['ADDED 5']);
  expect(unbound.heard).toEqual(['ADDED 2', 'MODIFIED 3']);
  leave();
  collection.put(pod('z', 7, 'a'));
  expect(a.heard).toHaveLength(3);
});

test('a full sink is terminated, and cutAll terminates the rest', () => {
  const collection = new Collection(1);
  const [full, other] = [ear(), ear()];
  collection.follow(full.sink, { node: 'a' });
  collection.follow(other.sink, { node: 'b' });
  for (let revision = 2; revision < 9; revision++) collection.put(pod('x', revision, 'a'));
  expect(full.heard.slice(4)).toEqual(['MODIFIED 6', 'cut']);
  collection.cutAll();
  collection.put(pod('y', 9, 'b'));
  expect(other.heard).toEqual(['cut']);
});

test("a watcher of one name gets only that object's events", () => {
  const collection = new Collection(1);
  const { heard, sink } = ear();
  collection.follow(sink, { name: 'x' });
  collection.put(pod('x', 2));
  collection.put(pod('xx', 3));
  collection.remove(`${prefix}x`, (last) => last.at(4));
  collection.cutAll();
  expect(heard).toEqual(['ADDED 2', 'DELETED 4', 'cut']);
});

test('history is limited by size, and is complete after its oldest revision', () => {
  const collection = new Collection(1);
  const large = 'x'.repeat(100_000);
  for (let revision = 2; revision <= 500; revision++) collection.put(new Entry(`${prefix}x`, revision, large));
  const kept = collection.eventsAfter(collection.oldest) ?? [];
  expect(kept.length).toBeGreaterThan(15);
  expect(kept.length).toBeLessThan(45);
  expect(kept.map(({ revision }) => revision)).toEqual(kept.map((_, i) => collection.oldest + 1 + i));
  expect(kept.at(-1)?.revision).toBe(500);
  expect(collection.eventsAfter(collection.oldest - 1)).toBeUndefined();
});
