// The errors with which `whatif` refuses its input. Their messages are for the user.

/** The input is invalid or too large. */
export class InputError extends Error {}

/** The input has neither a workload nor a Service. */
export class NothingToTestError extends InputError {}

/** The cluster did not respond, so nothing is known about its objects. */
export class UnreadableClusterError extends Error {
  constructor(problem: string, options?: ErrorOptions) {
    const sentence = problem.replace(/\.$/, '');
    super(`${sentence}. To test manifests without a cluster, run whatif -f FILE --nodes=3 in the terminal.`, options);
  }
}
