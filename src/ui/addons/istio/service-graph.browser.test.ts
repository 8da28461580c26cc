import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { render } from 'vitest-browser-svelte';
import type { GraphNode } from '../../../explain/addons/istio/traffic/labels.ts';
import type { GraphEdge } from '../../../explain/addons/istio/traffic/service-graph.ts';
import ServiceGraph from './ServiceGraph.svelte';

const workload = (name: string): GraphNode => ({ id: name, kind: 'sidecar', name, namespace: 'default' });

function edgesAt(rate: number): GraphEdge[] {
  const traffic = { protocol: 'http', count: 60 * rate, rate, errors: 0, mtls: 0 } as const;
  return ['api', 'db'].map((name) => ({ id: name, source: workload('web'), destination: workload(name), ...traffic }));
}

test('the edge with the keyboard focus keeps its name until the focus leaves', async () => {
  const { rerender } = await render(ServiceGraph, { edges: edgesAt(11), direction: 'LR', onselect: () => {} });
  const focused = page.getByRole('button', { name: /^web to api/ });
  const other = page.getByRole('button', { name: /^web to db/ });
  await expect.element(focused).toMatchTextContent('11');
  await userEvent.tab();
  focused.element().focus();

  await rerender({ edges: edgesAt(22) });
  await expect.element(other).toMatchTextContent('22');
  await expect.element(focused).toMatchTextContent('11');

  other.element().focus();
  await expect.element(focused).toMatchTextContent('22');
});
