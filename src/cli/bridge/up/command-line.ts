// How and where the user runs Drydock.

/** npm sets these variables for its scripts. */
function isInClone(): boolean {
  const { npm_package_name: packageName, npm_lifecycle_event: script = '' } = process.env;
  return packageName === 'drydock' && ['start', 'serve'].includes(script);
}

/** A subcommand, for a message. */
export const commandLine = (subcommand: string): string => `${isInClone() ? 'npm start --' : 'drydock'} ${subcommand}`;

/** The user's current folder. npm runs its scripts in the clone. */
export const userDirectory = (): string => (isInClone() && process.env['INIT_CWD']) || process.cwd();
