// Sends a request from a pod: with the packet tracer on Linux nodes, and elsewhere with the pod's own curl.

import { messageOf } from '../../../base/lib/errors.ts';
import { find, type KubeObject, keyOf, podsOf } from '../../../explain/cluster-reader.ts';
import { selectedPods } from '../../../explain/diagnose/network/service-selector.ts';
import { tracePacketPath, UntraceablePodError } from '../../../explain/packet-path/index.ts';
import { observedIn } from '../../../explain/request/from-pod.ts';
import type { Exchange } from '../../../explain/request/model.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { CommandContext } from '../../command.ts';
import { Input } from '../../interpreter/streams.ts';
import { readPem } from '../curl/https.ts';
import type { Request } from '../curl/options.ts';
import { urlOf } from '../curl/send.ts';
import { exchangeOf, failureOf, parseCurlError, pausedNote, targetOf, timeoutSeconds } from './exchange.ts';
import { quietly } from './kubectl.ts';
import { liveReader } from './reader.ts';

/** Characters of each stream after which further output is discarded. */
const maxOutput = 16_384;
const httpResponse = /^HTTP\/[\d.]+ (?<status>\d+)(?<head>.*?)\r?\n\r?\n(?<body>.*)/s;
const locationHeader = /^location: *(?<url>\S+)/im;
/** With the codes 1 to 4, this curl does not support the request. */
const curlFailure = /^curl: (?<error>\((?![1-4]\))\d+\) .*)/m;

/** The pod itself, or a running pod of a workload or Service. */
export async function podOf(object: KubeObject, run: CommandContext): Promise<Pod> {
  const reader = liveReader(run.io);
  const { kind, metadata } = object;
  const isService = object.apiVersion === 'v1' && kind === 'Service';
  const service = isService ? await find<Service>(reader, keyOf(object)) : undefined;
  const pods = service ? await selectedPods(reader, service) : await podsOf(reader, object);
  const running = pods.filter(({ status }) => status?.podIP && /^(?:Running|Pending)$/.test(status.phase ?? ''));
  const pod = running.find(isReady) ?? running[0];
  if (pod) return pod;

  const scope = metadata.namespace ? ` -n ${metadata.namespace}` : '';
  const why = `why ${kind?.toLowerCase()}/${metadata.name}${scope}`;
  const problem = kind === 'Pod' ? 'is not running' : 'has no running pod';
  throw new Error(`--from: ${kind} ${metadata.name} ${problem}; see: ${why}`);
}

async function trace(request: Request, { metadata }: Pod, run: CommandContext) {
  const { cluster } = run.io;
  if (!cluster) throw new Error('the cluster does not run in this tab');
  const { insecure, cacert } = request.tls;
  const url = urlOf(request);
  const ca = cacert ? await readPem(cacert, run, new Error(`${cacert} does not exist`)) : undefined;
  const http = {
    headers: [['host', url.host], ...request.headers] satisfies [string, string][],
    serverName: url.hostname,
    verify: insecure ? undefined : { ca },
  };
  const from = { namespace: metadata.namespace ?? 'default', pod: metadata.name };
  return observedIn(await tracePacketPath(cluster, { ...from, destination: targetOf(request).href, http }, run.signal));
}

function curlCommand(request: Request): string[] {
  const url = urlOf(request);
  const target = targetOf(request);
  const command = ['curl', '-sS', '-i', '-m', String(timeoutSeconds)];
  const headers = new Map([['host', url.host], ...request.headers]);
  for (const [name, value] of headers) command.push('-H', `${name}: ${value}`);
  if (url.protocol !== 'https:') return [...command, target.href];

  if (request.tls.insecure) command.push('-k');
  if (target.host !== url.host) command.push('--connect-to', `::${target.host}`);
  return [...command, url.href];
}

/** Undefined if the container has no curl that can send the request. */
async function execCurl(request: Request, { metadata }: Pod, run: CommandContext) {
  const printed = { stdout: '', stderr: '' };
  const collect = (stream: keyof typeof printed) => (data: string | Uint8Array) => {
    if (printed[stream].length >= maxOutput) return;
    printed[stream] += typeof data === 'string' ? data : new TextDecoder().decode(data);
  };
  const outputs = new Map(run.outputs).set(1, collect('stdout')).set(2, collect('stderr'));
  const curl = curlCommand(request);
  const exec = ['/usr/bin/kubectl', 'exec', metadata.name, `--namespace=${metadata.namespace}`, '--', ...curl];
  await run.words(exec, { ...quietly(run), outputs, input: Input.empty(), internal: true });

  const { status, head = '', body } = httpResponse.exec(printed.stdout)?.groups ?? {};
  if (status) {
    const location = locationHeader.exec(head)?.groups?.url;
    return { response: { status: Number(status), location, body } };
  }
  const error = curlFailure.exec(printed.stderr)?.groups?.error;
  return error === undefined ? undefined : { failure: failureOf(parseCurlError(error)) };
}

/** Whether a TCP connection from the pod is seen to fail. It sends no request. */
export async function cannotConnect({ target }: Exchange, { metadata }: Pod, run: CommandContext): Promise<boolean> {
  const { cluster } = run.io;
  if (!cluster) return false;
  const from = { namespace: metadata.namespace ?? 'default', pod: metadata.name };
  const destination = `tcp://${target.address}:${target.port}`;
  const path = await tracePacketPath(cluster, { ...from, destination }, run.signal).catch(() => undefined);
  return path !== undefined && !path.client?.connected;
}

export async function sendFromPod(request: Request, pod: Pod, run: CommandContext): Promise<Exchange> {
  const exchange = exchangeOf(request, run.io.clock.now());
  let untraced: { reason: string; isHollow: boolean } | undefined;
  try {
    const observed = await trace(request, pod, run);
    Object.assign(exchange, observed, { steps: [...exchange.steps, ...observed.steps] });
  } catch (error) {
    untraced = error instanceof UntraceablePodError ? error : { reason: messageOf(error), isHollow: false };
  }
  run.signal?.throwIfAborted();
  if (untraced === undefined) return exchange;
  if (run.io.cluster?.clock.paused) return { ...exchange, notes: [pausedNote] };

  const outcome = await execCurl(request, pod, run);
  run.signal?.throwIfAborted();
  const note = outcome
    ? `Packets were not observed: ${untraced.reason}. The pod's own curl sent the request.`
    : `No request was sent: ${untraced.reason}, and its container has no curl that can send it.`;
  const unenforced = outcome && untraced.isHollow ? ' Hollow nodes do not enforce NetworkPolicies.' : '';
  return { ...exchange, ...outcome, notes: [note + unenforced] };
}
