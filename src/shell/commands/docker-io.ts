// Gives Docker and Compose the shell's streams, files and variables.

import type { DockerIo } from '../../tools/docker/io.ts';
import { type CommandContext, type ShellIo, stdoutIsTty } from '../command.ts';
import { listerOf } from './curl/published-hosts.ts';

export function dockerIo(io: ShellIo, shell: CommandContext): DockerIo {
  return {
    ...io,
    cwd: shell.state.folder,
    stdoutIsTty: stdoutIsTty(shell),
    environment: () => shell.state.environment(),
    variable: (name) => shell.state.get(name),
    listServices: () => listerOf(io)('/api/v1/services'),
  };
}
