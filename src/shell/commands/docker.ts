// Registers `docker` and `podman`, which src/tools/docker implements. Their `compose` subcommand is loaded on first use.

import { loadModule } from '../../base/env/load-module.ts';
import { commandTree, type Program, runDocker } from '../../tools/docker/commands/root.ts';
import type { ShellCommand } from '../command.ts';
import { clientCommand } from './cluster-cli.ts';
import { dockerIo } from './docker-io.ts';

const loadCompose = () => loadModule(() => import('../../tools/compose/commands/root.ts'));

const composePlugin = {
  use: 'compose',
  short: 'Run the services of a Compose file',
  load: async () => (await loadCompose()).completionTree,
};

function containerCli(program: Program): ShellCommand {
  const root = commandTree(program, [composePlugin]);
  return clientCommand(root, async (words, io, shell) => {
    if (words[0] !== 'compose') return runDocker(root, words, dockerIo(io, shell));
    const { runCompose } = await loadCompose();
    return runCompose(words.slice(1), dockerIo(io, shell), program === 'podman');
  });
}

export const docker = containerCli('docker');
export const podman = containerCli('podman');
