import { expect, test } from 'vitest';
import { ownImageMap, updateImageMap } from './image-map.ts';

const none = { imageMap: undefined, given: undefined };

test("a new version replaces the course's entries", () => {
  const first = updateImageMap(none, { shop: 'nginx', cart: 'redis' });
  const second = updateImageMap(first, { shop: 'httpd', db: 'redis' });
  expect(second.imageMap).toEqual({ shop: 'httpd', db: 'redis' });
  expect(updateImageMap(second, undefined)).toEqual(none);
});

test("the sandbox's own entries take precedence and remain, even if they equal the course's", () => {
  const own = { shop: 'busybox', cart: 'redis' };
  const first = updateImageMap({ imageMap: own, given: undefined }, { cart: 'redis', shop: 'nginx', db: 'redis' });
  expect(first.imageMap).toEqual({ ...own, db: 'redis' });
  // A lesson's sandbox is identified by a digest of this text.
  expect(JSON.stringify(ownImageMap(first.imageMap, first.given))).toBe(JSON.stringify(own));
  expect(updateImageMap(first, {}).imageMap).toEqual(own);
});
