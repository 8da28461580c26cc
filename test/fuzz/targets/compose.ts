// Loads generated Compose projects with one damaged file, and prints those that load.

import assert from 'node:assert/strict';
import { pick } from '../../../src/base/env/random.ts';
import { parseAllDocuments } from '../../../src/kubernetes/api/serializer/yaml-parser.ts';
import { projectYaml } from '../../../src/tools/compose/commands/config.ts';
import { loadFiles } from '../../../src/tools/compose/testing/load-files.ts';
import { generateProject } from '../../conformance/compose/generator/project.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const tokens = [
  ...[
    '${',
    '${A:-',
    '${TAG:+',
    '}',
    '{',
    '$TAG',
    '$$',
    '$(',
    '`',
    '(',
    '[',
    ']',
    ',',
    ':',
    '-',
    '/',
    '.',
    '=',
    '0',
    '1d',
  ],
  ...['!reset ', '!override ', '!!binary ', '!!int ', '&a ', '*first', '<<: *first\n', '? ', '| ', '\n---\n', '\n  - '],
  ...['1-65535', '1-30000,', '__proto__: ', '\nx-a: 1', '\n---\nservices: {web: {ports: [1-50], x-a: [1]}}\n'],
];

const target: FuzzTarget<Record<string, string>> = {
  generate(random) {
    const { files } = generateProject(random);
    const texts = Object.entries(files).map(([name, bytes]) => [name, new TextDecoder().decode(bytes)] as const);
    const defaultFiles = texts.filter(([name]) => name.includes('compose.'));
    const [name, text] = pick(random, defaultFiles);
    return { ...Object.fromEntries(texts), [name]: mutateText(random, text, tokens) };
  },
  async run(files) {
    const { project } = await loadFiles(files);
    const [document] = parseAllDocuments(projectYaml(project), { uniqueKeys: false });
    const errors = document?.errors.filter(({ code }) => code !== 'RESOURCE_EXHAUSTION');
    assert.deepEqual(errors, [], 'config must print valid YAML');
  },
};

export default target;
