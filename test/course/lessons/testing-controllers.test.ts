// The lesson's checks try single faults. Its text also promises that the corrected controller survives all pairs.

import { expect } from 'vitest';
import { loadFolder } from '../../../scripts/lib/lesson-folders.ts';
import { releaseOnly, skipIf } from '../../../src/base/lib/testing/skip.ts';
import { filesOf } from '../../../src/lessons/runner/play.ts';
import { onSimulatedCluster, smallConfig } from '../../../src/lessons/testing/simulated.ts';

skipIf(releaseOnly).test('the controller with both fixes survives two faults', { timeout: 1_800_000 }, async () => {
  const { lesson } = await loadFolder('testing-controllers');
  const line = 'explore fixed-name.ts -f database-crd.yaml -f orders-db.yaml --faults=2 --budget=25m';
  await onSimulatedCluster(
    1,
    async (_cluster, commands) => {
      const output = await commands.shell(line, filesOf(lesson));
      expect(output).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('with up to 2 faults') });
    },
    smallConfig,
  );
});
