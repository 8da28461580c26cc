// What scenarios expect of Killercoda's machines, beyond a kubeadm-style cluster.

import { volumeAnnotations } from '../../kubernetes/client/component-helpers/volumes.ts';
import { loginNode, workerNode } from './scenario.ts';
import { runLimited, type ScriptIo } from './scripts.ts';

/** Scripts replace PORT to get the URL of a port on the node. */
const writeHost = (node: string) => `mkdir -p /etc/killercoda && echo http://${node}:PORT > /etc/killercoda/host`;

const script = `set -e
${writeHost(loginNode)}
if kubectl get node ${workerNode} > /dev/null 2>&1; then ssh ${workerNode} '${writeHost(workerNode)}'; fi
kubectl wait --for=create storageclass/standard --timeout=90s
kubectl wait --for=create storageclass/local-path --timeout=90s
kubectl annotate storageclass standard --overwrite ${volumeAnnotations.defaultClass}=false
kubectl annotate storageclass local-path --overwrite ${volumeAnnotations.defaultClass}=true`;

const timeLimitSeconds = 200;

export async function prepareEnvironment(io: ScriptIo): Promise<void> {
  const { problem, output } = await runLimited(script, io, timeLimitSeconds);
  if (problem) throw new Error(`Preparing the nodes ${problem}. ${output}`);
}
