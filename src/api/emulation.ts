// What the nodes, the diagnoses and the page share about running amd64 images under QEMU.

import type { Pod } from './generated/types.ts';

/** The add-on, and its ConfigMap in kube-system, whose existence turns emulation on. */
export const emulationName = 'amd64-emulation';

/** Part of every error that emulation would prevent. */
export const emulationOff = `to run it under emulation: addons enable ${emulationName}`;

export const amd64Only = `the image is built for linux/amd64; these nodes are linux/386; ${emulationOff}`;

export const emulatorUnavailable = 'failed to set up the amd64 emulator';

/** The pod condition whose message lists the emulated containers, as in "[web db]". */
export const emulatedCondition = 'drydock.dev/Emulated';

export function emulatedContainers({ status }: Pod): string[] {
  const message = status?.conditions?.find(({ type }) => type === emulatedCondition)?.message ?? '';
  return /\[(.+)\]/.exec(message)?.[1]?.split(' ') ?? [];
}
