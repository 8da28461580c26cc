// The output of `why --report`. A report is built from two readers of the cluster:
// - The administrator's makes the diagnosis, reads from nodes, and lists all Secrets so that their values are masked.
// - The user's reads the objects and logs that the report adds, so these are only what the kubeconfig's user may read.

import type { ClusterReader } from '../../../explain/cluster-reader.ts';
import { explainApiOutage } from '../../../explain/diagnose/control-plane.ts';
import { formatDuration, type ObjectKey } from '../../../explain/explanation.ts';
import { dockerSettings } from '../../../explain/masking/settings.ts';
import { createReport, objectReport, type ReportRequest } from '../../../explain/report/report.ts';
import { type CommandContext, capture } from '../../command.ts';
import { inputParts } from './command-input.ts';
import { dockerSources } from './container-sources.ts';
import { liveDockerReader } from './docker-reader.ts';
import { type ExplainedRequest, withFact } from './explained-request.ts';
import { contextNamespace, quietly } from './kubectl.ts';
import { liveReader } from './reader.ts';

/** Sends a GET through kubectl, which applies the kubeconfig's credentials. */
async function getAsUser(run: CommandContext, path: string, init?: RequestInit): Promise<Response> {
  let stderr = '';
  const outputs = new Map(run.outputs).set(2, (data) => {
    stderr += String(data);
  });
  const signal = AbortSignal.any([run.signal, init?.signal].flatMap((each) => each ?? []));
  const body = await capture(['/usr/bin/kubectl', 'get', '--raw', path], { ...quietly(run), outputs, signal });
  if (body !== undefined) return new Response(body);
  // A reader only distinguishes "not found" from "could not be read", so 403 stands for every other failure.
  return new Response(null, { status: stderr.includes('(NotFound)') ? 404 : 403 });
}

/** It is not given the cluster, whose own `fetch` is the administrator's. */
const userReaderFor = (run: CommandContext): ClusterReader =>
  liveReader({ fetch: (path, init) => getAsUser(run, path, init), clock: run.io.clock }, run.io.cluster?.clock.paused);

/** Diagnoses an object that the user has just read from the API server, and reports on it. */
export function reportOnObject(key: ObjectKey, run: CommandContext): Promise<string> {
  const adminReader = liveReader(run.io);
  return objectReport(adminReader, key, { userReader: userReaderFor(run) });
}

/** Reports on a finished diagnosis, which may be that the API server is down. */
export async function reportOn(
  request: Omit<ReportRequest, 'userReader' | 'sourcesOf' | 'settings'>,
  run: CommandContext,
): Promise<string> {
  const adminReader = liveReader(run.io);
  const isApiDown = await explainApiOutage(adminReader);
  // Without the user's reader, the report leaves out the cluster's objects. It does not read them as the administrator.
  const userReader = isApiDown ? undefined : userReaderFor(run);
  const docker = await liveDockerReader(run);
  const settings = docker && (await dockerSettings(docker));
  return createReport(adminReader, { ...request, userReader, settings, sourcesOf: (key) => dockerSources(key, run) });
}

/** Reports on an HTTP request or a failed command. `httpHeaders` are the values of --header, as NAME: VALUE. */
export async function reportOnRequest(
  explained: ExplainedRequest,
  httpHeaders: readonly string[],
  run: CommandContext,
) {
  const { request, ageSeconds, invocation } = explained;
  const { method, url, command, from } = request;
  const origin = from ? ` from pod ${from.namespace}/${from.name}` : '';
  const title = `${command ?? `${method} ${url}`}${origin}`;
  const age = ageSeconds === undefined ? undefined : formatDuration(ageSeconds * 1000);
  const { why } = age ? withFact(explained, `It was the last failure in the terminal, ${age} ago.`) : explained;
  const namespace = await contextNamespace(run);
  const input = invocation && (await inputParts(invocation));
  return reportOn({ title, why, subject: from, namespace, headers: httpHeaders, input }, run);
}
