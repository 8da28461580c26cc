import { expect, test } from 'vitest';
import { buildWarnings } from './checks.ts';
import { parseDockerfile } from './dockerfile.ts';

test.each([
  ['ENTRYPOINT /load', /^\n 1 warning found:\n - JSONArgsRecommended: .* for ENTRYPOINT .* \(line 2\)\n$/],
  ["ENTRYPOINT /load\nCMD ['a']", /2 warnings found:.*for CMD .*\(line 3\)/s],
  ['CMD a\nSHELL ["sh", "-c"]', /1 warning/],
  ['ENTRYPOINT ["/load"]\nCMD []\nRUN a', /^$/],
  ['SHELL ["sh", "-c"]\nCMD a\nFROM base\nCMD b', /^$/],
])('%j', (steps, warnings) => {
  expect(buildWarnings(parseDockerfile(`FROM busybox AS base\n${steps}`))).toMatch(warnings);
});

test.each([
  ['skip=all', /^$/],
  ['skip=StageNameCasing, JSONArgsRecommended', /^$/],
  ['skip=StageNameCasing', /JSONArgsRecommended/],
  ['skip=all;error=true', /1 warning found:\n - "check=error=true" has no effect here/],
])('# check=%s', (options, warnings) => {
  expect(buildWarnings(parseDockerfile(`# check=${options}\nFROM busybox\nCMD a`))).toMatch(warnings);
});
