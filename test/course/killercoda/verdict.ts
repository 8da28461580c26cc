// What the runner reports about a scenario, and its summary.

export interface Verdict {
  /** `finished` means that every script that was reached exited with 0. */
  setUp: 'finished' | 'failed';
  /** Set-up commands that failed although their script went on. */
  failedCommands: string[];
  /** Verify scripts that failed before their step's solution and passed after it. */
  verified: number;
  /** The names of those that passed without it: readiness checks, or scripts that check nothing. */
  passedAtOnce: string[];
  /** Why it ended early, or ''. */
  problem: string;
  /** A solution came from --solutions. */
  transcribed: boolean;
}

export const notStarted = (problem = ''): Verdict => ({
  setUp: 'failed',
  failedCommands: [],
  verified: 0,
  passedAtOnce: [],
  problem,
  transcribed: false,
});

const outcomes = [
  'passed',
  'set-up finished, nothing to verify',
  'set-up finished, a step failed',
  'set-up commands failed, all checks passed',
  'set-up commands failed, nothing to verify',
  'set-up commands failed, a step failed',
  'set-up failed',
] as const;

export function outcomeOf({ setUp, failedCommands, verified, problem }: Verdict): (typeof outcomes)[number] {
  if (setUp === 'failed') return 'set-up failed';
  const start = failedCommands.length > 0 ? 'set-up commands failed' : 'set-up finished';
  if (problem) return `${start}, a step failed`;
  if (verified === 0) return `${start}, nothing to verify`;
  return failedCommands.length > 0 ? 'set-up commands failed, all checks passed' : 'passed';
}

export function describeVerdict(verdict: Verdict): string {
  const { failedCommands, verified, passedAtOnce, problem, transcribed } = verdict;
  const notes = [verified > 0 && `${verified} verified`, transcribed && 'transcribed solution'].filter(Boolean);
  return [
    outcomeOf(verdict) + (notes.length > 0 ? ` (${notes.join(', ')})` : ''),
    ...failedCommands.map((command) => `  failed: ${command}`),
    ...passedAtOnce.map((script) => `  warning: ${script} passes without the step's solution`),
    ...(problem ? [`  ${problem}`] : []),
  ].join('\n');
}

export interface Result {
  name: string;
  verdict: Verdict;
  /** The images that it names and that are not bundled. */
  missingImages: string[];
}

export function summarize(results: readonly Result[], nodes: 'hollow' | 'linux'): string {
  const group = (title: string, needsImages: boolean) => {
    const members = results.filter(({ missingImages }) => missingImages.length > 0 === needsImages);
    if (members.length === 0) return [];
    const rows = outcomes.flatMap((outcome) => {
      const names = members.flatMap(({ name, verdict }) => (outcomeOf(verdict) === outcome ? name : []));
      return names.length > 0 || outcome === 'passed'
        ? `  ${names.length} ${outcome}: ${names.join(', ') || 'none'}`
        : [];
    });
    return [`${title}: ${members.length}`, ...rows];
  };
  const warned = results.flatMap(({ name, verdict }) => (verdict.passedAtOnce.length > 0 ? name : []));
  const suggestsLinux = nodes === 'hollow' && results.some(({ verdict }) => verdict.problem);
  return [
    ...group('Scenarios whose images are bundled', false),
    ...group('Scenarios that need an image from the internet', true),
    ...(warned.length > 0 ? [`Warning: a verify script passes without its solution in ${warned.join(', ')}`] : []),
    ...(suggestsLinux ? ['Hollow nodes only simulate containers. If a failed step needs real ones, try --linux.'] : []),
  ].join('\n');
}
