import { Readable } from 'node:stream';
import { decode, encode } from '@dnsquery/dns-packet';
import { expect, test, vi } from 'vitest';
import { realClock } from '../../../base/env/scaled-clock.ts';
import type { Datagram, DatagramPort } from '../../../kubernetes/cri/hosted-container.ts';
import type { DockerClient } from '../client/client.ts';
import { answerComputerNames, computerAddress } from './computer-names.ts';

const question = (name: string, type: 'A' | 'AAAA' = 'A') => ({ name, type });
const portWith = (...received: Datagram[]) => ({
  received: Readable.from(received),
  send: vi.fn<DatagramPort['send']>(),
});

test("answers the computer's names, and passes on the rest", async () => {
  const queries = [question('Host.Minikube.Internal'), question('host.k3d.internal', 'AAAA'), question('example.com')];
  const payloads = [...queries.map((each, id) => encode({ type: 'query', id, questions: [each] })), Uint8Array.of(1)];
  const datagrams = payloads.map((payload) => ({ address: '10.244.1.130', port: 4000, payload }));
  const port = portWith(...datagrams);
  const server = answerComputerNames(port, async () => '192.0.2.1');
  expect(await Array.fromAsync(server.received)).toEqual(datagrams.slice(2));
  expect(port.send.mock.calls.map(([{ payload }]) => decode(payload))).toMatchObject([
    { id: 0, rcode: 'NOERROR', answers: [{ data: '192.0.2.1' }] },
    { id: 1, rcode: 'NOERROR', answers: [] },
  ]);
});

test.each([
  ["Docker Desktop's own address", '192.168.65.254', '172.17.0.0/16', '192.168.65.254'],
  ["the default bridge's gateway if the engine's DNS is silent", undefined, '172.17.0.0/16', '172.17.0.1'],
  ["that gateway instead of a hosts file's loopback", '127.0.0.1', '172.17.0.0/16', '172.17.0.1'],
  ["the node's gateway if there is no default bridge", undefined, undefined, '10.244.1.1'],
])('the computer is %s', async (_, data, Subnet, expected) => {
  const json = async () => (Subnet ? { IPAM: { Config: [{ Subnet }] } } : Promise.reject(new Error('not found')));
  const responses = (data ? [data] : []).map((each) => ({
    address: '127.0.0.11',
    port: 53,
    payload: encode({ type: 'response', answers: [{ ...question('host.docker.internal'), type: 'A', data: each }] }),
  }));
  const lookup = { docker: { json } as unknown as DockerClient, clock: realClock, podCidr: '10.244.1.0/24' };
  expect(await computerAddress(lookup, async () => portWith(...responses))()).toBe(expected);
});
