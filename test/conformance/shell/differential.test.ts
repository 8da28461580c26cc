// Whole workflows (test/suites/differential/scripts/) do the same in the terminal as with real bash and tools.

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { compareScript } from '../../suites/differential/compare.ts';
import { missingTool } from '../../suites/differential/real-shell.ts';

const folder = new URL('../../suites/differential/scripts/', import.meta.url);

skipIf(missingTool).describe('beside the real tools', { timeout: 150_000 }, () => {
  test.each(readdirSync(folder))('%s', async (name) => {
    expect(await compareScript(readFileSync(new URL(name, folder), 'utf8'))).toEqual([]);
  });

  test('an exit code is compared even if the script ignores it', async () => {
    const script = 'cat <<END\ntext\nEND\nf() { if type why &> /dev/null | :; then :; fi; }; f';
    expect(await compareScript(script)).toEqual(['failed commands:\n-1 in line 4: type why &> /dev/null']);
  });

  test('a difference in any part is reported', async () => {
    const found = await compareScript(`# needs: cluster
type why > /dev/null 2>&1 || exit 3
kubectl create configmap only-here
echo error >&2
mkdir folder`);
    expect(found.map((diff) => diff.split(':')[0])).toEqual([
      'exit code',
      'failed commands',
      'stdout',
      'stderr',
      'files',
      'objects',
    ]);
  });
});
