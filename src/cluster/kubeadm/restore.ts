// Implements Cluster.restoreControlPlane. The node's half is in control-plane-node.ts.

import { encodeValue } from '../../cri/wire/calls.ts';
import { type Clock, sleep } from '../../env/clock.ts';
import type { Cluster, ProcessStatus } from '../cluster.ts';
import { controlPlaneNodes, processesOn } from '../config/config.ts';
import { defaultDataDir, idFile } from './data-directory.ts';

type Restorable = Required<
  Pick<Cluster, 'clock' | 'config' | 'conductor' | 'faults' | 'processes' | 'fetchNode' | 'inspect'>
>;

const timeout = 180_000;
const pollInterval = 100;
const builtByUser =
  'You built it with kubeadm, so it has no original configuration. To rewrite its manifests, run kubeadm init phase control-plane all with the flags or --config that you gave to init.';

/** A kubelet restarts its static pods, but nothing restarts a node or repairs damaged data. */
const cannotStart = ({ role, state, damage }: ProcessStatus) =>
  role === 'node' ? state !== 'starting' : damage?.state === 'no quorum';

/** `clock` must not follow a fast-forward, which does not make a node boot sooner. */
export async function restoreControlPlane(cluster: Restorable, clock: Clock): Promise<void> {
  const { config, conductor, faults } = cluster;
  if (config.kubeadm?.bare) throw new Error(builtByUser);
  let nodes = controlPlaneNodes(config).map(({ name }) => name);
  let all = nodes.flatMap((node) => [node, ...processesOn(config, node)]);

  async function waitUntilRunning(names: string[]): Promise<void> {
    for (let waited = 0; ; waited += cluster.clock.paused ? 0 : pollInterval) {
      const down = cluster.processes().filter(({ name, state }) => names.includes(name) && state !== 'running');
      if (down.length === 0) return;
      const failed = waited > timeout ? down[0] : down.find(cannotStart);
      if (failed)
        throw new Error(`${failed.name} did not start: ${failed.message ?? `its state is "${failed.state}"`}`);
      await sleep(clock, pollInterval);
    }
  }

  async function reboot(names = nodes): Promise<void> {
    for (const node of names) faults.kill(node);
    for (const node of names) faults.start(node);
    await waitUntilRunning(nodes);
  }

  async function post(node: string, path: string, body: string | null = null): Promise<string> {
    const response = await cluster.fetchNode(node, path, { method: 'POST', body });
    const text = await response.text();
    if (!response.ok) throw new Error(`${node} could not be restored: ${text}`);
    return text;
  }

  /** The node whose etcd member is not in the quorum's cluster, because it missed a snapshot restore. */
  async function findStray(): Promise<string | undefined> {
    const members = await Promise.all(nodes.map((node) => cluster.inspect(processesOn(config, node)[0]!)));
    const ids = members.map((member) => (member as { clusterId: string } | undefined)?.clusterId);
    const quorum = ids.find((id) => ids.filter((other) => other === id).length > ids.length / 2);
    return nodes.find((_, i) => quorum && ids[i] && ids[i] !== quorum);
  }

  conductor.resume();
  for (const { a, b } of [...faults.cuts]) if (all.includes(a) || all.includes(b)) faults.heal(a, b);
  for (const name of all) if (faults.troubles?.has(name)) faults.setTrouble?.(name, {});
  const off = nodes.filter((node) =>
    cluster.processes().some(({ name, state }) => name === node && state !== 'running'),
  );
  await reboot(off);
  const installed = await Promise.all(nodes.map(async (node) => JSON.parse(await post(node, '/kubeadm/installed'))));
  // A node that the user reset and set up again is left as it is.
  if (installed.some((each) => each?.length) && !installed.includes(null)) throw new Error(builtByUser);
  nodes = nodes.filter((_, i) => !installed[i]?.length);
  all = nodes.flatMap((node) => [node, ...processesOn(config, node)]);
  // The first reboot repairs whatever was done to the operating system, and the second clears the restart backoff.
  await reboot(nodes.filter((node) => !off.includes(node)));
  for (const path of ['/kubeadm/restore', '/units/restore']) await Promise.all(nodes.map((node) => post(node, path)));
  await reboot();
  await waitUntilRunning(all);
  const stray = await findStray();
  if (!stray) return;
  // With an empty data directory, it joins the others.
  for (const file of [idFile, 'member/snap'])
    await post(stray, '/files/remove', encodeValue([`${defaultDataDir}/${file}`]));
  await reboot([stray]);
  await waitUntilRunning(all);
}
