// Every hosted program by name: those of the add-ons, and the sample applications.

import type { Addon } from './addon.ts';
import { addons } from './registry.ts';
import { samplePrograms } from './samples/programs.ts';

export const hostedPrograms: NonNullable<Addon['programs']> = Object.assign(
  { ...samplePrograms },
  ...addons.map(({ programs }) => programs),
);
