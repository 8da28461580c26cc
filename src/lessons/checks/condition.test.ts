import { describe, expect, test } from 'vitest';
import { parseCondition } from './condition.ts';

describe('parseCondition', () => {
  test.each([
    ['Deployment/web', { kind: 'Deployment', name: 'web', namespace: 'default', count: { number: 1, orMore: true } }],
    ['no pod/web in shop', { kind: 'pod', name: 'web', namespace: 'shop', count: { number: 0, orMore: false } }],
    [
      'Deployment/web spec.replicas >= 3',
      { field: { path: 'spec.replicas', steps: ['spec', 'replicas'], is: { operator: '>=', value: '3' } } },
    ],
    [
      'Pod/web metadata.annotations["a.b/c"] = "x = y" | Write it down.',
      {
        field: { steps: ['metadata', 'annotations', 'a.b/c'], is: { operator: '=', value: 'x = y' } },
        otherwise: 'Write it down.',
      },
    ],
    ['Pod/web metadata.labels.seen = ""', { field: { is: { operator: '=', value: '' } } }],
    [
      'Node/node-1 status.conditions[type=Ready].status = True',
      { field: { steps: ['status', 'conditions', 'type=Ready', 'status'] } },
    ],
    [
      '3+ Pod[app=web, tier=front] status.podIP',
      { labels: { app: 'web', tier: 'front' }, count: { number: 3, orMore: true } },
    ],
    [
      'http://web',
      { type: 'url', service: 'web', namespace: 'default', port: '80', path: '', is: { operator: '=', value: '200' } },
    ],
    [
      'http://web.shop:8080/a?b=c ~ Hello there',
      { namespace: 'shop', port: '8080', path: 'a?b=c', is: { operator: '~', value: 'Hello there' } },
    ],
    [
      'happened bind Pod/web-* by kube-scheduler',
      { type: 'step', gate: 'bind', kind: 'Pod', name: 'web-*', by: 'kube-scheduler', words: '' },
    ],
    [
      'happened committed Pod by you ~ delete',
      { gate: 'committed', kind: 'Pod', name: '', by: 'you', words: 'delete' },
    ],
    ['happened sync pod', { gate: 'sync pod', kind: '', by: '' }],
    ['happened process ~ killed', { gate: 'process', kind: '', words: 'killed' }],
  ])('%s', (text, condition) => {
    expect(parseCondition(text)).toMatchObject(condition);
  });

  test.each([
    ['', /begins with KIND/],
    ['Pod/web spec.x =', /expected a value after =/],
    ['Pod[app] a', /"app" is not a label/],
    ['3 Pod/web', /only one Pod\/web/],
    ['https://example.com/', /not a Service URL/],
    ['http://web/../../../secrets', /outside its Service/],
    ['http://web/%2e%2e/x', /outside its Service/],
    ['happened nothing', /followed by one of/],
  ])('refuses "%s"', (text, problem) => {
    expect(() => parseCondition(text)).toThrow(problem);
  });
});
