// The results of the self-test as text, for `drydock up` and `drydock doctor`.

import { commandLine } from '../../up/command-line.ts';
import type { Cause, Check, CheckResult } from './results.ts';

const titles: Record<Check, string> = {
  pod: 'Pod',
  volume: 'Volume',
  service: 'Service',
  dns: 'DNS lookup',
  port: 'Published port',
};

const restartDocker = 'Restart Docker, and try again';
const closePrograms = 'Close programs that keep the computer or its disk busy';
const undo = 'If you have paused the cluster or injected faults, undo that';

const withDetail = (text: string, detail: string | undefined) => (detail ? `${text}: ${detail}` : text);

function explain(cause: Cause): [cause: string, remedy?: string] {
  switch (cause.kind) {
    case 'blocked':
      return [`it needs the check "${titles[cause.by]}"`];
    case 'request-failed':
      return [`the API server refused the test's objects: ${cause.message}`, restartDocker];
    case 'request-timeout':
      return ['the API server did not respond in time', closePrograms];
    case 'pod-mutated':
      return ['an admission webhook or policy has changed the test pod', 'Start without the add-on that installs it'];
    case 'no-ready-node':
      return ['no node is Ready', restartDocker];
    case 'controllers-idle':
      return ['the controllers do not react to a new namespace', closePrograms];
    case 'kubelet-idle':
      return [`the kubelet of ${cause.nodeName} does not react to a new pod`, restartDocker];
    case 'pod-timeout':
      return [
        withDetail(`the test pod has not started on ${cause.nodeName} after ${cause.seconds} s`, cause.message),
        'Check that "docker run" works. Give Docker more CPUs and memory, or restart it',
      ];
    case 'pod-rejected':
      return [
        `${cause.nodeName} has rejected the test pod: ${cause.message}`,
        'Give Docker more memory and disk space',
      ];
    case 'container-error':
      return [
        `the engine cannot run a container on ${cause.nodeName}: ${cause.message}`,
        'Update and restart Docker. Turn off what restricts its containers, such as Enhanced Container Isolation or an authorization plugin',
      ];
    case 'no-storage-class':
      return ['the cluster has no StorageClass like "standard"'];
    case 'claim-unbound':
      return ["the test's PersistentVolumeClaim was not bound in time", restartDocker];
    case 'mount-error':
      return [
        `the test pod's volume cannot be mounted: ${cause.message}`,
        'Check that "docker volume create" works, and that the engine\'s disk is not full',
      ];
    case 'volume-error':
      return [
        `the test pod cannot use its volumes: ${cause.message}`,
        "Check that the engine's disk is not full, and that SELinux lets containers use Docker's volumes. Update Docker",
      ];
    case 'no-probe-result':
      return ["the test pod's log cannot be read", 'Check that "docker logs" works, and restart Docker'];
    case 'rules-rejected':
      return [
        `${cause.nodeName} cannot load its nftables rules: ${cause.message}`,
        'Use an engine whose kernel has nf_tables with NAT',
      ];
    case 'service-unreachable': {
      const target = cause.nodeName ? `the node port of ${cause.nodeName}` : 'the ClusterIP';
      return [
        `a pod cannot reach ${target} (${cause.target}): ${cause.message}`,
        "Restart Docker. Check that no firewall or security program filters its containers' traffic",
      ];
    }
    case 'dns-disabled':
      return ['CoreDNS is scaled to 0 or removed'];
    case 'no-bundled-images':
      return [
        'this build of Drydock has no bundled images, so the cluster has no DNS',
        'Install the full package. In a clone, run "npm start", and fix the errors of its image build',
      ];
    case 'dns-not-running':
      return [
        withDetail('CoreDNS is not running', cause.message),
        'It needs Linux 5.3 or newer on the engine. Update Docker, and check that its disk is not full',
      ];
    case 'lookup-failed':
      return [
        `a pod cannot resolve the name of a Service: ${cause.message}`,
        "Check that no firewall or security program filters UDP port 53 between Docker's containers",
      ];
    case 'port-not-published':
      return [
        withDetail('the engine has not published a node port', cause.message),
        'Check that "docker run --publish" works. Meanwhile, reach Services with "kubectl port-forward"',
      ];
    case 'port-unreachable':
      return [
        `the engine has published port ${cause.port}, but it does not respond at 127.0.0.1 on this computer`,
        'If Docker runs on another computer or in a VM, forward the ports that you need from its 127.0.0.1, as with "ssh -L". Or use "kubectl port-forward"',
      ];
  }
}

/** An unverified check says nothing about the host, so its remedy is never the host's. */
function remedyIfUnverified({ kind }: Cause, retry: string): string | undefined {
  if (kind === 'blocked' || kind === 'no-storage-class' || kind === 'dns-disabled') return undefined;
  if (kind === 'request-failed' || kind === 'pod-mutated') return 'Check your admission webhooks and policies';
  const busy = 'The computer may only be busy';
  if (kind === 'controllers-idle' || kind === 'kubelet-idle') return `${busy}. ${undo}. ${retry}`;
  if (kind === 'request-timeout') return `${busy}. ${undo}, and check your admission webhooks. ${retry}`;
  return `${busy}, or a change or an injected fault in the cluster may be the cause. ${retry}`;
}

/** One or two lines. `retry` says how to repeat a check that may have lacked time. */
export function describeResult({ check, outcome, cause }: CheckResult, retry = 'Try again later'): string {
  const verdict = `${titles[check]}: ${outcome}`;
  if (!cause) return verdict;
  const [reason, hostRemedy] = explain(cause);
  const remedy = outcome === 'unverified' ? remedyIfUnverified(cause, retry) : hostRemedy;
  return `${verdict}, because ${reason.replace(/\.$/, '')}.${remedy ? `\n  ${remedy}.` : ''}`;
}

/** For `up`: one line if every check has passed, and otherwise the checks that have not. */
export function describeSelfTest(results: readonly CheckResult[]): string {
  const problems = results.filter(({ cause }) => cause && cause.kind !== 'blocked');
  const passed = results.filter(({ outcome }) => outcome === 'passed').map(({ check }) => titles[check]);
  const retry = `To test again with more time, run "${commandLine('doctor')}"`;
  return [
    ...(passed.length > 0 ? [`Self-test passed: ${passed.join(', ')}.`] : []),
    ...problems.map((result) => `Self-test of ${describeResult(result, retry)}`),
  ].join('\n');
}
