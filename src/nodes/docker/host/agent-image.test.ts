import { expect, test } from 'vitest';
import { agentImage } from './agent-image.ts';

const imageFor = (Os: string, Arch: string) => agentImage({ json: async <T>() => ({ Os, Arch }) as T });

test.each([
  ['amd64', 62],
  ['arm64', 183],
])('an %s engine gets an ELF program for machine %i', async (architecture, machine) => {
  const { program } = await imageFor('linux', architecture);
  expect(Buffer.from(program).readUInt16LE(18)).toBe(machine);
});

test.each([
  ['linux', 'arm'],
  ['windows', 'amd64'],
])('a %s/%s engine is refused', async (os, architecture) => {
  await expect(imageFor(os, architecture)).rejects.toThrow(`this one is ${os}/${architecture}`);
});
