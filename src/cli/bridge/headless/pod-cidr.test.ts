import { expect, test } from 'vitest';
import { CidrBlocks } from '../../../kubernetes/controllers/nodeipam/nodeipam-controller.ts';
import { podCidrRange } from './pod-cidr.ts';

test.each([1, 255, 256, 5000])('%i nodes get distinct pod CIDRs', (count) => {
  const blocks = new CidrBlocks(podCidrRange(count), 24);
  const taken = new Set<string>();
  for (let i = 1; i <= count; i++) {
    const piece = blocks.choose({ apiVersion: 'v1', kind: 'Node', metadata: { name: `node-${i}` }, spec: {} }, taken);
    expect(piece).toBeDefined();
    taken.add(piece as string);
  }
  expect(taken.size).toBe(count);
});
