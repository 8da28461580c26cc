// The Dockerfile parser and variable expansion, through a build in which RUN does nothing.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfile variables

import { plainLines } from '../../../src/base/lib/encoding/text.ts';
import { buildWarnings } from '../../../src/nodes/image-builder/checks.ts';
import { parseDockerfile } from '../../../src/nodes/image-builder/dockerfile.ts';
import { inputsOf } from '../../../src/nodes/image-builder/inputs.ts';
import { buildInMemory } from '../../../src/nodes/image-builder/testing/memory-build.ts';
import { generateDockerfile } from '../../conformance/docker/generated/dockerfile.ts';
import { contextFiles } from '../../conformance/docker/generated/dockerfile-instructions.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const tokens = [
  ...['$A', '${A:-', '${A//', '${A##*', '*', '?', '}', '/', '=', '[', '<<', '<<-', '--', '\\\n', '#', '`', '“'],
  ...['\nENV A=x$A$A\n', '\nENV A$A=x\n', '\nARG B=${A//?/$A}\n', '\nLABEL a=$A\n', '\nEXPOSE 1-65535\n', '\nONBUILD '],
  ...['\nFROM scratch\n', '\nFROM same AS same\n', '\nRUN <<A\nA\n', '\nCOPY --from=0 / /\n', '\nWORKDIR a\n'],
];

export default {
  generate: (random) => plainLines(mutateText(random, generateDockerfile(random).text, tokens)),
  async run(dockerfile) {
    buildWarnings(parseDockerfile(dockerfile));
    await buildInMemory({ dockerfile }, { files: contextFiles });
    inputsOf(dockerfile);
  },
} satisfies FuzzTarget<string>;
