// The conformance tests that fail. Each reason is a change in Kubernetes, or a limit in docs/differences.md.

export interface KnownFailure {
  /** The test's name, without its leading and trailing tags. */
  test: string;
  reason: string;
  /** It passes on an idle machine, so neither result is unexpected. */
  onlyUnderLoad?: true;
}

export const knownFailures: KnownFailure[] = [];
