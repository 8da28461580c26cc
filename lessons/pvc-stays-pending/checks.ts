import type { Check } from '../../src/lessons/check.ts';
import { mountsClaim } from '../exam-tasks/queries-storage.ts';
import { asserting } from '../troubleshooting-queries.ts';

export const checks: Record<string, Check> = {
  shelved: asserting((look) => mountsClaim(look, 'archiver', 'archiver-data', '/data')),
};
