// Waits for the pods that the self-test needs, and finds out why one does not start.

import type { Pod } from '../../../../kubernetes/api/generated/types.ts';
import { deployments, events, ignoreNotFound, pods } from '../../../../kubernetes/client/index.ts';
import type { Cause } from './results.ts';
import type { TestApi } from './test-api.ts';

/** The kubelet retries, and the first attempts may come too early. */
const attemptsUntilFailure = 4;
const volumeReasons = ['FailedMount', 'FailedAttachVolume'];

/** Why a container that should be running is not, unless it is still being created. */
function containerError({ status }: Pod): string | undefined {
  const { waiting, terminated } = status?.containerStatuses?.[0]?.state ?? {};
  if (terminated) return terminated.message || `it exited with code ${terminated.exitCode}`;
  if (waiting?.reason && waiting.reason !== 'ContainerCreating') return waiting.message || waiting.reason;
  return undefined;
}

export interface PodTimeouts {
  /** For the kubelet to report any status. */
  kubeletMs: number;
  /** For the container to run after that. */
  startMs: number;
}

/** Resolves with undefined once the test pod runs. */
export async function waitForTestPod(
  api: TestApi,
  pod: Pod,
  { kubeletMs, startMs }: PodTimeouts,
): Promise<Cause | undefined> {
  const { namespace = '' } = pod.metadata;
  const { nodeName = '' } = pod.spec;
  const hasReacted = await api.within(kubeletMs, (signal) =>
    api.watchFor(pods, { namespace }, signal, ({ status }) => status?.startTime ?? status?.reason),
  );
  if (!hasReacted) return { kind: 'kubelet-idle', nodeName };

  const fromStatus = (current: Pod): Cause | 'running' | undefined => {
    const { phase, reason, message } = current.status ?? {};
    if (phase === 'Failed' && reason) return { kind: 'pod-rejected', nodeName, message: message ?? reason };
    const error = containerError(current);
    if (error) return { kind: 'container-error', nodeName, message: error };
    return phase === 'Running' ? 'running' : undefined;
  };
  let lastWarning: string | undefined;
  const warnings = { namespace, fieldSelector: 'type=Warning,involvedObject.kind=Pod' };
  const found = await api.within(startMs, (signal) =>
    Promise.race([
      api.watchFor(pods, { namespace }, signal, fromStatus),
      api.watchFor(events, warnings, signal, ({ reason = '', message = '', count = 1 }): Cause | undefined => {
        lastWarning = message;
        if (count < attemptsUntilFailure) return undefined;
        if (volumeReasons.includes(reason)) return { kind: 'mount-error', message };
        return reason === 'FailedCreatePodSandBox' ? { kind: 'container-error', nodeName, message } : undefined;
      }),
    ]),
  );
  if (found === 'running') return undefined;
  return found ?? { kind: 'pod-timeout', nodeName, seconds: Math.round(startMs / 1000), message: lastWarning };
}

const coreDns = { namespace: 'kube-system', labelSelector: 'k8s-app=kube-dns' };

export async function isDnsDisabled({ client }: TestApi): Promise<boolean> {
  const deployment = await client.get(deployments, { ...coreDns, name: 'coredns' }).catch(ignoreNotFound);
  return !deployment || deployment.spec?.replicas === 0;
}

/** Resolves with undefined once a pod of CoreDNS runs. */
export async function waitForCoreDns(api: TestApi, timeoutMs: number): Promise<Cause | undefined> {
  const found = await api.within(timeoutMs, (signal) =>
    api.watchFor(pods, coreDns, signal, (pod) => {
      const status = pod.status?.containerStatuses?.[0];
      if (status?.ready) return { isRunning: true };
      // After a reboot, a container has exited until its kubelet restarts it.
      const message = status?.state?.waiting && containerError(pod);
      return message ? { isRunning: false, message } : undefined;
    }),
  );
  return found?.isRunning ? undefined : { kind: 'dns-not-running', message: found?.message };
}
