import { expect, test } from 'vitest';
import { addonLabel, managerName } from '../../../kubernetes/api/addon-state.ts';
import type { ConfigMap, Service } from '../../../kubernetes/api/generated/types.ts';
import { localhostLabel } from '../../../kubernetes/api/localhost-service.ts';
import type { RestClient } from '../../../kubernetes/client/index.ts';
import { portsToPublish } from './ports-to-publish.ts';
import { RegistryHosting } from './registry-hosting.ts';

const labels = { [addonLabel]: 'registry', [localhostLabel]: 'true' };
const registry = {
  metadata: { namespace: 'kube-system', name: 'registry', labels },
  spec: { clusterIP: '10.96.0.50', ports: [{ port: 5000 }] },
} as unknown as Service;

test('the host returns after a node that lags has overwritten it, and after a deletion', async () => {
  let live: Partial<ConfigMap> | undefined;
  const write = async (_: unknown, { data }: ConfigMap) => {
    live = { metadata: { managedFields: [{ manager: managerName }] }, data } as ConfigMap;
  };
  const client = { get: async () => live, create: write, update: write } as unknown as RestClient;
  const text = () => live?.data?.['localRegistryHosting.v1'];
  const publisher = new RegistryHosting(client);
  const ports = portsToPublish([], [registry], '172.18.0.2');
  const results = ports.map(({ request }) => ({ ...request, localPort: 5001 }));

  await publisher.update(ports, results);
  await new RegistryHosting(client).update([], []);
  expect(text()).toMatch(/^help: /);
  await publisher.update(ports, results);
  expect(text()).toMatch(/^host: "localhost:5001"/);
  live = undefined;
  await publisher.update(ports, results);
  expect(text()).toMatch(/^host: "localhost:5001"/);
});
