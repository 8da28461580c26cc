// etcdctl's exit codes.

import { CliError } from '../../base/command/errors.ts';

const badArgsCode = 128;

const withCode = (code: number) => (message: string) => new CliError(message, code);

export const badConnection = withCode(2);
export const invalidInput = withCode(3);
export const badFeature = withCode(4);
export const interrupted = withCode(5);
export const badArgs = withCode(badArgsCode);

export const isBadArgs = (error: unknown): boolean => error instanceof CliError && error.exitCode === badArgsCode;
