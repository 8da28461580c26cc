// Parses an env file with `format: raw`, which is the format of `docker run --env-file`.

import { envLines } from '../../lib/encoding/env-lines.ts';
import { plainLines } from '../../lib/encoding/text.ts';
import { type EnvFileContext, parseEnvFile } from './env-file.ts';
import { valueOverhead } from './reporter.ts';
import { refusedByCompose } from './rules.ts';
import { parseAssignment } from './short-syntax.ts';

/** Adds the file's variables to `values`. */
export function parseRawEnvFile(
  file: string,
  text: string,
  context: EnvFileContext,
  values: Map<string, string>,
): void {
  const assignments = envLines(plainLines(text)).map(parseAssignment);
  const invalid = assignments.find(([name]) => name === '' || /[ \t]/.test(name));
  if (invalid) {
    // An earlier release ignored the format.
    const problem = `format: raw is ignored, as it does not allow the variable name "${invalid[0]}"`;
    context.warn(refusedByCompose(problem), { file, line: 1 });
    parseEnvFile(file, text, context, values);
    return;
  }

  for (const [name, written] of assignments) {
    const inherited = written === null ? context.get(name) : undefined;
    context.countSize(valueOverhead + (inherited?.length ?? 0));
    const value = written ?? inherited;
    if (value !== undefined) values.set(name, value);
  }
}
