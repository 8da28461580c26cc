// Runs `helm template` or `kubectl kustomize` without a cluster, network access or writes.

import { findCall } from '../../../../base/command/call.ts';
import { UsageError } from '../../../../base/command/errors.ts';
import { Flags } from '../../../../base/command/flags.ts';
import { absolute, home } from '../../../../base/files/path.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import { commonFlags } from '../../../../tools/helm/commands/flags.ts';
import { template } from '../../../../tools/helm/commands/template.ts';
import type { HelmIo } from '../../../../tools/helm/context.ts';
import { command as kustomize } from '../../../../tools/kubectl/commands/kustomize.ts';
import type { KubectlFiles } from '../../../../tools/kubectl/io.ts';
import { globalFlags, Kube } from '../../../../tools/kubectl/kube.ts';
import { createKubeconfig } from '../../../../tools/kubectl/kubeconfig.ts';
import { kubectlClock } from '../../../state/kubectl.ts';
import { pageNow } from '../../../state/page-time.ts';
import type { Target } from './target.ts';

export type Sources = Pick<KubectlFiles, 'read' | 'list'> & Pick<HelmIo, 'filesUnder'>;

export interface Rendering {
  output: string;
  error?: string;
}

const maxOutput = 100_000;
const maxErrorLength = 2000;
const uncommentedLineStart = /^(?=[^#\n])/gm;
const templateStart = /^(?=---\n# Source: )/m;
const offline = () =>
  Promise.reject(new Error('the preview does not download anything. Run the command in the terminal'));

export async function render(target: Target, namespace: string, sources: Sources): Promise<Rendering> {
  let output = '';
  const io: HelmIo = {
    fetch: offline,
    web: offline,
    files: { read: (name) => sources.read(name), list: (name, options) => sources.list(name, options) },
    filesUnder: (directory) => sources.filesUnder(directory),
    stdout: (data) => {
      output += data;
    },
    stderr: (data) => io.stdout(String(data).replace(uncommentedLineStart, '# ')),
    clock: kubectlClock(pageNow),
    config: createKubeconfig(),
    repositoryConfig: '',
    absolute: (path) => absolute(path, home),
    pause: () => undefined,
  };
  const connection = new Flags(globalFlags);
  connection.set(connection.spec('namespace')!, namespace);
  const command = target.tool === 'helm' ? template : kustomize;
  try {
    // With --debug, Helm prints output that is not valid YAML, to which the error's line numbers refer.
    const words = ['--debug', ...target.flags, '--', target.directory];
    const { flags, path, parse } = findCall({ ...command, commands: undefined, globalFlags: commonFlags }, words);
    const usage = (message: string) => new UsageError(path, message);
    const context = { ...parse(), flags, path, usage, io, kube: new Kube(io, connection) };
    await command.run!(context);
    return { output: truncate(output) };
  } catch (failure) {
    const error = messageOf(failure);
    if (error.startsWith('could not find template')) return { output: '' };
    const invalidTemplate = /^YAML parse error on ([^:]+)/.exec(error)?.[1];
    const source = output.split(templateStart).find((each) => each.startsWith(`---\n# Source: ${invalidTemplate}\n`));
    const shortError = error.length > maxErrorLength ? `…${error.slice(-maxErrorLength)}` : error;
    return { output: truncate(source ?? ''), error: shortError };
  }
}

const truncate = (text: string) =>
  text.length > maxOutput
    ? `${text.slice(0, maxOutput)}\n# Truncated. Run the command in the terminal to see the rest.\n`
    : text;
