import { expect, test } from 'vitest';
import { nftablesScript, redirectedPort } from '../../../kubernetes/cri/redirect-rules.ts';
import { captureRules } from './main.ts';

const rulesFor = (flags: string) => captureRules(flags.split(' '));
const to = (ip: string, port: number, source = '10.244.1.2') => ({
  source: { ip: source, port: 40_000 },
  destination: { ip, port },
});

test.each([
  ['the application to a Service', to('10.96.0.5', 80), {}, 15001],
  ['the proxy to a pod', to('10.244.2.2', 80), { uid: 1337 }, undefined],
  ['the proxy to its own pod', to('10.244.1.2', 80), { uid: 1337, loopback: true }, 15006],
  ['the proxy to the application', to('10.244.1.2', 80, '127.0.0.6'), { uid: 1337, loopback: true }, undefined],
  ['the proxy to localhost', to('127.0.0.1', 15000), { uid: 1337, loopback: true }, undefined],
  ['the application to its own pod', to('10.244.1.2', 80), { loopback: true }, undefined],
  ['an excluded port', to('10.96.0.5', 5432), {}, undefined],
  ['an excluded range', to('10.96.1.9', 80), {}, undefined],
])('outbound: %s', (_, connection, socket, port) => {
  expect(redirectedPort(rulesFor('-i * -o 5432 -x 10.96.1.0/24,fd00::/8').output, connection, socket)).toBe(port);
});

test.each([
  ['-b * -d 81', [15006, undefined]],
  ['-b 81 -d 81', [undefined, 15006]],
  ['-i *', [undefined, undefined]],
])('inbound: %s', (flags, ports) => {
  expect([80, 81].map((port) => redirectedPort(rulesFor(flags).prerouting, to('10.244.1.2', port)))).toEqual(ports);
});

test.each(['-o 80;accept', '-o 70000', '-x 10.0.0.0', '-u root', '-m TPROXY', '-y 1', '-p'])('rejects %s', (flags) => {
  expect(() => nftablesScript(rulesFor(flags))).toThrow();
});
