// Loads a Compose project whose .env, which its services also name in env_file, is damaged.

import { loadFiles } from '../../../src/tools/compose/testing/load-files.ts';
import { Choices } from '../../conformance/compose/generator/choices.ts';
import { envFile } from '../../conformance/compose/generator/env-file.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const tokens = [
  ...['${', '${A:-', '${TAG:+', '}', '{', '$TAG', '=', ':', '#', ' #', 'export ', '\\"', "\\'", '\\0', '\r', '```'],
  ...['A=$A$A\n', 'TAG\n', 'A="a"', 'A="a"!\n', "A='\\'\n", '${A:-\n'],
];

const composeFile = 'services: {a: &a {image: "x$TAG", env_file: .env, environment: [MODE]}, b: *a}';

const target: FuzzTarget<string> = {
  generate: (random) => mutateText(random, envFile(new Choices(random, true)), tokens),
  run: (text) => loadFiles({ 'compose.yaml': composeFile, '.env': Buffer.from(text) }),
};

export default target;
