// Parses an env file with `format: raw`, which is the format of `docker run --env-file`.

import { envLines } from '../../../base/lib/encoding/env-lines.ts';
import { plainLines } from '../../../base/lib/encoding/text.ts';
import { valueOverhead } from './reporter.ts';
import { errorIn } from './rules.ts';
import { parseAssignment } from './short-syntax.ts';
import type { Variables } from './variables.ts';

/** Adds the file's variables to `values`. */
export function parseRawEnvFile(file: string, text: string, context: Variables, values: Map<string, string>): void {
  const lines = plainLines(text);
  for (const line of envLines(lines)) {
    const [name, written] = parseAssignment(line);
    if (name === '' || /[ \t]/.test(name)) {
      const problem = name ? `variable '${name}' contains whitespaces` : `no variable name on line '${line}'`;
      const index = lines.split('\n').findIndex((each) => envLines(each)[0] === line);
      throw errorIn({ file, line: index + 1 }, problem);
    }
    const inherited = written === null ? context.get(name) : undefined;
    context.countSize(valueOverhead + (inherited?.length ?? 0));
    const value = written ?? inherited;
    if (value !== undefined) values.set(name, value);
  }
}
