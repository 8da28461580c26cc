// Judges our build of a Dockerfile by BuildKit's: the same result, or an error or warning that names the cause.

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { buildWithDrydock, type Outcome } from './builders.ts';
import type { GeneratedDockerfile } from './dockerfile.ts';

type Verdict = 'same image' | 'both refuse' | 'warning' | 'known difference' | 'a RUN failed' | 'different';

/** The warnings which say that Docker reads an instruction differently. */
const disagreement = /Docker (refuses|splits|reads)|this trigger will fail|no-break space/;

/** Each is stated in docs/docker/build-reference.md. */
function withKnownDifferences(key: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  // The path of WORKDIR is normalized.
  if (key === 'WorkingDir') return posix.resolve(value);
  if (value.startsWith('WORKDIR /')) return `WORKDIR ${posix.resolve(value.slice('WORKDIR '.length))}`;
  // The lines of a here-document end in LF.
  return value.replaceAll('\r', '');
}

async function namesSlip({ slip, args }: GeneratedDockerfile, { error, warnings = [] }: Outcome): Promise<boolean> {
  if (!slip || slip.cause.test([error, ...warnings].join())) return true;
  // The build may have stopped at another error.
  return (await buildWithDrydock({ text: slip.intended, args })).error !== undefined;
}

export async function compareBuilds(input: GeneratedDockerfile, real: Outcome, ours: Outcome): Promise<Verdict> {
  // Our RUN steps are only recorded.
  if (real.error?.includes('did not complete successfully')) return 'a RUN failed';
  if (ours.error) return real.error && (await namesSlip(input, ours)) ? 'both refuse' : 'different';
  if (isDeepStrictEqual(real.image, ours.image)) return 'same image';
  const adjusted = JSON.parse(JSON.stringify(real, withKnownDifferences));
  if (isDeepStrictEqual(adjusted.image, ours.image)) return 'known difference';
  const warnings = ours.warnings?.join() ?? '';
  const explains = real.error ? disagreement : /Docker reads|no-break space/;
  return explains.test(warnings) ? 'warning' : 'different';
}
