import { expect, test } from 'vitest';
import type { Container, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { proxyImage } from '../images.ts';
import { injectPod } from './inject.ts';

const app = { name: 'app', image: 'nginx' };
const pod = (annotations: Record<string, string> = {}, spec: Partial<PodSpec> = {}) => ({
  metadata: { name: 'web', labels: { version: 'v2' }, annotations },
  spec: { containers: [app], ...spec } as PodSpec,
});
const names = (containers: Container[] = []) => containers.map(({ name }) => name).join();
const initContainers = [{ name: 'migrate', image: 'busybox' }];

test('the proxy starts before other init containers, and is injected once', () => {
  const original = pod({}, { initContainers });
  const injected = injectPod(original);
  expect(names(injected.spec.initContainers)).toBe('istio-init,istio-proxy,migrate');
  expect(injected.metadata).toMatchObject({
    labels: { 'service.istio.io/canonical-name': 'web', 'service.istio.io/canonical-revision': 'v2' },
    annotations: { 'kubectl.kubernetes.io/default-container': 'app' },
  });
  expect(injectPod(injected)).toBe(injected);
  expect(original).toEqual(pod({}, { initContainers }));
});

test('without a native sidecar, capture starts after the other init containers', () => {
  const { spec } = injectPod(pod({ 'sidecar.istio.io/nativeSidecar': 'false' }, { initContainers }));
  expect([names(spec.initContainers), names(spec.containers)]).toEqual(['migrate,istio-init', 'app,istio-proxy']);
  expect(spec.containers[1]?.env).toContainEqual({ name: 'ENABLE_NATIVE_SIDECARS', value: 'false' });
});

test.each([pod({ 'sidecar.istio.io/inject': 'false' }), pod({}, { hostNetwork: true })])('skips pod %#', (skipped) => {
  expect(injectPod(skipped)).toBe(skipped);
});

test('rewrites probes, also when they share an object or name a port', () => {
  const probe = { httpGet: { path: '/$(HOME)', port: 'web' } };
  const container = {
    ...app,
    ports: [{ name: 'web', containerPort: 80 }],
    readinessProbe: probe,
    livenessProbe: probe,
    startupProbe: { tcpSocket: { port: 81 } },
  };
  const { spec } = injectPod(pod({}, { containers: [container] }));
  const text = spec.initContainers?.[1]?.env?.at(-1)?.value ?? '';
  const original = { httpGet: { path: '/$(HOME)', port: 80 } };
  expect(text).not.toContain('$');
  expect(JSON.parse(text)).toEqual({
    '/app-health/app/readyz': original,
    '/app-health/app/livez': original,
    '/app-health/app/startupz': container.startupProbe,
  });
  expect(spec.containers[0]?.startupProbe).toEqual({
    httpGet: { path: '/app-health/app/startupz', port: 15020, scheme: 'HTTP' },
  });
});

test('annotations and a container named istio-proxy customize the sidecar', () => {
  const annotations = {
    'sidecar.istio.io/proxyCPU': '50m',
    'traffic.sidecar.istio.io/excludeInboundPorts': '81',
    'sidecar.istio.io/enableCoreDump': 'true',
  };
  const containers = [app, { name: 'istio-proxy', image: 'auto', securityContext: { runAsUser: 2000 } }];
  const warnings: string[] = [];
  const { spec } = injectPod(pod(annotations, { containers }), { warn: (text) => warnings.push(text) });
  const [init, proxy] = spec.initContainers ?? [];
  expect(names(spec.containers)).toBe('app');
  expect(init?.args?.join(' ')).toMatch(/-u 2000 .* -d 15090,15021,15020,81/);
  expect([proxy?.image, proxy?.resources]).toEqual([proxyImage, { requests: { cpu: '50m' } }]);
  expect(warnings).toEqual([expect.stringContaining('enableCoreDump')]);
});

test.each([
  ['traffic.sidecar.istio.io/excludeOutboundIPRanges', '10.0.0.1'],
  ['traffic.sidecar.istio.io/excludeOutboundPorts', '80-90'],
  ['sidecar.istio.io/proxyMemory', '1 GB'],
  ['proxy.istio.io/config', 'text'],
  ['inject.istio.io/templates', 'grpc-agent'],
])('rejects an invalid %s', (name, value) => {
  expect(() => injectPod(pod({ [name]: value }))).toThrow(`invalid value '${value}' for annotation '${name}'`);
});
