import { expect, test } from 'vitest';
import type { Pod } from '../../api/generated/types.ts';
import { hostsFile } from '../../cri/pod-files.ts';
import { sandboxConfig } from './config.ts';

const whole = 'db-0.db.shop.svc.cluster.local';

test.each([
  [{}, 'db-0', 'db-0'],
  [{ subdomain: 'db' }, 'db-0', `${whole}\tdb-0`],
  [{ subdomain: 'db', setHostnameAsFQDN: true }, whole, `${whole}\tdb-0`],
  [{ subdomain: 'db', hostnameOverride: 'own.example' }, 'own.example', 'own.example'],
])('sets the hostname and /etc/hosts entry of a pod with %o', (spec, hostname, names) => {
  const pod = { metadata: { name: 'db-0', namespace: 'shop' }, spec: { containers: [], ...spec } } as unknown as Pod;
  const config = sandboxConfig(pod, 0, { servers: [], domain: 'cluster.local' });
  expect(config.hostname).toBe(hostname);
  expect(hostsFile(config, '10.244.1.2')).toContain(`\n10.244.1.2\t${names}\n`);
});

test.each([
  [[], ''],
  [[{ ip: '10.1.2.3', hostnames: ['db', 'cache'] }], '\n# Entries added by HostAliases.\n10.1.2.3\tdb\tcache\n'],
])("gives a host-network pod the node's /etc/hosts, and the aliases %j", (hostAliases, added) => {
  const spec = { containers: [], hostNetwork: true, subdomain: 'db', hostAliases };
  const pod = { metadata: { name: 'db-0', namespace: 'shop' }, spec } as unknown as Pod;
  const config = sandboxConfig(pod, 0, { servers: [], domain: 'cluster.local' });
  const node = '127.0.0.1 localhost\n192.168.0.9 registry\n';
  expect(hostsFile(config, '', new TextEncoder().encode(node))).toBe(
    `# Kubernetes-managed hosts file (host network).\n${node}${added}`,
  );
});
