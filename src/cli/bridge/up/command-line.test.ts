import { afterEach, expect, test, vi } from 'vitest';
import { commandLine } from './command-line.ts';

afterEach(() => vi.unstubAllEnvs());

test.each([
  ['drydock', 'start', 'npm start -- down'],
  ['drydock', 'serve', 'npm start -- down'],
  ['my-course', 'start', 'drydock down'],
  [undefined, undefined, 'drydock down'],
])('in the package %s and its script %s, the command is "%s"', (packageName, script, expected) => {
  vi.stubEnv('npm_package_name', packageName);
  vi.stubEnv('npm_lifecycle_event', script);
  expect(commandLine('down')).toBe(expected);
});
