import { expect, test } from 'vitest';
import { proxyImage } from '../../../addons/istio/images.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { NodeInfo } from '../../../kubernetes/scheduler/cache/node-info.ts';
import { node, pod } from '../../../kubernetes/scheduler/testing/fixture.ts';
import { addonPlacement } from './addon-placement.ts';

function rejected(each: Pod, ...runtimes: string[]): string[] {
  const feasible = runtimes.map((runtime) => {
    const info = new NodeInfo();
    info.setNode(node(runtime, { runtime }));
    return info;
  });
  return [...addonPlacement.reject(each, feasible).keys()];
}

test("a pod with an add-on's program stays off Docker nodes while a hollow node is feasible", () => {
  const withSidecar = pod('web', { image: 'nginx', initContainers: [{ name: 'istio-proxy', image: proxyImage }] });
  expect(rejected(withSidecar, 'hollow', 'docker')).toEqual(['docker']);
  expect(rejected(withSidecar, 'docker')).toEqual([]);
});

test('other pods may run anywhere', () => {
  for (const image of ['nginx', 'curlimages/curl', 'registry.k8s.io/kube-state-metrics/kube-state-metrics'])
    expect(rejected(pod('p', { image }), 'hollow', 'docker')).toEqual([]);
});
