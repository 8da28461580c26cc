// kubectl run: creates a pod from an image, attaches with -it, and deletes it afterwards with --rm.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { array, bool, duration, text } from '../../../base/command/flags.ts';
import { timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import { deletionOf } from '../apply/prune.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { isNotFound } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import { dryRunFlag, dryRunOf, outputOf, printFlags } from '../print/printer.ts';
import { join, printLog } from '../resource/attach.ts';
import { fileFlags } from '../resource/builder.ts';
import { deletionFlags, fieldManagerFlag } from '../resource/helper.ts';
import { parseLabels } from '../resource/label-text.ts';
import { deadline, watchObject } from '../resource/watching.ts';
import { createGenerated, overridden, overrideFlags, submitGenerated } from './create.ts';

const exitCodeTimeoutMs = 60_000;

const integerSyntax = /^[-+]?\d+$/;

function podOf({ flags, args }: CommandContext): KubeObject {
  const name = args[0]!;
  const words = args.slice(1);
  const env = flags.list('env').map((each) => {
    const at = each.indexOf('=');
    if (at <= 0) throw new CliError(`invalid env: ${each}`);
    return { name: each.slice(0, at), value: each.slice(at + 1) };
  });
  const stdin = flags.bool('stdin');
  const port = flags.string('port');
  if (port && !integerSyntax.test(port))
    throw new CliError(`strconv.Atoi: parsing ${JSON.stringify(port)}: invalid syntax`);
  const pull = flags.string('image-pull-policy');
  const annotations = Object.fromEntries(
    flags.list('annotations').map((each) => {
      const at = each.indexOf('=');
      if (at < 0) throw new CliError(`invalid annotations format: ${each}`);
      return [each.slice(0, at), each.slice(at + 1)];
    }),
  );
  const wordsField = flags.bool('command') ? 'command' : 'args';
  const container = {
    name,
    image: flags.string('image'),
    resources: {},
    ...(env.length > 0 ? { env } : {}),
    ...(port ? { ports: [{ containerPort: Number(port) }] } : {}),
    ...(words.length > 0 ? { [wordsField]: words } : {}),
    ...(pull ? { imagePullPolicy: pull } : {}),
    ...(stdin ? { stdin: true, stdinOnce: !flags.bool('leave-stdin-open') } : {}),
    ...(flags.bool('tty') ? { tty: true } : {}),
    ...(flags.bool('privileged') ? { securityContext: { privileged: true } } : {}),
  };
  const pod: KubeObject = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      labels: flags.string('labels') ? parseLabels(flags.string('labels')) : { run: name },
      ...(Object.keys(annotations).length > 0 ? { annotations } : {}),
    },
    spec: { containers: [container], dnsPolicy: 'ClusterFirst', restartPolicy: flags.string('restart') },
    status: {},
  };
  return overridden(pod, flags);
}

const isRunning = ({ status }: Pod): boolean =>
  status?.phase === 'Running' && (status.containerStatuses ?? []).some(({ state }) => state?.running);

/** Watches the pod until it is running or its container has terminated at least once. */
async function waitForStart({ kube, flags }: CommandContext, name: string): Promise<Pod> {
  const resource = await kube.discovery.find('pods');
  // At least 1 ms, because `deadline` takes 0 to mean no timeout.
  const timeoutMs = Math.max(flags.duration('pod-running-timeout'), 1);
  const timer = deadline(kube, timeoutMs, () => [
    { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: kube.namespace, name } },
  ]);
  try {
    for await (const { object } of watchObject(kube, { resource, namespace: kube.namespace, name }, timer.signal)) {
      if (!object) throw new CliError(`pods ${JSON.stringify(name)} not found`);
      const pod = object as unknown as Pod;
      const { phase, containerStatuses = [] } = pod.status ?? {};
      const ended = containerStatuses.some(({ state, lastState }) => state?.terminated ?? lastState?.terminated);
      if (isRunning(pod) || ended || phase === 'Succeeded' || phase === 'Failed') return pod;
    }
  } finally {
    timer.cancel();
  }
  throw new CliError('timed out waiting for the condition');
}

async function exitCode({ kube }: CommandContext, name: string): Promise<number> {
  const resource = await kube.discovery.find('pods');
  const timer = timeoutSignal(kube.io.clock, exitCodeTimeoutMs);
  try {
    for await (const { object } of watchObject(kube, { resource, namespace: kube.namespace, name }, timer.signal)) {
      const pod = object as unknown as Pod | undefined;
      if (!pod || pod.status?.phase === 'Succeeded') return 0;
      const ended = pod.status?.containerStatuses?.[0]?.state?.terminated;
      if (pod.status?.phase === 'Failed' && ended) return ended.exitCode;
    }
  } finally {
    timer.cancel();
  }
  return 0;
}

async function attachTo(context: CommandContext, pod: Pod): Promise<number> {
  const { kube, flags } = context;
  const { name } = pod.metadata;
  const place = { namespace: kube.namespace, pod: name ?? '', container: name ?? '' };
  if (isRunning(pod)) await join(context, place);
  else await printLog(kube, place);
  if (flags.string('restart') === 'Always') {
    if (flags.bool('tty') && flags.bool('stdin') && !flags.bool('rm')) {
      kube.out(
        `Session ended, resume using 'kubectl attach ${name} -c ${name} -i -t' command when the pod is running\n`,
      );
    }
    return 0;
  }
  return await exitCode(context, name);
}

/** Deletes the pod, and its Service if any, for --rm. */
async function deleteCreated({ kube, flags }: CommandContext, name: string): Promise<void> {
  const deletion = {
    method: 'DELETE',
    body: deletionOf(flags),
    // A signal that never aborts, so that the deletion is also sent after Ctrl-C.
    signal: new AbortController().signal,
  };
  for (const kind of flags.bool('expose') ? ['pod', 'service'] : ['pod']) {
    const what = `${kind} ${JSON.stringify(name)}`;
    try {
      await kube.client.json(apiPath`/api/v1/namespaces/${kube.namespace}/${`${kind}s`}/${name}`, deletion);
      if (!flags.bool('quiet')) kube.out(`${what} deleted from ${kube.namespace} namespace\n`);
    } catch (error) {
      // The exit code stays the container's.
      if (!isNotFound(error)) kube.err(`warning: ${what} was not deleted: ${messageOf(error)}\n`);
    }
  }
}

const noFiles = 'run generates its pod; use kubectl apply for manifests';

export const command: Command = {
  use: 'run NAME --image=image [--env="key=value"] [--port=port] [--dry-run=server|client] [--overrides=inline-json] [--command] -- [COMMAND] [args...]',
  short: 'Run a particular image on the cluster',
  long: 'Create and run a particular image in a pod.',
  arguments: 'none',
  records: true,
  flags: [
    ...printFlags,
    dryRunFlag,
    fieldManagerFlag('kubectl-run'),
    text('image', 'The image for the container to run.', { required: true }),
    text('image-pull-policy', "The image pull policy for the container; the server's default when omitted."),
    text('restart', 'The restart policy for this Pod: Always, OnFailure, Never.', { default: 'Always' }),
    text('labels', 'Comma separated labels to apply to the pod.', { short: 'l' }),
    text('port', 'The port that this container exposes.'),
    ...overrideFlags,
    array('env', 'Environment variables to set in the container.'),
    array('annotations', 'Annotations to apply to the pod.'),
    bool('command', 'The words after -- are the command, not its arguments.'),
    bool('stdin', 'Keep stdin open on the container.', { short: 'i' }),
    bool('tty', 'Allocate a TTY for the container.', { short: 't' }),
    bool('attach', 'Wait for the pod to run, then attach to it.'),
    bool('leave-stdin-open', 'Leave stdin open after the first attach ends.'),
    bool('rm', 'Delete the pod after it exits; only with attached containers.'),
    bool('quiet', 'Suppress prompt messages.', { short: 'q' }),
    bool('privileged', 'Run the container in privileged mode.'),
    bool('expose', 'Create a ClusterIP service for the pod; requires --port.'),
    bool('save-config', 'Keep the configuration in an annotation, for a later apply.'),
    ...fileFlags('replace'),
    ...deletionFlags,
    text('detach-keys', 'The key sequence that detaches from the container.', { default: 'ctrl-p,ctrl-q' }),
    duration('pod-running-timeout', 'How long to wait for the pod to run.', { default: '1m0s' }),
  ],
  ignoredFlags: {
    filename: noFiles,
    kustomize: noFiles,
    recursive: noFiles,
    force: 'use --grace-period=0 with --rm',
    timeout: '--rm does not wait for the deletion',
    wait: '--rm does not wait for the deletion',
    'detach-keys': 'detach sequences are not supported',
  },
  async run(context) {
    const { kube, flags, args, usage } = context;
    if (args.length === 0) throw usage('NAME is required for run');
    const restart = flags.string('restart');
    if (!['Always', 'OnFailure', 'Never'].includes(restart)) throw usage(`invalid restart policy: ${restart}`);
    if (!flags.string('image')) throw new CliError('--image is required');
    const image = parseImageReference(flags.string('image'));
    if ('error' in image)
      throw new CliError(`Invalid image name ${JSON.stringify(flags.string('image'))}: ${image.error}`);
    const interactive = flags.bool('stdin') || flags.bool('tty');
    const attach = flags.changed('attach') ? flags.bool('attach') : interactive;
    const dryRun = dryRunOf(kube, flags);
    if (flags.bool('tty') && !flags.bool('stdin'))
      throw usage('-i/--stdin is required for containers with -t/--tty=true');
    if (flags.bool('expose') && !flags.string('port')) throw usage('--port must be set when exposing a service');
    if (attach && dryRun !== 'none')
      throw usage(
        "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)",
      );
    if (flags.bool('rm') && !attach) throw usage('--rm should only be used for attached containers');
    const pod = podOf(context);
    const name = pod.metadata.name ?? '';
    const namespaced = true;
    // The pod is created first, so that a rejected one leaves no Service behind.
    const printPod = await submitGenerated(context, pod, namespaced);
    if (flags.bool('expose')) {
      const port = Number(flags.string('port'));
      const service = {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name },
        spec: { ports: [{ port, protocol: 'TCP', targetPort: port }], selector: pod.metadata.labels ?? {} },
        status: { loadBalancer: {} },
      };
      await createGenerated(context, service, namespaced);
      // Upstream prints two separators between the Service and the pod.
      if (outputOf(flags).format === 'yaml') kube.out('---\n---\n');
    }
    if (!attach) {
      printPod();
      return 0;
    }
    let code = 0;
    try {
      code = await attachTo(context, await waitForStart(context, name));
    } finally {
      if (flags.bool('rm')) await deleteCreated(context, name);
    }
    if (code !== 0) throw new PlainError('', code);
    return 0;
  },
};
