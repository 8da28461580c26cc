import { configMapName, daemonSetName, namespace } from '../../../../src/addons/flannel/names.ts';
import type { AddonCluster } from '../../support/index.ts';

const daemonSet = `-n ${namespace} daemonset/${daemonSetName}`;

export const runOn = (node: string, name: string, image: string, spec = {}) =>
  `kubectl run ${name} --image=${image} --overrides='${JSON.stringify({ spec: { nodeName: node, ...spec } })}'`;

export async function setNetConf(c: AddonCluster, netConf: object | string): Promise<void> {
  const text = typeof netConf === 'string' ? netConf : JSON.stringify({ Network: '10.244.0.0/16', ...netConf });
  const patch = JSON.stringify({ data: { 'net-conf.json': text } });
  await c.ok(`kubectl patch configmap -n ${namespace} ${configMapName} -p '${patch}'`);
}

/** Sets net-conf.json and restarts the DaemonSet. */
export async function reconfigure(c: AddonCluster, netConf: object | string): Promise<void> {
  await setNetConf(c, netConf);
  // kubectl refuses two restarts within a second.
  await c.eventually(() => c.ok(`kubectl rollout restart ${daemonSet}`));
}

export async function reboot(c: AddonCluster, node: string): Promise<void> {
  const bootId = () => c.ok(`kubectl get node ${node} -o jsonpath={.status.nodeInfo.bootID}`);
  const before = await bootId();
  c.cluster.faults.kill(node);
  c.cluster.faults.start(node);
  await c.eventually(async () => (await bootId()) !== before);
}

/** Without a node, it runs everywhere again. Resolves when the other daemons have stopped. */
export async function runDaemonOnlyOn(c: AddonCluster, node?: string): Promise<void> {
  const patch = { spec: { template: { spec: { nodeSelector: { 'kubernetes.io/hostname': node ?? null } } } } };
  await c.ok(`kubectl patch ${daemonSet} -p '${JSON.stringify(patch)}'`);
  const others = `kubectl get pods -n ${namespace} -o name --field-selector=spec.nodeName!=${node}`;
  if (node) await c.eventually(async () => (await c.ok(others)) === '');
}

export const rolledOut = (c: AddonCluster) => c.ok(`kubectl rollout status ${daemonSet} --timeout=4m`);

/** The daemons' logs, or one node's. */
export const flannelLog = (c: AddonCluster, node?: string) =>
  c.ok(
    `for pod in $(kubectl get pods -n ${namespace} -o name ${node ? `--field-selector=spec.nodeName=${node}` : ''}); do kubectl logs -n ${namespace} $pod -c kube-flannel; done`,
  );
