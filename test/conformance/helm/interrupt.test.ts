// Needs its own process: once a test that shares its modules starts a simulation, time slices no longer pause.

import { expect, test } from 'vitest';
import { openTerminal } from '../../../src/tools/helm/testing/terminal.ts';

test('a loop lets timers run, and Ctrl-C ends it', async () => {
  const { run, ok, files } = openTerminal({ 'Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0\n' });
  // Loads Helm, so that the signal arrives during the loop.
  await ok('helm template .');
  files.set('templates/loop.yaml', '{{ range 99999999999 }}{{ end }}');
  expect(await run('helm template .', AbortSignal.timeout(50))).toMatchObject({ code: 130, stderr: '' });
});
