import { expect, test } from 'vitest';
import type { NodeMount } from '../nodes/docker/settings.ts';
import type { UpPlan } from './bridge/up/plan.ts';
import { defaultSettings } from './bridge/up/settings/settings.ts';
import { UpFiles } from './bridge/up/state.ts';
import { describeMovedPorts, describePlan } from './up-messages.ts';

test.each([
  [{}, ['20080 instead of port 80', '20443 instead of port 443']],
  [{ 80: 8080 }, ['20443 instead of port 443']],
  [{ 443: 8443, 80: 81, 30022: 22 }, ['20081 instead of port 81', '20022 instead of port 22']],
  [{ 80: 8080, 443: 8443 }, undefined],
])('the moved ports follow --publish: %j', (publish, expected) => {
  expect(describeMovedPorts(publish)?.split('\n  localhost:').slice(1)).toEqual(expected);
});

test('the plan names each mount that ends, once', () => {
  const settingsWith = (...mounts: NodeMount[]) => ({ ...defaultSettings(2), docker: { mounts } });
  const mount = (source: string, target: string, node?: string) => ({ source, target, node, readOnly: false });
  const kept = mount('/code', '/src');
  const before = settingsWith(kept, mount('/old', '/data', 'node-1'), mount('/old', '/data', 'node-2'));
  const settings = settingsWith(kept, mount('/new', '/data'));
  const plan = { previous: { settings: before }, settings, nodeNames: [], missing: [], surplus: [], warnings: [] };
  const site = { offline: false, allow: [], mirrors: [] };
  const text = describePlan(plan as unknown as UpPlan, { settings, site }, new UpFiles('/state'));
  expect(text.match(/stop mounting.*/g)).toEqual(['stop mounting /old at /data']);
});
