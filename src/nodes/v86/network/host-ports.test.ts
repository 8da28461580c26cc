import { expect, test } from 'vitest';
import { streamOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { Agent } from '../../machine/agent.ts';
import { HostPorts, hostPortRules } from './host-ports.ts';

const port = { protocol: 'TCP', hostPort: 8080, containerPort: 80 } as const;

test.each(['::1', 'localhost', '10.0.0.0/8'])('the hostIP %s does not break the other rules', (hostIp) => {
  const rules = hostPortRules([
    { ...port, ip: '10.244.1.2', hostIp },
    { ...port, ip: '10.244.1.3', hostIp: '172.18.0.2' },
  ]);
  expect(rules).not.toMatch(/10\.244\.1\.2|::/);
  expect(rules).toContain('    ip daddr 172.18.0.2 tcp dport 8080 dnat to 10.244.1.3:80');
});

test('after a failure, later ports open and the failed ones are discarded', async () => {
  const scripts: string[] = [];
  const replies = ['1Error: out of memory', '0'];
  const fake = {
    batch: async () => {},
    open: () => ({
      started: Promise.resolve(),
      write: async (bytes: Uint8Array) => void scripts.push(new TextDecoder().decode(bytes)),
      end() {},
      stdout: streamOf(toBytes(replies.shift() ?? '')),
    }),
  };
  const ports = new HostPorts(fake as unknown as Agent, 'cni0');
  await expect(ports.add('a', '10.244.1.2', [port])).rejects.toThrow('out of memory');
  await ports.add('b', '10.244.1.3', [port]);
  expect(scripts[1]).toContain('dnat to 10.244.1.3:80');
  expect(scripts[1]).not.toContain('10.244.1.2');
});
