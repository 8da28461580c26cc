import { expect, test } from 'vitest';
import { resources } from '../../kubernetes/api/resources.ts';
import { qualifiedKind, splitKind } from './qualified-kind.ts';

test('only the kinds of custom resources are qualified', () => {
  for (const { group, kind } of resources) expect(qualifiedKind({ apiVersion: `${group}/v1`, kind })).toBe(kind);
  for (const group of ['serving.knative.dev', 'gateway.networking.k8s.io'])
    expect(splitKind(qualifiedKind({ apiVersion: `${group}/v1`, kind: 'Service' }))).toEqual({
      kind: 'Service',
      group,
    });
});
