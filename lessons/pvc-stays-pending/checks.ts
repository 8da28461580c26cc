import type { Check } from '../../src/lessons/check.ts';
import { mountsClaim } from '../_helpers/storage.ts';
import { asserting } from '../_helpers/troubleshooting.ts';

export const checks: Record<string, Check> = {
  shelved: asserting((look) => mountsClaim(look, 'archiver', 'archiver-data', '/data')),
};
