// kubectl exec and attach: connects the terminal to a new command or to a container's main process.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { bool, duration, text } from '../../../base/command/flags.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { StatusError } from '../cli/errors.ts';
import { fetchInfos, fileFlags, filenamesOf } from '../resource/builder.ts';
import { defaultContainer, podsOfWorkload } from '../resource/pods.ts';
import { attachNotice, runRemote } from '../resource/remote.ts';

const streamFlags = [
  text('container', 'The container name; defaults to the first container.', { short: 'c' }),
  bool('stdin', 'Pass stdin to the container.', { short: 'i' }),
  bool('tty', 'Stdin is a TTY.', { short: 't' }),
  bool('quiet', 'Only print the output of the command.', { short: 'q' }),
  duration('pod-running-timeout', 'How long to wait for a pod to run.', { default: '1m0s' }),
];

async function podOf({ kube, flags }: CommandContext, argument: string | undefined): Promise<Pod> {
  const filenames = flags.has('filename') ? filenamesOf(flags) : [];
  const { infos, errors } = await fetchInfos(
    kube,
    filenames.length > 0 ? { args: [], filenames } : { args: [argument!], defaultType: 'pods' },
  );
  if (errors.length > 0) throw errors[0];
  const info = infos[0]!;
  if (info.resource.kind === 'Pod') return info.object as unknown as Pod;
  const pod = (await podsOfWorkload(kube, info, flags.duration('pod-running-timeout')))[0];
  if (!pod) throw new CliError('timed out waiting for the condition');
  return pod;
}

function containerOf({ kube, flags }: CommandContext, pod: Pod): string {
  const wanted = flags.string('container');
  if (!wanted) return defaultContainer(kube, pod, flags.bool('quiet'));
  const { spec } = pod;
  const all = [...spec.containers, ...(spec.initContainers ?? []), ...(spec.ephemeralContainers ?? [])];
  if (!all.some((each) => each.name === wanted))
    throw new StatusError({
      reason: 'BadRequest',
      message: `container ${wanted} is not valid for pod ${pod.metadata.name}`,
    });
  return wanted;
}

async function runSession(
  context: CommandContext,
  pod: Pod,
  subresource: 'exec' | 'attach',
  command: string[],
): Promise<number> {
  const { kube, flags } = context;
  const { name, namespace } = pod.metadata;
  const phase = pod.status?.phase;
  if (phase === 'Succeeded' || phase === 'Failed') {
    throw new CliError(
      subresource === 'exec'
        ? `cannot exec into a container in a completed pod; current phase is ${phase}`
        : `cannot attach a container in a completed pod; current phase is ${phase}`,
    );
  }
  const container = containerOf(context, pod);
  let tty = flags.bool('tty');
  const stdin = flags.bool('stdin') ? kube.io.stdin : undefined;
  if (subresource === 'attach') {
    // Attaching cannot change whether the process has a TTY.
    const all = [...pod.spec.containers, ...(pod.spec.initContainers ?? []), ...(pod.spec.ephemeralContainers ?? [])];
    const containerHasTty = all.find((each) => each.name === container)?.tty === true;
    if (tty && !containerHasTty && !flags.bool('quiet'))
      kube.err(`error: Unable to use a TTY - container ${container} did not allocate one\n`);
    tty = containerHasTty && stdin !== undefined;
  }
  if (tty && (!kube.io.tty || !stdin)) {
    kube.err('Unable to use a TTY - input is not a terminal or the right kind of file\n');
    tty = false;
  }
  if (subresource === 'attach' && !flags.bool('quiet')) kube.err(attachNotice);
  kube.io.quoting?.({ namespace: namespace ?? kube.namespace, pod: name ?? '', command });
  const code = await runRemote(kube, {
    path: apiPath`/api/v1/namespaces/${namespace}/pods/${name}/${subresource}`,
    query: { command, container, stdin: stdin !== undefined, stdout: true, stderr: !tty, tty },
    stdin,
    tty,
  });
  if (code !== 0 && subresource === 'exec') throw new PlainError(`command terminated with exit code ${code}`, code);
  const isResumable = subresource === 'attach' && flags.bool('stdin') && tty && pod.spec.restartPolicy === 'Always';
  if (isResumable && !flags.bool('quiet')) {
    kube.err(
      `Session ended, resume using '${context.path} ${name} -c ${container} -i -t' command when the pod is running\n`,
    );
  }
  return code;
}

export const exec: Command = {
  use: 'exec (POD | TYPE/NAME) [-c CONTAINER] [flags] -- COMMAND [args...]',
  short: 'Execute a command in a container',
  arguments: 'pod-or-type',
  flags: [...streamFlags, ...fileFlags('exec into').filter((spec) => spec.name === 'filename')],
  async run(context) {
    const { args, dashAt, flags } = context;
    const fromFile = flags.changed('filename');
    if (!args[0] && !fromFile) throw new CliError('pod, type/name or --filename must be specified');
    const podArgumentCount = fromFile ? 0 : 1;
    const command = args.slice(dashAt >= 0 ? dashAt : podArgumentCount);
    if (dashAt < 0 && command.length > 0) {
      throw new CliError(
        "exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead\nSee 'kubectl exec -h' for help and examples",
      );
    }
    if (dashAt === 0 && !fromFile) throw new CliError('pod, type/name or --filename must be specified');
    if (command.length === 0) throw new CliError('you must specify at least one command for the container');
    return await runSession(context, await podOf(context, args[0]), 'exec', command);
  },
};

export const attach: Command = {
  use: 'attach (POD | TYPE/NAME) -c CONTAINER',
  short: 'Attach to a running container',
  long: 'Attach to a process that is already running inside an existing container.',
  arguments: 'pod-or-type',
  flags: [
    ...streamFlags,
    text('detach-keys', 'The key sequence that detaches from the container.', { default: 'ctrl-p,ctrl-q' }),
  ],
  ignoredFlags: { 'detach-keys': 'detach sequences are not supported' },
  async run(context) {
    const { args } = context;
    if (args.length === 0) throw new CliError('at least 1 argument is required for attach');
    if (args.length > 2)
      throw new CliError(
        `expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw ${args.length}: [${args.join(' ')}]`,
      );
    return await runSession(context, await podOf(context, args.join('/')), 'attach', []);
  },
};
