// The examples of --help: by command, then by purpose.

import { clusterExamples } from './cluster-examples.ts';
import { createExamples } from './create-examples.ts';
import { inspectExamples } from './inspect-examples.ts';
import { updateExamples } from './update-examples.ts';

export const examples: Record<string, Record<string, string>> = {
  ...createExamples,
  ...updateExamples,
  ...inspectExamples,
  ...clusterExamples,
};
