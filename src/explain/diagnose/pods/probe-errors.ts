// Compares the kubelet's report of a failed probe with the probe's spec and the pod's sockets.

import type { Container, Pod, Probe } from '../../../kubernetes/api/generated/types.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { type FieldObservation, locatedAt, type Observation } from '../../observation.ts';
import type { Rule } from '../../rules/rule.ts';
import { argvMistake } from '../containers/command-line.ts';
import { hasWord } from '../containers/error-lines.ts';
import { missingCommand } from '../containers/runtime-error.ts';
import { checkPort, declaredPorts, isLoopback, listSocketsCommand } from '../network/listeners.ts';
import { isMeshPort, proxyTypeOf } from '../network/mesh.ts';
import { containerEdit } from './container-edit.ts';
import { containerField } from './pod-fields.ts';
import { type ProbeOutcome, probeCauses } from './probe-causes.ts';

export type ProbeKind = 'liveness' | 'readiness' | 'startup';

export interface FailedProbe {
  pod: Pod;
  spec: Container;
  kind: ProbeKind;
  /** As the user wrote it, if a mesh has rewritten it. */
  probe: Probe;
  /** The kubelet's report, without its prefix. */
  output: string;
  outcome: ProbeOutcome;
  /** The probe's field, and the Event. */
  evidence: readonly [FieldObservation, Observation];
}

const timeoutError = /Client\.Timeout|i\/o timeout|deadline exceeded|^command timed out/;
const refusedDial = /dial tcp (?<address>\S+):(?<port>\d+): connect: connection refused/;
const unknownPortName = /^strconv\.Atoi: parsing "(?<name>.*)"/;
const failedStatus = /^HTTP probe failed with statuscode: (?<status>\d+)/;
const failedRequest = /^Get "(?<url>.+?)": (?<error>.*)/s;
const urlParts = /^(?<scheme>\w+):\/\/[^/]*?(?::(?<port>\d+))?(?<path>\/.*)?$/;

/** How long a liveness or startup probe lets a container run without a success. */
export const probeBudgetSeconds = ({ initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 }: Probe) =>
  initialDelaySeconds + periodSeconds * failureThreshold;

const hostOf = (probe: Probe) => (probe.httpGet ?? probe.tcpSocket)?.host;

/** `isRelayed`: a mesh sidecar relays the probe, and reports a failed connection as status 500. */
export async function outcomeOf(
  reader: ClusterReader,
  pod: Pod,
  probe: Probe,
  output: string,
  isRelayed: boolean,
): Promise<ProbeOutcome> {
  if (probe.exec && !output.startsWith('command timed out'))
    return { type: 'exit', command: probe.exec.command ?? [], output };
  if (timeoutError.test(output) && !hostOf(probe)) return { type: 'timeout', seconds: probe.timeoutSeconds ?? 1 };
  const { address, port } = refusedDial.exec(output)?.groups ?? {};
  if (address && !hostOf(probe)) return { type: 'refused', address, port: Number(port) };
  const status = failedStatus.exec(output)?.groups?.status;
  if (!status) return { type: 'other', output };
  const path = probe.httpGet?.path ?? '/';
  if (!isRelayed || status !== '500') return { type: 'status', path, status };

  const target = Number((probe.httpGet ?? probe.tcpSocket)?.port);
  const { state } = await checkPort(reader, pod, target, 'TCP', /* orAtStop */ true);
  if (probe.tcpSocket || state === 'closed') return { type: 'refused', address: pod.status?.podIP ?? '', port: target };
  return { type: 'relayed', path, port: target };
}

const tooSlow: Rule<FailedProbe> = (_, { outcome, evidence }) =>
  outcome.type === 'timeout'
    ? probeCauses.probeTimeoutTooShort({ ...locatedAt(...evidence), basis: 'inferred' })
    : undefined;

const failedCommand: Rule<FailedProbe> = (_, { outcome, output, evidence }) => {
  if (outcome.type !== 'exit') return undefined;
  const mistake = argvMistake(outcome.command, evidence[0]);
  const command = missingCommand(output);
  if (command && !(mistake && /\s/.test(command)))
    return probeCauses.handlerCommandMissing({ ...locatedAt(...evidence), handler: 'probe', command });
  const isNamed = (word: string) => word.startsWith('/') && hasWord(output, word);
  const file = !command && output.includes('No such file or directory') && outcome.command.slice(1).find(isNamed);
  // Whatever keeps the program from creating it is a better answer.
  return file ? probeCauses.probeFileMissing({ ...locatedAt(...evidence), file, relevance: 'onPath' }) : mistake;
};

const unknownPort: Rule<FailedProbe> = (_, failed) => {
  const name = unknownPortName.exec(failed.output)?.groups?.name;
  const ports = containerField(failed, 'ports', failed.spec.ports);
  return name ? probeCauses.probePortNameUnknown({ ...locatedAt(...failed.evidence, ports), name }) : undefined;
};

/** The kubelet follows redirects to the same host, and its error names the last URL. */
function redirectOf({ pod, spec, probe: { httpGet }, output, outcome }: FailedProbe) {
  const { url = '', error = '' } = failedRequest.exec(output)?.groups ?? {};
  const { scheme, port = scheme === 'https' ? '443' : '80', path = '/' } = urlParts.exec(url)?.groups ?? {};
  if (!httpGet || !scheme || outcome.type === 'timeout') return undefined;
  const own = String(spec.ports?.find(({ name }) => name === httpGet.port)?.containerPort ?? httpGet.port);
  const isLoop = /^stopped after \d+ redirects/.test(error);
  // A sidecar relays the probe from a port of its own.
  const isSame = isMeshPort(pod, Number(port)) || (port === own && scheme === (httpGet.scheme ?? 'HTTP').toLowerCase());
  if (isSame && !isLoop) return undefined;
  return { path: httpGet.path ?? '/', port: own, target: isLoop ? path : url, isLoop, error };
}

const wrongRequest: Rule<FailedProbe> = (_, failed) => {
  const { pod, probe, outcome, output, evidence } = failed;
  const location = locatedAt(...evidence);
  const redirect = redirectOf(failed);
  if (redirect) return probeCauses.probeRedirected({ ...location, ...redirect });
  if (outcome.type === 'status' && outcome.status === '401')
    return probeCauses.probePathNeedsLogin({ ...location, path: outcome.path });
  if (outcome.type === 'status' && outcome.status === '404')
    return probeCauses.probePathUnknown({ ...location, path: outcome.path });
  if (outcome.type !== 'other') return undefined;
  if (output.includes('HTTP response to HTTPS client')) return probeCauses.probeSchemeWrong(location);
  const host = hostOf(probe);
  if (!host) return undefined;
  const isNode = isLoopback(host) && !pod.spec.hostNetwork;
  const basis = isNode || output.includes(`lookup ${host}`) ? 'observed' : 'inferred';
  return probeCauses.probeHostSet({ ...location, basis, host, isNode });
};

/** Whether several containers share the pod's sockets. A mesh proxy does not count, because its ports are known. */
function hasOtherPrograms(pod: Pod): boolean {
  const { containers, initContainers = [] } = pod.spec;
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
  const proxies = proxyTypeOf(pod) ? 1 : 0;
  return containers.length + sidecars.length - proxies > 1;
}

const closedPort: Rule<FailedProbe> = async (reader, failed) => {
  const { pod, spec, probe, kind, outcome, evidence } = failed;
  if (outcome.type !== 'refused' || redirectOf(failed)) return undefined;
  const { port } = outcome;
  const result = await checkPort(reader, pod, port, 'TCP', /* orAtStop */ true);
  const budget = kind === 'readiness' ? undefined : probeBudgetSeconds(probe);
  const passing = { ...locatedAt(...evidence), transient: true, budget };
  if (result.state === 'open') {
    // After a kill, the open port is that of another instance.
    return budget
      ? probeCauses.probePortOpenedLate({ ...passing, basis: 'inferred' })
      : probeCauses.probePortOpenNow(passing);
  }
  if (result.state === 'closed') {
    const { cause: closed, starting: transient } = result;
    const isIdle = closed.instead.is === 'idle' || closed.instead.is === 'throttled';
    // The sockets may be those of another container, and the probed program may not be up.
    const isAmbiguous = closed.instead.is === 'elsewhere' && hasOtherPrograms(pod);
    const alternative = isAmbiguous ? undefined : closed.alternative;
    const handler = (['httpGet', 'tcpSocket'] as const).find((each) => probe[each]);
    const isCorrectable = closed.instead.is === 'elsewhere' && alternative && handler && !transient;
    const edit = isCorrectable
      ? await containerEdit(reader, pod, spec, { [`${kind}Probe`]: { [handler]: { port: alternative } } })
      : undefined;
    return probeCauses.probePortClosed({
      ...passing,
      edit,
      evidence: [...closed.evidence, ...evidence],
      transient,
      // Whatever keeps the program from listening is a better answer.
      relevance: isIdle || isAmbiguous ? 'onPath' : undefined,
      closed: { ...closed, alternative },
      listSockets: isIdle ? listSocketsCommand(pod) : undefined,
    });
  }

  const ports = containerField(failed, 'ports', spec.ports);
  const declared = declaredPorts(pod);
  const isUndeclared = declared.length > 0 && !declared.includes(port);
  return probeCauses.probePortUnseen({
    ...passing,
    ...(isUndeclared && { evidence: [...evidence, ports], transient: false }),
    basis: 'inferred',
    listSockets: listSocketsCommand(pod),
  });
};

export const probeRules = [tooSlow, failedCommand, unknownPort, wrongRequest, closedPort];
