import { expect, test } from 'vitest';
import type { Container, Service } from '../../../kubernetes/api/generated/types.ts';
import { candidatesFor } from '../advice/candidates.ts';
import { podOf } from '../input/traffic.ts';
import { templateOf } from '../input/workloads.ts';
import { deployment, scenarioOf, service } from '../testing/scenarios.ts';
import { portlessCause } from './reachability.ts';

function shop(worker: Partial<Container>, serviceSpec = {}, ports = [{ containerPort: 80 }]) {
  const workloads = [
    deployment('web', { container: { image: 'shop:1', ports } }),
    deployment('worker', { container: { image: 'shop:2', readinessProbe: undefined, ...worker } }),
  ];
  for (const each of workloads) templateOf(each).metadata = { labels: { app: each.metadata.name!, team: 'shop' } };
  const front = service('web', { selector: { team: 'shop' }, ...serviceSpec });
  const pods = workloads.map(podOf);
  const cause = portlessCause(pods, { service: front as unknown as Service, pod: pods[1]! });
  return { cause, scenario: scenarioOf([...workloads, front]) };
}

const consumes = { args: ['consume'] };

test.each([consumes, { image: 'mailer' }])('a selected worker with %o answers no request', (worker) => {
  const { cause, scenario } = shop(worker);
  expect(cause).toMatchObject({ type: 'selectsPortlessPods', field: 'spec.selector', port: '80/TCP' });
  expect(candidatesFor(cause!, scenario)).toMatchObject([[{ patch: { spec: { selector: { app: 'web' } } } }]]);
});

test.each([
  ['a canary of the same program', shop({})],
  ['a port in the arguments', shop({ args: ['--port=80'] })],
  ['no workload that declares a port', shop(consumes, {}, [])],
  ['a headless Service', shop(consumes, { clusterIP: 'None' })],
  ['a named target port', shop(consumes, { ports: [{ port: 80, targetPort: 'http' }] })],
])('%s is sound', (_, { cause }) => expect(cause).toBeUndefined());

test("such a worker is advised no probe on the Service's port", () => {
  const object = { kind: 'Deployment', namespace: 'default', name: 'worker' };
  const cause = { type: 'noReadinessProbe', object, field: 'spec.template.spec.containers[0].readinessProbe' } as const;
  expect(candidatesFor(cause, shop(consumes).scenario)).toEqual([]);
  expect(candidatesFor(cause, shop({}).scenario)).toHaveLength(1);
});
