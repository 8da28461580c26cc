// kubectl port-forward. A page cannot listen on a port, so the port is available only to the preview and this
// terminal's curl.

import { CliError } from '../../../base/command/errors.ts';
import { duration, strings } from '../../../base/command/flags.ts';
import type { Container, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { at } from '../object.ts';
import { fetchInfos, type Info } from '../resource/builder.ts';
import { podsOfWorkload } from '../resource/pods.ts';
import { toStatusError } from '../rest/client.ts';

const firstAutomaticPort = 40_000;

/** Four dotted numbers, or anything with a colon, which is taken for IPv6. */
const looksLikeIp = /^\d+(\.\d+){3}$|:/;

interface ServicePort {
  name?: string;
  port: number;
  targetPort?: number | string;
}

function containerPort(pod: Pod, name: string): number {
  const ports = pod.spec.containers.flatMap((container: Container) => container.ports ?? []);
  const found = ports.find((port) => port.name === name);
  if (!found) throw new CliError(`Pod '${pod.metadata.name}' does not have a named port '${name}'`);
  return found.containerPort;
}

/** Resolves `[LOCAL:]REMOTE`. The local port is 0 if any free one will do, as in `:80`. */
function resolvePorts(spec: string, pod: Pod, info: Info): { local: number; podPort: number } {
  const colon = spec.lastIndexOf(':');
  const remote = spec.slice(colon + 1);
  let target: number | string = /^\d+$/.test(remote) ? Number(remote) : remote;
  let servicePort: number | undefined;
  if (info.resource.kind === 'Service') {
    const ports = (at(info.object, 'spec', 'ports') ?? []) as unknown as ServicePort[];
    const found = ports.find((each) => each.port === target || each.name === target);
    if (!found) throw new CliError(`Service ${info.name} does not have a service port ${remote}`);
    servicePort = found.port;
    target = found.targetPort ?? found.port;
  }
  const podPort = typeof target === 'number' ? target : containerPort(pod, target);
  const local = colon < 0 ? (servicePort ?? podPort) : Number(spec.slice(0, colon));
  return { local, podPort };
}

const freePort = (ports: ReadonlyMap<number, unknown>): number => {
  let port = firstAutomaticPort;
  while (ports.has(port)) port++;
  return port;
};

const stopped = (signal: AbortSignal | undefined): Promise<void> =>
  new Promise((resolve) => {
    if (!signal || signal.aborted) resolve();
    signal?.addEventListener('abort', () => resolve(), { once: true });
  });

/** The page forwards the traffic with its own credentials, so any other user's permission is checked here. */
async function authorize(kube: Kube, { metadata: { namespace, name } }: Pod): Promise<void> {
  if (Object.keys(await kube.credentials()).length === 0) return;
  const response = await kube.client.send(apiPath`/api/v1/namespaces/${namespace}/pods/${name}/portforward`, {
    method: 'POST',
  });
  if (response.status === 403)
    throw new CliError(`error upgrading connection: ${(await toStatusError(response, 'POST')).message}`);
  await response.body?.cancel();
}

/** Whether the pod has ended, or was deleted or replaced. Error responses other than 404 count as not gone. */
async function isGone(kube: Kube, { metadata: { namespace, name, uid } }: Pod): Promise<boolean> {
  const response = await kube.client.send(apiPath`/api/v1/namespaces/${namespace}/pods/${name}`, { method: 'GET' });
  const current = (await response.json()) as Pod;
  if (!response.ok) return response.status === 404;
  return current.metadata.uid !== uid || isPodTerminal(current);
}

export const command: Command = {
  use: 'port-forward TYPE/NAME [options] [LOCAL_PORT:]REMOTE_PORT [...[LOCAL_PORT_N:]REMOTE_PORT_N]',
  short: 'Forward one or more local ports to a pod',
  long: 'Forward a port of a pod. In a page there is no local port to listen on: the port opens in the browser preview, and curl in the terminal finds it on localhost.',
  arguments: 'pod-or-type',
  flags: [
    strings(
      'address',
      "Addresses to listen on, separated by commas. With 0.0.0.0 the port is also open at the nodes' addresses.",
      { default: 'localhost' },
    ),
    duration('pod-running-timeout', 'How long to wait for a pod to run.', { default: '1m0s' }),
  ],
  async run({ kube, args, flags, usage }) {
    if (args.length < 2) throw usage('TYPE/NAME and list of ports are required for port-forward');
    const { infos, errors } = await fetchInfos(kube, { args: [args[0]!], defaultType: 'pods' });
    throwAll(errors);
    const info = infos[0]!;
    const pod =
      info.resource.kind === 'Pod'
        ? (info.object as unknown as Pod)
        : (await podsOfWorkload(kube, info, flags.duration('pod-running-timeout')))[0];
    if (!pod) throw new CliError('timed out waiting for the condition');
    if (pod.status?.phase !== 'Running')
      throw new CliError(
        `unable to forward port because pod is not running. Current status=${pod.status?.phase ?? ''}`,
      );
    await authorize(kube, pod);
    const addresses = flags.list('address').flatMap((each) => (each === 'localhost' ? ['127.0.0.1', '::1'] : each));
    const invalid = addresses.find((each) => !looksLikeIp.test(each));
    if (invalid !== undefined) throw new CliError(`${invalid} is not a valid IP`);
    const { ports } = kube.io;
    const opened: number[] = [];
    // Like kubectl, it notices the loss of its pod at the next connection.
    const lost = new AbortController();
    const accept = async () => {
      if (await isGone(kube, pod).catch(() => false)) lost.abort();
      return !lost.signal.aborted;
    };
    const forwards = args.slice(1).map((spec) => resolvePorts(spec, pod, info));
    for (const { local, podPort } of forwards) {
      if (ports) {
        const localPort = local || freePort(ports);
        if (ports.has(localPort))
          throw new CliError(
            `unable to listen on any of the requested ports: [{${localPort} ${podPort}}]: address already in use`,
          );
        ports.set(localPort, {
          kind: 'pod',
          namespace: pod.metadata.namespace ?? '',
          pod: pod.metadata.name,
          port: podPort,
          addresses,
          accept,
        });
        opened.push(localPort);
        for (const each of addresses)
          kube.out(`Forwarding from ${each.includes(':') ? `[${each}]` : each}:${localPort} -> ${podPort}\n`);
        // A background job must not take the focus from the terminal.
        const quietly = kube.io.tty === undefined;
        const target = { namespace: pod.metadata.namespace ?? '', pod: pod.metadata.name, port: podPort };
        await kube.io.preview?.({ ...target, quietly });
        if (quietly && kube.io.preview) kube.io.hint?.(`Open the Preview tab to browse port ${localPort}.`);
        continue;
      }
      const where = await kube.io.preview?.({
        namespace: pod.metadata.namespace ?? '',
        pod: pod.metadata.name,
        port: podPort,
      });
      if (!kube.io.preview) {
        throw new CliError(
          `cannot listen on localhost:${local}: a page has no ports of its own. Port ${podPort} of pod ${pod.metadata.name} can be opened in the browser preview`,
        );
      }
      kube.out(`Forwarding from ${where ?? 'the browser preview'} -> ${podPort}\n`);
    }
    // In a terminal, keep the ports open until interrupted.
    if (ports) {
      await stopped(kube.signal && AbortSignal.any([kube.signal, lost.signal]));
      for (const port of opened) ports.delete(port);
      if (lost.signal.aborted) throw new CliError('lost connection to pod');
    }
    return 0;
  },
};
