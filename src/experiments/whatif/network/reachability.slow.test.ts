// The row "Before any disruption", from manifests to the causes of the Service's cell.

import { expect, test } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { createSimulator } from '../experiment/create-simulator.ts';
import type { Disruption } from '../report.ts';
import { scenarioOfFile } from '../testing/files.ts';
import { allowIngress, defaultDeny, httpRoute, ingress, networkPolicy, podsOf } from '../testing/network.ts';
import { deployment, service } from '../testing/scenarios.ts';

async function outcomeOf(objects: KubeObject[], disruptions: Disruption[] = []) {
  const simulator = createSimulator();
  await simulator.load(await scenarioOfFile(objects));
  return (await simulator.experiment({ seed: 1 }, disruptions))['Service/default/web'];
}

const container = (port: number, probed: number | string = port) => ({
  ports: [{ containerPort: port }],
  readinessProbe: { httpGet: { port: probed } },
});
const web = (port: number, probed?: number | string) => deployment('web', { container: container(port, probed) });
const to8080 = service('web', { ports: [{ port: 80, targetPort: 8080 }] });
const app = [web(8080), to8080];
const fromClient = [deployment('client'), allowIngress({ from: [podsOf('client')], ports: [{ port: 8080 }] })];
const namedPort = deployment('web', { container: { ports: [{ name: 'dns', containerPort: 53 }] } });
const udpByName = { port: 53, protocol: 'UDP', targetPort: 'dns' };
const probeField = 'spec.template.spec.containers[0].readinessProbe.httpGet.port';

test.each<[string, KubeObject[], kind: string, field: string]>([
  ['closedPort', [web(80), to8080], 'Service', 'spec.ports[0].targetPort'],
  ['probePort', [web(8080, 80), to8080], 'Deployment', probeField],
  ['probePort', [web(8080, 'http'), to8080], 'Deployment', probeField],
  ['targetPort', [namedPort, service('web', { ports: [udpByName] })], 'Service', 'spec.ports[0].targetPort'],
  ['policyDeniesPort', [...app, defaultDeny('Ingress')], 'NetworkPolicy', 'spec.ingress'],
  ['policyDeniesEntry', [...app, ...fromClient, ingress('web', 80)], 'NetworkPolicy', 'spec.ingress'],
  ['policyDeniesEgress', [...app, ...fromClient, defaultDeny('Egress')], 'NetworkPolicy', 'spec.egress'],
  ['routePort', [...app, httpRoute({ name: 'web', port: 8080 })], 'HTTPRoute', 'spec.rules[0].backendRefs[0].port'],
  ['routeService', [...app, ingress('wbe', 80)], 'Ingress', 'spec.rules[0].http.paths[0].backend.service.name'],
])('%s keeps a Service down from the start (%#)', async (type, objects, kind, field) => {
  expect(await outcomeOf(objects)).toMatchObject({
    verdict: 'down',
    staysDown: true,
    causes: [{ type, object: { kind }, field }],
  });
});

test('default deny with the right rules changes nothing', async () => {
  const egress = [{ to: [podsOf('web')] }, { ports: [{ port: 53, protocol: 'UDP' }] }];
  const objects = [...app, ...fromClient, defaultDeny('Ingress', 'Egress'), networkPolicy('out', { egress })];
  const rollout: Disruption = { type: 'rollout', workload: { kind: 'Deployment', namespace: 'default', name: 'web' } };
  expect(await outcomeOf(objects, [rollout])).toMatchObject({ verdict: 'unaffected', working: { before: 1 } });
});

test('pods on the wrong port do not stand in for those on the right one', async () => {
  const template = {
    metadata: { labels: { app: 'web', track: 'old' } },
    spec: { containers: [{ name: 'app', image: 'nginx', ...container(80) }] },
  };
  const old = deployment('old', { spec: { selector: { matchLabels: { track: 'old' } }, template } });
  const workload = { kind: 'Deployment', namespace: 'default', name: 'web' };
  const outcome = await outcomeOf([...app, old], [{ type: 'deletePod', workload }]);
  expect(outcome).toMatchObject({ verdict: 'down', deadTrafficStays: true });
  expect(outcome?.causes.map(({ type }) => type)).toContain('closedPort');
  expect(await outcomeOf([...app, old])).toMatchObject({
    hasDeadTrafficAtStart: true,
    causes: [{ type: 'closedPort' }],
  });
});
