import { expect, test } from 'vitest';
import { Exclusions } from './exclusions.ts';

const object = { kind: 'ConfigMap', metadata: { name: 'web' } };

test.each([
  ['metadata.annotations[example.com/syncs]', true],
  ['metadata.annotations.example.com/syncs', true],
  ['metadata.annotations', true],
  ['metadata.annotations[example.com/sync]', false],
  ['metadata.annotations.example', false],
  ['metadata.anno', false],
])('the exclusion of %s covers the annotation: %s', (field, expected) => {
  const isExcluded = new Exclusions([`*/web:${field}`], []).fieldsOf(object);
  expect(isExcluded('metadata.annotations[example.com/syncs]')).toBe(expected);
});

test.each([
  ['spec.containers.app', 'spec.containers[app].image'],
  ['spec.hosts.example.com', 'spec.hosts[example.com].port'],
])('the exclusion of %s covers %s, which is within it', (field, path) => {
  expect(new Exclusions([`*/web:${field}`], []).fieldsOf(object)(path)).toBe(true);
});
