// How a POSIX process's exit code is formed.

/** Only the low byte of an exit code is kept. */
export const exitCodeMask = 0xff;

/** A process that a signal kills exits with this code plus the signal's number. */
export const signalExitBase = 128;

/** After SIGINT, which Ctrl-C sends. */
export const interruptedExitCode = 130;

/** After SIGKILL. */
export const killedExitCode = 137;
