import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { examplePath } from '../../../explain/packet-path/example.ts';
import { openReady } from '../../testing/open-page.ts';

const summary =
  'The DNS lookup failed. Dropped on node-1. NetworkPolicies default-deny and allow-frontend-to-api select pod ' +
  'frontend-6d98c6d85c-mndv8 for egress, and none of their rules allows UDP port 53 of 10.96.0.10.';

test('a long verdict is shown in full at every size', async () => {
  await page.viewport(1366, 680);
  const { workspace, cluster } = await openReady();
  Object.assign(cluster, { fetchNode: () => Promise.reject(new Error('This test makes no trace.')) });
  workspace.latestPath.set({ ...examplePath, succeeded: false, summary });
  workspace.layout.showView('network');
  const view = page.getByRole('region', { name: 'Network', exact: true });
  const verdict = view.getByText(summary);
  for (const [width, height] of [
    [1366, 680],
    [683, 340],
    [390, 844],
  ] as const) {
    await page.viewport(width, height);
    await expect.element(verdict).toBeInViewport({ ratio: 0.99 });
    const { scrollHeight, clientHeight, scrollWidth, clientWidth } = verdict.element();
    expect(Math.max(scrollHeight - clientHeight, scrollWidth - clientWidth)).toBeLessThanOrEqual(1);
  }
});
