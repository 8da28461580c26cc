// Checks of the measurements. An answer must match the report in a pod's log, and each run must be a fair one.
// No check compares two durations, because they depend on the learner's computer.

import { proxyContainerName } from '../../src/addons/istio/api/names.ts';
import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { quantityValue } from '../../src/kubernetes/api/quantity.ts';
import { isReady, type Look } from '../../src/lessons/check.ts';
import { goal } from '../_helpers/checkpoint.ts';
import { must, read } from '../_helpers/criteria.ts';
import { count, logOf, podsOf } from '../_helpers/queries.ts';

const shop = 'shop';
const bench = 'bench';
const minRequests = 100;
/** A busy computer can make a request time out, which hardly moves the median. */
const maxFailureRate = 0.02;
/** Allows for rounding to one decimal, or to two significant digits. */
const toleranceOf = (milliseconds: number) => Math.max(0.051, milliseconds * 0.05);

const reportPatterns = {
  host: /^Fortio .* http:\/\/([^:/\s]+)/m,
  connections: /with (\d+) thread/,
  sockets: /^Sockets used: (\d+)/m,
  requests: /^All done (\d+) calls/m,
  successes: /^Code 200 : (\d+)/m,
  medianSeconds: /^# target 50% (\S+)/m,
};

/** A finished run of `fortio load`. */
interface Run {
  pod: Pod;
  report: Record<keyof typeof reportPatterns, string | undefined>;
}

/** The way from the load generator to a server. */
interface Path {
  description: string;
  leadsTo(host: string): boolean;
  /** Undefined if the server is in the load generator's pod. */
  server?: Pod;
  needsSidecar?: boolean;
}

const sidecarOf = ({ spec }: Pod) =>
  [...(spec.initContainers ?? []), ...spec.containers].find(({ name }) => name === proxyContainerName);

/** The runs whose reports are in the logs of the namespace's pods, oldest first. */
async function finishedRuns(look: Look): Promise<Run[]> {
  const pods = await look.list<Pod>(`/api/v1/namespaces/${bench}/pods`);
  const createdAt = ({ metadata }: Pod) => metadata.creationTimestamp ?? '';
  const runs: Run[] = [];
  for (const pod of pods.toSorted((a, b) => createdAt(a).localeCompare(createdAt(b)))) {
    for (const { name, state, lastState } of pod.status?.containerStatuses ?? []) {
      if (!state?.terminated && !lastState?.terminated) continue;
      const log = await logOf(look, pod.metadata.name, name, bench);
      const fields = Object.entries(reportPatterns).map(([field, pattern]) => [field, pattern.exec(log)?.[1]]);
      const report: Run['report'] = Object.fromEntries(fields);
      if (report.requests) runs.push({ pod, report });
    }
  }
  return runs;
}

/** Why a run cannot be compared with the others, if it cannot. */
function flawOf({ pod, report }: Run, { server, needsSidecar = false }: Path): string | undefined {
  const { name } = pod.metadata;
  const { requests, successes = '0', connections, sockets } = report;
  const failures = Number(requests) - Number(successes);
  if (failures > Number(requests) * maxFailureRate)
    return `Only ${successes} of the ${requests} requests of ${name} succeeded.`;
  if (Number(requests) < minRequests) return `${name} sent only ${count(Number(requests), 'request')}.`;
  // The client reconnects after a failure.
  if (connections !== '1' || Number(sockets) > 1 + failures) return `${name} used ${sockets} connections.`;
  if (Boolean(sidecarOf(pod)) !== needsSidecar) return `${name} ran ${needsSidecar ? 'without' : 'with'} a sidecar.`;
  if (server && server.spec.nodeName !== pod.spec.nodeName)
    return `${name} ran on ${pod.spec.nodeName}, and its server on ${server.spec.nodeName}.`;
  if (!report.medianSeconds) return `The report of ${name} has no 50th percentile.`;
  return undefined;
}

/** The answer as a number, which may have a decimal comma and be followed by the unit. */
function answeredNumber({ answer = '' }: Look, unit: string): number {
  const digits = new RegExp(`^(\\d*[.,]?\\d+) *(?:${unit})?$`, 'i').exec(answer)?.[1];
  must(digits, `"${answer}" is not a number in the unit that the field asks for.`);
  return Number(digits.replace(',', '.'));
}

/** Asserts that the answer is the median of a valid run along a path. */
async function reportsMedian(look: Look, path: Path): Promise<void> {
  const allRuns = await finishedRuns(look);
  const runs = allRuns.filter(({ report }) => path.leadsTo(report.host ?? ''));
  const latest = runs.at(-1);
  const other = allRuns.at(-1);
  const found = other?.report.host ? ` The latest run, ${other.pod.metadata.name}, went to ${other.report.host}.` : '';
  must(latest, `No pod in ${bench} has logged a finished run against ${path.description}.${found}`);
  const valid = runs.filter((run) => !flawOf(run, path));
  must(valid.length > 0, flawOf(latest, path) ?? '');

  const answer = answeredNumber(look, 'ms');
  const medians = valid.map(({ report }) => Number(report.medianSeconds) * 1000);
  const isMedian = (value: number) => medians.some((median) => Math.abs(value - median) <= toleranceOf(median));
  const isInSeconds = isMedian(answer * 1000);
  const mismatch = `No valid run against ${path.description} has a median of ${answer} ms.`;
  must(isMedian(answer), isInSeconds ? 'That is the median in seconds.' : mismatch);
}

async function serverNamed(look: Look, name: string): Promise<Pod> {
  const server = (await podsOf(look, name, bench)).find(isReady);
  must(server, `The server ${name} has no ready pod in the namespace ${bench}.`);
  return server;
}

async function throughService(look: Look, name: string): Promise<Path> {
  const server = await serverNamed(look, name);
  const { spec } = await read(look, 'Service', name);
  const domainName = `${name}.${bench}.svc.cluster.local.`;
  const leadsTo = (host: string) => host === spec.clusterIP || domainName.startsWith(host.replace(/\.?$/, '.'));
  return { description: `the Service ${name}`, leadsTo, server };
}

const direct = goal(async (look) => {
  const server = await serverNamed(look, 'plain');
  const leadsTo = (host: string) => host === server.status?.podIP;
  await reportsMedian(look, { description: 'the pod IP of plain', leadsTo, server });
}, bench);

const service = goal(async (look) => reportsMedian(look, await throughService(look, 'plain')), bench);

const sidecars = goal(
  async (look) => reportsMedian(look, { ...(await throughService(look, 'meshed')), needsSidecar: true }),
  bench,
);

const control = goal((look) =>
  reportsMedian(look, { description: 'localhost', leadsTo: (host) => ['localhost', '127.0.0.1'].includes(host) }),
);

const reserved = goal(async (look) => {
  const pods = (await look.list<Pod>(`/api/v1/namespaces/${shop}/pods`)).filter(isReady);
  const requests = pods.map((pod) => sidecarOf(pod)?.resources?.requests?.memory ?? '0');
  const mebibytes = requests.reduce((sum, quantity) => sum + quantityValue(quantity), 0) / 2 ** 20;
  const answer = answeredNumber(look, 'MiB?');
  must(answer !== 0 || mebibytes === 0, 'That is the usage that Drydock reports, which the scheduler ignores.');
  must(answer === mebibytes, `The memory requests of the sidecars in ${shop} do not add up to ${answer} MiB.`);
});

export const benchmarkChecks = { direct, service, sidecars, control, reserved };
