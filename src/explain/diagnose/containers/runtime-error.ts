// Unwraps the errors of crun and runc, and those of a shell that they start.

const executableNotFound =
  /executable file `(?<crun>.*)` not found|exec: "(?<runc>.*)": (?:executable file not found|stat .*no such file)/s;
const unknownCommand = /^\S*sh: (?:(?:line )?\d+: )?(?<name>\S+): (?:command )?not found\s*$/m;
const execDenied = /exec.*(?:permission denied|not executable)/is;
const runtimeErrorPrefix = /^.*(?:crun \w+ failed|unable to start container process|OCI runtime \w+ failed): /s;

/** The runtime's innermost error, without the wrapping. */
export const innermost = (message: string): string => message.replace(runtimeErrorPrefix, '').replace(/: unknown$/, '');

export const isExecDenied = (message: string): boolean => execDenied.test(innermost(message));

/** The program that a runtime did not find, from crun's or runc's error. */
export function missingExecutable(message: string): string | undefined {
  const { crun, runc } = executableNotFound.exec(message)?.groups ?? {};
  return crun || runc || undefined;
}

/** The program that a runtime or a shell did not find, from the output of a command. */
export const missingCommand = (output: string): string | undefined =>
  missingExecutable(output) ?? unknownCommand.exec(output)?.groups?.name;
