// Runs the runtime conformance suite on an emulated node. Requires the node image.

import { skipIf } from '../../base/lib/testing/skip.ts';
import { testContainerRuntime } from '../../kubernetes/cri/testing/conformance.ts';
import { noImage } from '../machine/testing/image.ts';
import { startTestNodes } from './testing/node.ts';

if (!noImage)
  testContainerRuntime(
    'v86',
    async () => {
      const [node] = await startTestNodes(1);
      if (!node) throw new Error('no node');
      const { machine, runtime, os } = node;
      return {
        runtime,
        os,
        pass: (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
        close: () => machine.stop(),
      };
    },
    { timeout: 60_000 },
  );
else skipIf(noImage).test('container runtime: v86', () => {});
