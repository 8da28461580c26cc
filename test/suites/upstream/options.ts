// The command line of run.ts.

import { parseArgs } from 'node:util';
import { parsePart } from '../../../scripts/lib/shard.ts';
import { wholeOption } from '../../../scripts/lib/whole-option.ts';
import { messageOf } from '../../../src/base/lib/errors.ts';

const usage =
  'Usage: node test/suites/upstream/run.ts [--docker] [--focus=REGEXP] [--skip=REGEXP] [--part=I/N] [--jobs=N] [--list]';

/** Exits after printing the usage, on request or for a bad flag. */
export function readOptions(args: string[]) {
  try {
    const { values } = parseArgs({
      args,
      options: {
        docker: { type: 'boolean', default: false },
        focus: { type: 'string', default: '\\[Conformance\\]' },
        skip: { type: 'string', default: '' },
        part: { type: 'string', default: '1/1' },
        jobs: { type: 'string' },
        list: { type: 'boolean' },
        help: { type: 'boolean' },
      },
    });
    if (values.help) {
      console.log(usage);
      process.exit(0);
    }
    if (values.focus === '') throw new Error('--focus is empty, which would select thousands of tests');
    // Go's leading flags, such as (?i), are not JavaScript.
    for (const pattern of [values.focus, values.skip]) RegExp(pattern.replace(/^\(\?\w+\)/, ''));
    parsePart(values.part);
    return { values, jobs: wholeOption(args, 'jobs', 6) };
  } catch (error) {
    console.error(`${messageOf(error)}\n${usage}`);
    process.exit(2);
  }
}
