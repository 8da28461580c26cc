// Judges our build of a Dockerfile by BuildKit's: the same result, or an error or warning that names the cause.

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { buildWithDrydock, type Outcome } from './builders.ts';
import type { GeneratedDockerfile } from './dockerfile.ts';

type Image = NonNullable<Outcome['image']>;
type Verdict = 'same image' | 'both refuse' | 'warning' | 'known difference' | 'a RUN failed' | 'different';

/** Each is stated in docs/docker/build-reference.md. */
function withKnownDifferences(key: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  // The path of WORKDIR is normalized.
  if (key === 'WorkingDir') return posix.resolve(value);
  if (value.startsWith('WORKDIR /')) return `WORKDIR ${posix.resolve(value.slice('WORKDIR '.length))}`;
  // The lines of a here-document end in LF.
  return value.replaceAll('\r', '');
}

/** After `WORKDIR /a/../b`, Docker's runtime also creates an empty /a for a RUN. The manual states this too. */
function withoutSkippedDirectories({ history, files }: Image, ours: Outcome): string[] {
  const lastRun = history.findLastIndex((entry) => entry.startsWith('RUN '));
  const skipped = history
    .slice(0, lastRun + 1)
    .flatMap((entry) => /^WORKDIR \/(?<name>[^/]+)\/\.\.\//.exec(entry)?.groups?.['name'] ?? [])
    .map((name) => `${name} 755 0:0 `);
  return files.filter((file) => !skipped.includes(file) || ours.image?.files.includes(file));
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
  const warnings = ours.warnings?.join() ?? '';
  if (!real.image) return 'different';
  if (isDeepStrictEqual(real.image, ours.image)) return 'same image';

  const files = withoutSkippedDirectories(real.image, ours);
  const adjusted = JSON.parse(JSON.stringify({ ...real.image, files }, withKnownDifferences));
  if (isDeepStrictEqual(adjusted, ours.image)) return 'known difference';
  return warnings.includes('no-break space') ? 'warning' : 'different';
}
