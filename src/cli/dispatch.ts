// Parses a command line of `drydock`, and runs its subcommand.

import { findCall } from '../base/command/call.ts';
import { CliError } from '../base/command/errors.ts';
import type { Flags } from '../base/command/flags.ts';
import { messageOf } from '../base/lib/errors.ts';
import { version } from '../base/lib/version.ts';
import { type Call, type Command, drydock } from './commands.ts';

/** Sets the call's flags, and returns its operands. Throws CliError. */
function parse(call: ReturnType<typeof findCall<Command>>): Pick<Call, 'args' | 'hasCommand'> {
  const { command, flags, path } = call;
  const { args, dashAt } = call.parse(undefined, (message) => new CliError(message));
  if (command.commands && args.length > 0) throw new CliError(`unknown command "${args[0]}" for "${path}"`);
  if (flags.bool('help')) return { args };
  // Otherwise `--course $UNSET --offline` would drop --offline.
  const [name] = flags.given.find(([, value]) => value.startsWith('--')) ?? [];
  if (name) throw new CliError(`flag needs an argument: --${name}`);
  const hasCommand = dashAt !== -1;
  if (command.runsCommand && (hasCommand || !command.arity))
    return { args: commandAfterDash(args, dashAt), hasCommand };
  const [min, max] = command.arity ?? [0, 0];
  if (args.length > max) throw new CliError(`unexpected argument "${args[max]}": expected drydock ${command.use}`);
  if (args.length < min) throw new CliError(`missing argument: expected drydock ${command.use}`);
  // An unset variable in a script must not select the current folder.
  if (args.includes('')) throw new CliError('an argument is empty');
  return { args };
}

function commandAfterDash(args: string[], dashAt: number): string[] {
  if (dashAt !== 0 && args.length > 0) throw new CliError(`unexpected argument "${args[0]}": a command must follow --`);
  // With an unset variable, a script would otherwise serve forever.
  if (dashAt === 0 && !args[0]) throw new CliError('missing command after --');
  return args;
}

/** For the callers that start a subcommand themselves, such as `npm start`. Throws if the words are invalid. */
export function parseFlags(words: string[]): Flags {
  const call = findCall(drydock, words);
  parse(call);
  return call.flags;
}

/** Refuses a subcommand, whose flags have other defaults. */
export function parsePageFlags(words: string[]): Flags {
  const [subcommand] = findCall(drydock, words).subcommands;
  if (subcommand) throw new CliError(`unexpected argument "${subcommand}"`);
  return parseFlags(words);
}

/** Exits the process on an error. A CliError stands for bad usage. */
export async function dispatch(words: string[], entry: URL): Promise<void> {
  const call = findCall(drydock, words);
  const { command, flags, path } = call;
  try {
    const operands = parse(call);
    if (flags.bool('help')) console.log([call.help(), ...(command.notes ?? [])].join('\n').trimEnd());
    else if (flags.bool('version')) console.log(version);
    else await command.run({ flags, ...operands, entry });
  } catch (error) {
    if (error instanceof CliError) {
      console.error(`${path}: ${error.message.replace(/\.$/, '')}. See ${path} --help.`);
      process.exit(command.usageExitCode ?? 1);
    }
    console.error(`drydock: ${messageOf(error)}`);
    process.exit(1);
  }
}
