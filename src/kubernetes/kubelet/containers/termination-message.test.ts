import { expect, test } from 'vitest';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import type { ContainerRuntime, ContainerStatus } from '../../cri/runtime.ts';
import { terminationFileAnnotation } from '../pods/runtime-pod.ts';
import { TerminationMessages } from './termination-message.ts';

test.each([
  [4096, 0],
  [4097, 0],
  [3_000_000, 1],
])('takes the last 4096 bytes of a file of %i, with %i commands', async (size, count) => {
  const text = 'the end'.padStart(size, '.');
  const commands: string[][] = [];
  const os: Pick<NodeOs, 'readFile' | 'run'> = {
    readFile: async (_, limit) => toBytes(text.slice(0, limit)),
    async run(command) {
      commands.push(command);
      return { exitCode: 0, stdout: toBytes(text.slice(-4096)), stderr: new Uint8Array() };
    },
  };
  const annotations: ContainerStatus['annotations'] = { [terminationFileAnnotation]: '/message' };
  const container = { id: 'a', state: 'exited', annotations } as ContainerStatus;
  const messages = new TerminationMessages({} as ContainerRuntime, os as NodeOs);
  await messages.load([container]);
  expect(messages.get(container)).toBe(text.slice(-4096));
  expect(commands).toEqual(Array(count).fill(['tail', '-c', '4096', '/message']));
});
