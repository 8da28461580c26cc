// Tests all kube-proxy modes on two real kernels. node-1 has the rules and the pods `client` and `near`; node-2 has the
// pod `far`, and acts as the external client.

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';
import { startTestNodes } from '../../nodes/v86/testing/node.ts';
import { sandboxConfig } from '../../nodes/v86/testing/pods.ts';
import type { EndpointSlice, Service, ServiceSpec } from '../api/generated/types.ts';
import { plainContainer } from '../cri/plain-config.ts';
import { type Backend, type ProxyMode, proxyModes } from './backend.ts';
import { HealthChecks } from './health-checks.ts';
import { iptablesBackend } from './iptables/backend.ts';
import { nftablesBackend } from './nftables/backend.ts';
import { routesOf } from './routes.ts';
import { userspaceBackend } from './userspace/backend.ts';

type TestNode = Awaited<ReturnType<typeof startTestNodes>>[number];
type Name = 'client' | 'near' | 'far';

const node = { nodeName: 'node-1', nodeIp: '172.18.0.2', clusterCidr: '10.244.0.0/16' };
const [clusterIP, balancer] = ['10.96.0.5', '172.18.255.1'];
const image = 'registry.k8s.io/e2e-test-images/agnhost:2.53';
const ips = {} as Record<Name, string>;
let one: TestNode;
let two: TestNode;

function routes(behind: Name[], spec: ServiceSpec = {}, [namespace, name] = ['default', 'web']) {
  const ports = (tcp: number, others: number) =>
    ['TCP', 'UDP', 'SCTP'].map((protocol, i) => ({ name: protocol.toLowerCase(), protocol, port: i ? others : tcp }));
  const service = {
    metadata: { namespace, name },
    spec: {
      type: 'LoadBalancer',
      clusterIP,
      ports: ports(80, 80).map((each) => ({ ...each, nodePort: 30080 })),
      ...spec,
    },
    status: { loadBalancer: { ingress: [{ ip: balancer }] } },
  } as Service;
  const slice = {
    metadata: { namespace, name, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: ports(8080, 8081),
    endpoints: behind.map((pod) => ({ addresses: [ips[pod]], nodeName: pod === 'far' ? 'node-2' : 'node-1' })),
  } as unknown as EndpointSlice;
  return routesOf([service], [slice], node);
}

/** The raw response to a GET from a node. */
async function exchange(from: TestNode, host: string, port: number, path: string): Promise<string> {
  const { readable, writable } = await from.os.dial(host, port);
  const writer = writable.getWriter();
  await writer.write(new TextEncoder().encode(`GET ${path} HTTP/1.0\r\n\r\n`));
  return new Response(readable).text().finally(() => writer.close());
}

const get = async (...what: Parameters<typeof exchange>) => (await exchange(...what)).split('\r\n\r\n')[1] ?? '';

/** The distinct responses that the client pod receives. */
async function answers(host: string, tries: number, protocol = 'http', request = 'hostname'): Promise<string[]> {
  const query = new URLSearchParams({ host, port: '80', request, protocol, tries: `${tries}` });
  const { responses = [], errors = [] } = JSON.parse(await get(one, ips.client, 8080, `/dial?${query}`));
  return [...new Set<string>([...responses, ...errors])].sort();
}

const run = async (script: string) => new TextDecoder().decode((await one.os.run(['sh', '-c', script])).stdout);

skipIf(noImage).describe('kube-proxy on Linux', { timeout: 120_000 }, () => {
  beforeAll(async () => {
    [one, two] = (await startTestNodes(2)) as [TestNode, TestNode];
    for (const name of ['client', 'near', 'far'] as const) {
      const { runtime } = name === 'far' ? two : one;
      await runtime.pullImage(image);
      const id = await runtime.runPodSandbox(sandboxConfig(name));
      await runtime.startContainer(await runtime.createContainer(id, plainContainer(image, ['/agnhost', 'netexec'])));
      ips[name] = (await runtime.listPodSandboxes()).find((each) => each.id === id)?.ip ?? '';
      await vi.waitFor(() => get(one, ips[name], 8080, '/'), { timeout: 60_000, interval: 200 });
    }
  }, 240_000);
  afterAll(() => Promise.all([one, two].map((each) => each?.machine.stop())));

  const backends: Record<ProxyMode, (node: TestNode) => Backend> = {
    nftables: ({ os }) => nftablesBackend(os),
    iptables: ({ os }) => iptablesBackend(os.iptables!),
    userspace: ({ os, env }) => userspaceBackend(os, os.ports!, env.clock, new AbortController().signal),
  };

  describe.each(proxyModes)('%s', (mode) => {
    const inKernel = skipIf(mode === 'userspace' && 'not applicable: the userspace proxy').test;
    let backend: Backend;
    const serve = async (...service: Parameters<typeof routes>) => backend.next(routes(...service), node)?.write();
    beforeAll(() => {
      backend = backends[mode](one);
    });

    test('TCP and UDP reach all endpoints, including hairpin; unchanged rules are not rewritten', async () => {
      await serve(['client', 'far']);
      expect(await answers(clusterIP, 20)).toEqual(['client', 'far']);
      expect(await answers(clusterIP, 20, 'udp')).toEqual(['client', 'far']);
      expect(backend.next(routes(['far', 'client']), node)).toBeUndefined();
    });

    test('the Service is reachable from the node, by NodePort and by load balancer IP', async () => {
      await serve(['far']);
      expect(await get(one, clusterIP, 80, '/hostname')).toBe('far');
      expect(await get(two, node.nodeIp, 30080, '/hostname')).toBe('far');
      expect(await answers(balancer, 1)).toEqual(['far']);
      const [seenAs] = await answers(clusterIP, 1, 'http', 'clientip');
      expect(seenAs).toContain(`${mode === 'userspace' ? node.nodeIp : ips.client}:`);
    });

    test('session affinity survives new endpoints, and moves when its endpoint is removed', async () => {
      const sticky = { sessionAffinity: 'ClientIP' };
      await serve(['far'], sticky);
      expect(await answers(clusterIP, 1)).toEqual(['far']);
      await serve(['client', 'near', 'far'], sticky);
      expect(await answers(clusterIP, 8)).toEqual(['far']);
      await serve(['near'], sticky);
      expect(await answers(clusterIP, 2)).toEqual(['near']);
    });

    test('without endpoints, connections fail at once, even with long names', async () => {
      await serve([], {}, ['n'.repeat(63), 'w'.repeat(63)]);
      expect(await get(two, node.nodeIp, 30080, '/').catch(String)).toMatch(mode === 'userspace' ? /^$/ : /refused/);
    });

    inKernel('Local policies keep traffic on the node and preserve the external source IP', async () => {
      await serve(['near', 'far'], { internalTrafficPolicy: 'Local', externalTrafficPolicy: 'Local' });
      expect(await answers(clusterIP, 8)).toEqual(['near']);
      expect(await get(two, node.nodeIp, 30080, '/clientip')).toContain('172.18.0.3:');
    });

    inKernel('without a local endpoint, only external traffic is dropped', async () => {
      await serve(['far'], { externalTrafficPolicy: 'Local' });
      expect((await two.os.probeTcp(node.nodeIp, 30080, 1)).message).toContain('timeout');
      expect(await answers(balancer, 1)).toEqual(['far']);
      expect(await get(one, node.nodeIp, 30080, '/hostname')).toBe('far');
    });

    inKernel('source ranges restrict the load balancer IP', async () => {
      await serve(['far'], { loadBalancerSourceRanges: [`${ips.client}/32`] });
      expect(await answers(balancer, 1)).toEqual(['far']);
      expect((await one.os.probeTcp(balancer, 80, 1)).success).toBe(false);
    });

    test('cleanup removes only its own rules', async () => {
      await run(`iptables -t nat -N MINE-${mode}`);
      await backend.remove();
      const left = await run('nft list tables; iptables-save; netstat -lntu');
      expect(left).not.toMatch(/kube-|:200\d\d /i);
      expect(left).toContain(`MINE-${mode}`);
    });
  });

  test('incremental updates equal a full sync, and never create a partial table', async () => {
    const sticky = (timeoutSeconds: number) => ({
      sessionAffinity: 'ClientIP',
      sessionAffinityConfig: { clientIP: { timeoutSeconds } },
    });
    const other = routes(
      ['near'],
      { type: 'ClusterIP', clusterIP: '10.96.0.6', ports: [{ name: 'tcp', protocol: 'TCP', port: 80 }] },
      ['default', 'other'],
    );
    const steps = [
      routes(['near']),
      [...routes(['near', 'far'], sticky(60)), ...other],
      routes(['near', 'far'], sticky(90)),
      routes(['far'], { internalTrafficPolicy: 'Local', externalTrafficPolicy: 'Local' }),
      routes([], { internalTrafficPolicy: 'Local' }),
      routes(['far'], { loadBalancerSourceRanges: ['10.0.0.0/8'] }),
      other,
    ];
    // nft lists chains and elements in insertion order.
    const listed = async ({ os }: TestNode) => {
      const text = new TextDecoder().decode((await os.run(['nft', '-s', 'list', 'table', 'ip', 'kube-proxy'])).stdout);
      const sorted = text.replace(/elements = \{([^}]*)\}/g, (_, all: string) =>
        all.trim().split(/,\s+/).sort().join(),
      );
      return sorted
        .split(/\n\t(?=set|map|chain)/)
        .map((part) => part.replace(/[\s}]+$/, ''))
        .sort();
    };
    const changed = nftablesBackend(one.os);
    for (const step of steps) {
      await changed.next(step, node)?.write();
      await nftablesBackend(two.os).next(step, node)?.write();
      const whole = await listed(two);
      expect(whole.length).toBeGreaterThan(20);
      expect(await listed(one)).toEqual(whole);
    }
    await run('nft delete table ip kube-proxy');
    await expect(changed.next([...other, ...routes([])], node)?.write()).rejects.toThrow('No such file');
    await changed.next(other, node)?.write();
    expect(await listed(one)).toEqual(await listed(two));
    for (const { os } of [one, two]) await nftablesBackend(os).remove();
  });

  test('the health check reports local endpoints while the Service requests it', async () => {
    const checks = new HealthChecks(one.env.clock, one.os.ports!, (_, error) => expect.fail(String(error)));
    const spec = { externalTrafficPolicy: 'Local', healthCheckNodePort: 31000 };
    const healthCheck = () => exchange(two, node.nodeIp, 31000, '/healthz').catch(String);
    checks.follow(routes(['near', 'far'], spec));
    await expect.poll(healthCheck).toMatch(/^HTTP\/1.1 200.*"localEndpoints": 1/s);
    checks.follow(routes(['far'], spec));
    expect(await healthCheck()).toMatch(/^HTTP\/1.1 503.*"localEndpoints": 0/s);
    checks.follow([]);
    await expect.poll(healthCheck).toContain('refused');
  });
});
