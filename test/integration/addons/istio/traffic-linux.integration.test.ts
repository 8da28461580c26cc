// The behaviour of Istio's routing, fault injection, timeout and traffic shifting tasks, for unmodified clients on
// Linux nodes.

import { afterAll, beforeAll, expect, test } from 'vitest';
import type { HttpRoute } from '../../../../src/addons/istio/api/index.ts';
import { destinationRule, subsets, to, virtualService } from '../../../../src/addons/istio/model/testing/objects.ts';
import { releaseOnly, skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { curlClient, curlFrom, deploy, httpbin, tcpEcho } from './support.ts';

skipIf(releaseOnly ?? noImage).describe('traffic management', { timeout: 300_000 }, () => {
  let c: AddonCluster;
  beforeAll(async () => {
    c = await startAddonCluster({ addons: ['istio'], nodes: 'linux' });
    await c.ok('kubectl label namespace default istio-injection=enabled');
    const versions = ['v1', 'v2'];
    const rules = ['httpbin', 'tcp-echo'].map((host) => destinationRule(host, { host, subsets }));
    await deploy(c, rules, curlClient(), httpbin({ versions }), tcpEcho({ versions }));
  }, 600_000);
  afterAll(() => c?.stop());

  const setRoutes = (...http: HttpRoute[]) => c.apply(virtualService('httpbin', { hosts: ['httpbin'], http }));
  const inClient = (command: string) => c.ok(`kubectl exec deploy/curl -- ${command}`);
  const expectVersions = (output: () => Promise<string>, ...versions: string[]) =>
    c.eventually(async () => expect(new Set((await output()).match(/\bv\d\b/g))).toEqual(new Set(versions)));
  /** Sends requests, and returns the lines that they added to the servers' logs, prefixed with the pod's name. */
  let batch = 0;
  async function servedBy(flags = ''): Promise<string> {
    const path = `/anything/batch-${++batch}/`;
    await inClient(`curl -s ${flags} 'httpbin:8000${path}[1-10]'`);
    return c.ok(`sleep 1; kubectl logs -l app=httpbin -c istio-proxy --prefix | grep ${path} | cut -d' ' -f1`);
  }

  test('routes by header and by weight', async () => {
    await setRoutes(
      { match: [{ headers: { tester: { exact: 'yes' } } }], route: [to('httpbin', 'v2')] },
      { route: [to('httpbin', 'v1')] },
    );
    await expectVersions(servedBy, 'v1');
    await expectVersions(() => servedBy('-H tester:yes'), 'v2');
    await setRoutes({ route: [to('httpbin', 'v1', 50), to('httpbin', 'v2', 50)] });
    await expectVersions(servedBy, 'v1', 'v2');
  });

  test('injects faults and enforces timeouts', async () => {
    const percentage = { value: 100 };
    const on = (prefix: string) => ({ match: [{ uri: { prefix } }], route: [to('httpbin')] });
    await setRoutes(
      { ...on('/get'), fault: { abort: { httpStatus: 500, percentage } } },
      { ...on('/ip'), fault: { delay: { fixedDelay: '1h', percentage } } },
      { ...on('/delay'), timeout: '0.2s' },
    );
    await c.eventually(async () =>
      expect(await curlFrom(c, 'curl', 'httpbin:8000/get')).toMatchObject({ status: 500, body: 'fault filter abort' }),
    );
    expect(await curlFrom(c, 'curl', '-m 1 httpbin:8000/ip')).toMatchObject({ code: 28 });
    expect(await curlFrom(c, 'curl', 'httpbin:8000/delay/9')).toMatchObject({ status: 504 });
  });

  test('shifts TCP connections', async () => {
    const echoes = () => inClient(`sh -c 'for i in $(seq 8); do echo hello | nc tcp-echo 9000; done'`);
    for (const versions of [['v2'], ['v1', 'v2']]) {
      const route = versions.map((version) => to('tcp-echo', version, 50));
      await c.apply(virtualService('tcp-echo', { hosts: ['tcp-echo'], tcp: [{ match: [{ port: 9000 }], route }] }));
      await expectVersions(echoes, ...versions);
    }
  });
});
