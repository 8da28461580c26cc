// Commands that consist of phases, which can be skipped or run alone. Upstream: cmd/kubeadm/app/cmd/phases/workflow.

import { type FlagSpec, strings } from '../../../base/command/flags.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import type { Command, CommandContext } from '../../kubectl/cli/command.ts';

export interface Phase<Data> {
  name: string;
  short: string;
  /** Subphases, which run after this phase's own `run`. */
  phases?: Phase<Data>[];
  run?(data: Data): Promise<void>;
}

interface Workflow<Data> extends Pick<Command, 'use' | 'short' | 'examples'> {
  /** Each phase's command accepts them too. */
  flags: FlagSpec[];
  phases: Phase<Data>[];
  /** `phase` is set if only that phase runs, such as "certs/ca". */
  load(context: CommandContext, phase?: string): Promise<Data>;
  /** The default of --skip-phases. */
  skipped?(data: Data): string[] | undefined;
  /** Follows the last phase, unless a phase is run alone. */
  done?(data: Data): void | Promise<void>;
}

/** Lists phases and their subphases in order, named by their paths, such as "certs/ca". */
const flatten = <Data>(phases: Phase<Data>[] = [], prefix = ''): Phase<Data>[] =>
  phases.flatMap((phase) => [
    { ...phase, name: prefix + phase.name },
    ...flatten(phase.phases, `${prefix}${phase.name}/`),
  ]);

export function phasedCommand<Data>({ phases, flags, load, skipped, done, ...command }: Workflow<Data>): Command {
  const all = flatten(phases);
  // What follows the command's name in its usage, such as " [version]".
  const operands = command.use.replace(/^\S+/, '');

  function unskippedPhases({ flags }: CommandContext, data: Data): Phase<Data>[] {
    const skip = flags.changed('skip-phases') ? flags.list('skip-phases') : (skipped?.(data) ?? []);
    const invalid = skip.find((name) => !all.some((phase) => phase.name === name));
    if (invalid !== undefined) throw new Error(`invalid phase name: ${invalid}`);
    return all.filter(({ name }) => !skip.some((parent) => isWithin(name, parent)));
  }

  async function run(context: CommandContext, only?: string): Promise<undefined> {
    const data = await load(context, only);
    const selected = only ? all.filter(({ name }) => isWithin(name, only)) : unskippedPhases(context, data);
    for (const { name, run } of selected) {
      context.kube.signal?.throwIfAborted();
      await run?.(data).catch(wrapError(`error execution phase ${name}`));
    }
    if (!only) await done?.(data);
  }

  function commandOf({ name, short, phases }: Phase<Data>, path: string): Command {
    if (!phases) return { use: name + operands, short, flags, run: (context) => run(context, path) };
    const children = phases.map((phase) => commandOf(phase, `${path}/${phase.name}`));
    const runAll = commandOf({ name: 'all', short: 'Run all of these' }, path);
    return { use: name, short, commands: [runAll, ...children] };
  }

  return {
    ...command,
    flags: [...flags, strings('skip-phases', 'The phases to skip, such as addon/kube-proxy')],
    commands: [{ use: 'phase', short: 'Run one phase', commands: phases.map((each) => commandOf(each, each.name)) }],
    run: (context) => run(context),
  };
}
