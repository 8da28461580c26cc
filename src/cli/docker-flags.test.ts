import { expect, test } from 'vitest';
import { parseFlags } from './dispatch.ts';
import { readDockerClusterFlags } from './docker-flags.ts';

const read = (...args: string[]) => readDockerClusterFlags(parseFlags(['up', ...args]), 'up');

test('defaults to no access to the host', () => {
  expect(read()).toEqual({ nodes: undefined, settings: { hostAccess: 'denied', command: 'drydock up', publish: {} } });
});

test("maps each of the cluster's ports to a local one", () => {
  expect(read('--nodes=8', '--allow-host-access', '--publish=8080:80', '--publish=8443:443')).toEqual({
    nodes: 8,
    settings: { hostAccess: 'allowed', command: 'drydock up', publish: { 80: 8080, 443: 8443 } },
  });
});

test.each([
  [['--allow-host-access=monitoring'], ['monitoring']],
  [
    ['--allow-host-access=t,logging', '--allow-host-access=t'],
    ['logging', 't'],
  ],
  [['--allow-host-access=true'], 'allowed'],
  [['--allow-host-access=false'], 'denied'],
  [['--allow-host-access='], 'denied'],
])('reads %s', (args, hostAccess) => {
  expect(read(...args).settings.hostAccess).toEqual(hostAccess);
});

test('rejects host access that is ambiguous', () => {
  expect(() => read('--allow-host-access', '--allow-host-access=monitoring')).toThrow('either to all namespaces or');
  expect(() => read('--allow-host-access=*')).toThrow('must name namespaces, not "*"');
  expect(() => read('--allow-host-access', 'monitoring')).toThrow('monitoring');
});

test.each(['0', '9'])('rejects --nodes=%s', (nodes) => {
  expect(() => read(`--nodes=${nodes}`)).toThrow('--nodes must be a whole number from 1 to 8');
});

test.each(['80', '0:80', '8080:65536', '0.0.0.0:8080:80', '8080:80/udp'])('rejects --publish=%s', (entry) => {
  expect(() => read(`--publish=${entry}`)).toThrow('--publish must be LOCAL:CLUSTER');
});

test('rejects a port that is published twice', () => {
  expect(() => read('--publish=8080:80', '--publish=8081:80')).toThrow("the cluster's port 80 twice");
  expect(() => read('--publish=8080:80', '--publish=8080:443')).toThrow('the local port 8080 twice');
});
