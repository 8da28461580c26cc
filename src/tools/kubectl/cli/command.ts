// Command dispatch, flag parsing, help and usage errors, following kubectl's use of cobra. Commands load on first use.

import { CliError, UsageError } from '../../../base/command/errors.ts';
import { type FlagSpec, Flags } from '../../../base/command/flags.ts';
import type { CommandNode } from '../../../base/command/tree.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import type { Kube } from '../kube.ts';
import { ignoredGlobalFlags } from '../kube.ts';
import { causeOf, recordFlag } from './record.ts';

export interface CommandContext {
  kube: Kube;
  flags: Flags;
  args: string[];
  /** The number of arguments before `--`; -1 without it. */
  dashAt: number;
  /** "kubectl create deployment": for usage errors. */
  path: string;
  usage(message: string): UsageError;
}

/** What completion of an argument offers. */
export type ArgumentKind =
  'resource' | 'type' | 'name:pods' | 'name:nodes' | 'file' | 'none' | 'pod-or-type' | 'context' | 'workload';

export interface Command extends CommandNode {
  commands?: Command[];
  /** Upstream's flags that have no effect here, with the reason. Using one prints a warning. */
  ignoredFlags?: Record<string, string>;
  /** Takes --record. */
  records?: true;
  arguments?: ArgumentKind;
  /** For groups that print their help to stdout when run without a subcommand: the exit code. */
  helpCode?: number;
  /** Resolves with the exit code. */
  run?(context: CommandContext): Promise<number | undefined>;
}

/** A command that is not loaded yet. */
export interface CommandEntry {
  name: string;
  aliases?: string[];
  short: string;
  group: string;
  load(): Promise<Command>;
}

export const loadHelp = () => loadModule(() => import('../help/help-text.ts'));

function whyIgnored(name: string, command: Command, flags: Flags): string | undefined {
  if (!command.flags?.some((spec) => spec.name === name)) return ignoredGlobalFlags[name];
  const sendsRawRequest = flags.spec('raw')?.kind === 'string' && flags.string('raw');
  if (sendsRawRequest && !['raw', 'filename', 'output'].includes(name))
    return '--raw sends the request as it is written';
  if (name === 'field-selector' && (flags.changed('filename') || flags.changed('kustomize')))
    return 'it does not filter the objects of manifests';
  return command.ignoredFlags?.[name];
}

/** Parses flags, handles --help, and runs the command. */
export async function execute(
  kube: (flags: Flags) => Promise<Kube>,
  found: { command: Command; path: string[]; args: string[] },
  globals: FlagSpec[],
  print: (text: string) => void,
  printError: (text: string) => void,
): Promise<number> {
  const { command, path } = found;
  const commandPath = path.join(' ');
  const helpText = async () => (await loadHelp()).helpText(command, commandPath);
  const help: FlagSpec = { name: 'help', short: 'h', kind: 'bool', bare: 'true', usage: 'Help for this command' };
  const own = [...(command.flags ?? []), ...(command.records ? [recordFlag] : [])];
  const taken = new Set(own.flatMap((spec) => [spec.name, spec.short]));
  const flags = new Flags([
    ...own,
    ...globals.filter((spec) => !taken.has(spec.name) && !(spec.short && taken.has(spec.short))),
    help,
  ]);
  let parsed: { args: string[]; dashAt: number };
  try {
    parsed = flags.parse(found.args);
  } catch (error) {
    if (error instanceof CliError) throw new CliError(`${error.message}\nSee '${commandPath} --help' for usage.`);
    throw error;
  }
  if (flags.bool('help')) {
    print(await helpText());
    return 0;
  }
  for (const [name] of flags.given) {
    const { deprecated } = flags.spec(name) ?? {};
    if (deprecated) printError(`Flag --${name} has been deprecated, ${deprecated}\n`);
    const reason = whyIgnored(name, command, flags);
    if (reason) printError(`Warning: --${name} is ignored: ${reason}\n`);
  }
  const usage = (message: string) => new UsageError(commandPath, message);
  if (!command.run) {
    if (parsed.args.length > 0) throw usage(`unknown command ${JSON.stringify(parsed.args.join(' '))}`);
    if (command.helpCode === undefined) printError(await helpText());
    else print(await helpText());
    return command.helpCode ?? 1;
  }
  const missing = own
    .filter((spec) => spec.required && !flags.changed(spec.name))
    .map((spec) => JSON.stringify(spec.name));
  if (missing.length > 0) throw new CliError(`required flag(s) ${missing.join(', ')} not set`);
  const client = await kube(flags);
  if (command.records && flags.bool('record')) client.changeCause = causeOf(commandPath, parsed.args, flags);
  const code = await command.run({ kube: client, flags, path: commandPath, usage, ...parsed });
  const { warningCount } = client.client;
  if (flags.bool('warnings-as-errors') && warningCount > 0 && !code)
    throw new CliError(`${warningCount} warning${warningCount > 1 ? 's' : ''} received`);
  return code ?? 0;
}
