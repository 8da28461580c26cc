// npm run bench -- grade [COUNT...] [--assignment=ID] [--stage=ID] [--jobs=N]: the time and peak memory of
// `drydock grade` for 10 and 100 submissions. They are correct programs, which run every seed.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { writeSubmission } from '../../src/lessons/assignment-grading/submission-file.ts';
import { programsOf } from '../course/assignments/programs.ts';
import { measureCommand } from './measure-command.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    assignment: { type: 'string', default: 'replicaset' },
    stage: { type: 'string' },
    jobs: { type: 'string' },
  },
});
const counts = positionals.length > 0 ? positionals.map(Number) : [10, 100];
if (!counts.every((count) => Number.isInteger(count) && count > 0))
  throw new Error('counts must be positive integers; name a stage with --stage=ID');
const programs = programsOf(values.assignment, 'correct');
if (programs.length === 0) throw new Error(`there is no correct program for ${values.assignment}`);
const flags = Object.entries(values).map(([flag, value]) => `--${flag}=${value}`);

for (const count of counts) {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
  for (let i = 0; i < count; i++) {
    const sources = { [values.assignment]: programs[i % programs.length]!.source };
    writeFileSync(join(folder, `${i}.json`), writeSubmission({ name: `${i}`, studentId: '', sources }, new Date()));
  }
  try {
    console.log(`${count} submissions: ${measureCommand('grade', '--first-seed=1', ...flags, folder)}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
