// How a node finds the registry on its localhost, with servers in memory in place of the guest's.

import { expect, test } from 'vitest';
import { streamOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { localhostLabel } from '../../../kubernetes/api/localhost-service.ts';
import { RegistryClient } from '../../image-store/registry-client.ts';
import type { Agent } from '../../machine/agent.ts';
import { AgentError, errno } from '../../machine/agent-stream.ts';
import { LocalRegistries } from './local-registry.ts';

const service = {
  metadata: { labels: { [localhostLabel]: 'true' } },
  spec: { clusterIP: '10.96.0.9', ports: [{ port: 5000 }] },
};
const registry = '200 OK\r\ndocker-distribution-api-version: registry/2.0';

/** `servers` has the response head for each IP address that accepts connections. */
function setUp(servers: Record<string, string>, services: object[] = []) {
  const state = { dialed: [] as string[], isApiUp: true };
  const open = ([, , ip = '']: string[]) => {
    state.dialed.push(ip);
    return {
      started: servers[ip] ? Promise.resolve() : Promise.reject(new AgentError(errno.ECONNREFUSED, 'refused')),
      stdout: streamOf(toBytes(`HTTP/1.1 ${servers[ip]}\r\ncontent-length: 0\r\n\r\n`)),
      async write() {},
      end() {},
    };
  };
  const clock = {
    now: () => 0,
    after(_: number, callback: () => void) {
      const timer = setTimeout(callback);
      return () => clearTimeout(timer);
    },
  };
  const fetchApi = async () => (state.isApiUp ? Response.json({ items: services }) : Promise.reject(new Error('down')));
  return {
    state,
    registries: new LocalRegistries({ open } as unknown as Agent, clock, { ip: '172.18.0.2', fetchApi }),
  };
}

test.each([
  ['a published port', { '127.0.0.1': registry, '10.96.0.9': registry }, '127.0.0.1'],
  ['a hostPort or NodePort', { '172.18.0.2': registry }, '172.18.0.2'],
  ['the Service, if another program has the port', { '127.0.0.1': '200 OK', '10.96.0.9': registry }, '10.96.0.9'],
])('it uses %s', async (_, servers, ip) => {
  const { state, registries } = setUp(servers, [service]);
  const fetch = await registries.find(5000);
  expect((await fetch?.('http://localhost:5000/v2/'))?.status).toBe(200);
  expect(state.dialed.at(-1)).toBe(ip);
});

const other = (namespace: string, clusterIP: string, label = 'true') => ({
  metadata: { namespace, labels: { [localhostLabel]: label } },
  spec: { ...service.spec, clusterIP },
});

test.each([
  ['one in kube-system', [other('default', '10.96.0.8'), other('kube-system', '10.96.0.9')]],
  ['one that has a cluster IP', [other('default', 'None'), service]],
  ['one whose label is "true"', [other('default', '10.96.0.8', 'false'), service]],
])('of several Services, it uses %s', async (_, services) => {
  const { state, registries } = setUp({ '10.96.0.8': registry, '10.96.0.9': registry }, services);
  await (await registries.find(5000))?.('http://localhost:5000/v2/');
  expect(state.dialed.at(-1)).toBe('10.96.0.9');
});

test('it finds a registry on port 80, which URLs omit', async () => {
  expect(await setUp({ '127.0.0.1': registry }).registries.find(80)).toBeDefined();
});

test('a Service counts while its pod and the API server are down, and only for its port', async () => {
  const { state, registries } = setUp({}, [service]);
  expect(await registries.find(5001)).toBeUndefined();
  state.isApiUp = false;
  const fetch = await registries.find(5000);
  await expect(fetch?.('http://localhost:5000/v2/')).rejects.toThrow('127.0.0.1:5000: connect: connection refused');
});

test('credentials do not go to a token server elsewhere', async () => {
  const challenge = `${registry.replace('200 OK', '401 Unauthorized')}\r\nwww-authenticate: Bearer realm="https://auth.invalid/token"`;
  const fetch = await setUp({ '127.0.0.1': challenge }).registries.find(5000);
  const client = fetch && new RegistryClient(fetch, 'localhost:5000/shop', [{ username: 'alice', password: 's3cret' }]);
  await expect(client?.resolve('1')).rejects.toThrow('may not refer to auth.invalid');
});
