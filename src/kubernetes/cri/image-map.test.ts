import { expect, test } from 'vitest';
import { mappedImage } from './image-map.ts';

const map = {
  'acme/shop:2': 'httpd',
  'acme/shop': 'nginx',
  'registry.lan:5000/db': 'redis',
  'mongo:latest': 'acme/shop',
};

test.each([
  ['docker.io/acme/shop:1', 'nginx'],
  ['acme/shop:2', 'httpd'],
  ['registry.lan:5000/db:7', 'redis'],
  ['mongo', 'acme/shop'],
  ['mongo:7', undefined],
  ['constructor', undefined],
  ['Not valid', undefined],
])('%s maps to %s', (image, expected) => expect(mappedImage(map, image)).toBe(expected));
