// The errors with which `whatif` refuses its input. Their messages are for the user.

/** The input is invalid or too large. */
export class InputError extends Error {}

/** The input has neither a workload nor a Service. */
export class NothingToTestError extends InputError {}
