// Runs the reader of `whatif -f` on manifests in memory.

import { memoryFiles } from '../../../base/files/memory-files.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Simulator } from '../experiment/simulator.ts';
import { type FileOptions, scenarioFromFiles } from '../input/from-files.ts';
import type { Scenario } from '../scenario.ts';

const acceptEverything: Pick<Simulator, 'validate'> = { validate: async () => [] };

export const manifestText = (objects: readonly object[]): string =>
  objects.map((object) => JSON.stringify(object)).join('\n---\n');

/** The input is the file app.yaml. By default it is not validated, which needs a simulation. */
export function scenarioOfFile(
  input: string | readonly KubeObject[],
  options: Partial<FileOptions> = {},
  validator = acceptEverything,
): Promise<Scenario> {
  const files = memoryFiles({ 'app.yaml': typeof input === 'string' ? input : manifestText(input) });
  return scenarioFromFiles({ files }, { paths: ['app.yaml'], ...options }, validator);
}

/** "KIND/NAME reason", with a "!" if it blocks the verdict. */
export const notModelledOf = ({ notModelled }: Pick<Scenario, 'notModelled'>): string[] =>
  notModelled.map(
    ({ object, reason, blocksVerdict }) => `${object.kind}/${object.name} ${reason.type}${blocksVerdict ? '!' : ''}`,
  );
