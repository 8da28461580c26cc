// kubectl completion, so that documented setup commands work. The terminal has built-in completion and needs no script.

import type { Command } from '../cli/command.ts';

const shells = ['bash', 'zsh', 'fish', 'powershell'];

export const command: Command = {
  use: 'completion SHELL',
  short: 'Output shell completion code for the specified shell (bash, zsh, fish, or powershell)',
  arguments: 'none',
  async run({ kube, args, usage }) {
    if (args.length === 0) throw usage('Shell not specified.');
    if (args.length > 1) throw usage('Too many arguments. Expected only the shell type.');
    if (!shells.includes(args[0]!)) throw usage(`Unsupported shell type ${JSON.stringify(args[0])}.`);
    kube.out('# This terminal completes kubectl by itself: press Tab.\n');
    return 0;
  },
};
