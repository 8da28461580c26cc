// Builds the Deployment of a Revision: the user's containers, followed by the queue-proxy sidecar.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { Container, Deployment, ObjectMeta, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { decodeTyped } from '../../../kubernetes/api/serializer/decode.ts';
import type { Draft } from '../../../kubernetes/client/index.ts';
import { probeNames, servingContainer } from '../api/defaults.ts';
import { annotationKeys, deploymentName, labelKeys } from '../api/names.ts';
import type { Revision } from '../api/types.ts';
import { autoscalingSettings } from '../autoscaler/annotations.ts';
import { type Config, withDefaultResources } from '../config/config.ts';
import { queueProxyContainer, userContainerLifecycle } from '../queue/container.ts';
import { childMetadata } from './reconciler.ts';

const defaultUserPort = 8080;

export function revisionChildMetadata(revision: Revision, annotations?: Record<string, string>): ObjectMeta {
  const { name, uid = '', labels } = revision.metadata;
  return childMetadata(
    revision,
    { app: labels?.['app'] ?? name, [labelKeys.revision]: name, [labelKeys.revisionUid]: uid },
    annotations,
  );
}

export const progressDeadlineSeconds = ({ metadata }: Revision, config: Config) =>
  (parseDuration(metadata.annotations?.[annotationKeys.progressDeadline] ?? '') ||
    config.deployment['progress-deadline']) / 1000;

function addEnv(container: Container, variables: Record<string, string>): void {
  container.env = [...(container.env ?? []), ...Object.entries(variables).map(([name, value]) => ({ name, value }))];
}

function makePodSpec(revision: Revision, { deployment }: Config): PodSpec {
  const { name, namespace = '', labels = {} } = revision.metadata;
  const { [labelKeys.service]: service = '', [labelKeys.configuration]: configuration = '' } = labels;
  const { containerConcurrency, timeoutSeconds, responseStartTimeoutSeconds, idleTimeoutSeconds, ...pod } =
    structuredClone(revision.spec);
  const main = servingContainer(pod);
  if (!main) throw new Error('exactly one container must have a port');
  const userPort = main.ports?.[0]?.containerPort || defaultUserPort;
  main.ports = [{ name: 'user-port', containerPort: userPort }];
  addEnv(main, { PORT: String(userPort) });
  for (const probe of probeNames.map((field) => main[field])) {
    const action = probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc;
    if (action && (!action.port || typeof action.port === 'string')) action.port = userPort;
  }
  const { readinessProbe } = main;
  // queue-proxy runs HTTP and TCP probes itself, more often than the kubelet can.
  if (readinessProbe?.httpGet || readinessProbe?.tcpSocket) delete main.readinessProbe;
  for (const container of pod.containers) {
    addEnv(container, { K_REVISION: name, K_CONFIGURATION: configuration, K_SERVICE: service });
    container.lifecycle = userContainerLifecycle;
    container.terminationMessagePolicy ||= 'FallbackToLogsOnError';
  }
  const queue = queueProxyContainer({
    image: deployment['queue-sidecar-image'],
    namespace,
    revision: name,
    configuration,
    service,
    userPort,
    readinessProbe,
    containerConcurrency,
    timeoutSeconds,
    responseStartTimeoutSeconds,
    idleTimeoutSeconds,
  });
  queue.resources = withDefaultResources({}, (key) => deployment[`queue-sidecar-${key}`]);
  return {
    ...pod,
    containers: [...pod.containers, queue],
    terminationGracePeriodSeconds: timeoutSeconds,
  };
}

export function makeDeployment(revision: Revision, config: Config): Draft<Deployment> {
  const { name, uid = '' } = revision.metadata;
  const metadata = revisionChildMetadata(revision);
  const { labels, annotations = {} } = metadata;
  // Tuning the autoscaler must not restart the pods.
  const podAnnotations = Object.entries(annotations).filter(
    ([key]) => !key.startsWith('autoscaling.knative.dev/') && key !== annotationKeys.noGc,
  );
  return {
    metadata: { ...metadata, name: deploymentName(name) },
    spec: {
      replicas: autoscalingSettings(annotations, config.autoscaler).initialScale,
      progressDeadlineSeconds: progressDeadlineSeconds(revision, config),
      selector: { matchLabels: { [labelKeys.revisionUid]: uid } },
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0 } },
      template: {
        metadata: { labels, annotations: Object.fromEntries(podAnnotations) } as ObjectMeta,
        // Decoding drops zero values, which would otherwise differ from the API server's defaults.
        spec: decodeTyped<PodSpec>('PodSpec', makePodSpec(revision, config)).object,
      },
    },
  };
}
