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

function createListener() {
  const received: string[] = [];
  const event = ({ type, revision }: StoreEvent) => received.push(`${type} ${revision}`) < 5;
  return { heard: received, sink: { event, cut: () => received.push('cut') } satisfies EventSink };
}

test("a node's watcher gets one event for each pod that is bound to it, changed or deleted", () => {
  const collection = new Collection(1);
  const [a, b, unbound] = [createListener(), createListener(), createListener()];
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
  const [full, other] = [createListener(), createListener()];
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
  const { heard, sink } = createListener();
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
  const retained = collection.eventsAfter(collection.oldest) ?? [];
  expect(retained.length).toBeGreaterThan(15);
  expect(retained.length).toBeLessThan(45);
  expect(retained.map(({ revision }) => revision)).toEqual(retained.map((_, i) => collection.oldest + 1 + i));
  expect(retained.at(-1)?.revision).toBe(500);
  expect(collection.eventsAfter(collection.oldest - 1)).toBeUndefined();
});
