// A script of what the controllers, the scheduler and the kubelets do about a Deployment, with their trace events.

import type { TraceRecord } from '../../base/env/trace.ts';
import type { Any, Writer } from './fake-api-server.ts';

interface RolloutHost {
  put(resource: string, object: Any, by?: Writer): Any;
  /** Records a step, and resolves with its span ID. */
  gate(component: string, record: TraceRecord): Promise<string>;
  /** The time between steps. */
  delayMs: number;
}

export async function rollOut(deployment: Any, { put, gate, delayMs }: RolloutHost): Promise<void> {
  const pause = () => new Promise((resolve) => setTimeout(resolve, delayMs));
  const { name, namespace } = deployment.metadata;
  const cm = 'kube-controller-manager-1';
  let cause = { resourceVersion: deployment.metadata.resourceVersion };
  await pause();
  let spanId = await gate(cm, {
    gate: 'reconcile',
    subject: { kind: 'Deployment', namespace, name },
    causes: [cause],
    saw: { replicaSets: 0, wanted: deployment.spec.replicas },
    intents: [{ type: 'createReplicaSet', name: `${name}-7d4b9c6f5`, replicas: deployment.spec.replicas }],
  });
  const rs = put(
    'replicasets',
    {
      metadata: { name: `${name}-7d4b9c6f5`, namespace, ownerReferences: [owner(deployment)] },
      spec: { replicas: deployment.spec.replicas, template: deployment.spec.template },
      status: {},
    },
    { component: cm, spanId },
  );
  const pods: Any[] = [];
  for (let i = 0; i < deployment.spec.replicas; i++) {
    await pause();
    const podName = `${rs.metadata.name}-${['x7k2p', 'q9vzt', 'm4cfw', 'b8hnd', 'k2rsl'][i] ?? `p${i}`}`;
    cause = { resourceVersion: rs.metadata.resourceVersion };
    spanId = await gate(cm, {
      gate: 'reconcile',
      subject: { kind: 'ReplicaSet', namespace, name: rs.metadata.name },
      causes: [cause],
      saw: { pods: i, wanted: deployment.spec.replicas },
      intents: [{ type: 'create', kind: 'Pod', name: `${namespace}/${podName}` }],
    });
    const pod = {
      metadata: {
        name: podName,
        namespace,
        labels: deployment.spec.template.metadata.labels,
        ownerReferences: [owner(rs)],
      },
      spec: deployment.spec.template.spec,
      status: { phase: 'Pending' },
    };
    pods.push(put('pods', pod, { component: cm, spanId }));
  }
  for (const [i, pod] of pods.entries()) {
    await pause();
    const nodeName = `node-${(i % 2) + 1}`;
    spanId = await gate('kube-scheduler-1', {
      gate: 'schedule',
      subject: { kind: 'Pod', namespace, name: pod.metadata.name },
      causes: [{ resourceVersion: pod.metadata.resourceVersion }],
      saw: { feasible: 2, evaluated: 2, rejected: 0 },
      intents: [{ type: 'bind', node: nodeName }],
    });
    const bound = put('pods', { ...pod, spec: { ...pod.spec, nodeName } }, { component: 'kube-scheduler-1', spanId });
    await pause();
    spanId = await gate(nodeName, {
      gate: 'runtime',
      subject: { kind: 'Pod', namespace, name: pod.metadata.name },
      causes: [{ resourceVersion: bound.metadata.resourceVersion }],
      intents: [{ type: 'StartContainer', container: pod.spec.containers[0].name }],
      detail: { call: 'StartContainer' },
    });
    const running = (ready: boolean) => ({
      ...bound,
      status: {
        phase: 'Running',
        podIP: `10.244.${(i % 2) + 1}.${i + 2}`,
        conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
        containerStatuses: [
          { name: pod.spec.containers[0].name, ready, restartCount: 0, image: 'nginx', state: { running: {} } },
        ],
      },
    });
    put('pods', running(false), { component: nodeName, spanId });
    await pause();
    pods[i] = put('pods', running(true), { component: nodeName, spanId });
    put('endpointslices', {
      metadata: { name: `${name}-abc`, namespace, labels: { 'kubernetes.io/service-name': name } },
      ports: [{ name: 'http', port: 80 }],
      endpoints: pods.slice(0, i + 1).map((each) => ({
        addresses: [each.status.podIP],
        conditions: { ready: true },
        targetRef: { kind: 'Pod', name: each.metadata.name, namespace },
      })),
    });
  }
  put('deployments', {
    ...deployment,
    status: {
      replicas: pods.length,
      readyReplicas: pods.length,
      availableReplicas: pods.length,
      updatedReplicas: pods.length,
    },
  });
}

function owner(object: Any) {
  return {
    apiVersion: object.apiVersion,
    kind: object.kind,
    name: object.metadata.name,
    uid: object.metadata.uid,
    controller: true,
  };
}
