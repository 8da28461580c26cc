// Runs a script in both shells. With the line "# needs: cluster", each gets a new headless cluster.

import { setTimeout } from 'node:timers/promises';
import { stringify } from 'yaml';
import { type Headless, startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import { plainCluster } from '../../conformance/support/plain-cluster.ts';
import { describeExitLog, withExitLog } from './exit-codes.ts';
import { runOurs } from './our-shell.ts';
import { differences, type Outcome, timeout } from './outcome.ts';
import { runReal } from './real-shell.ts';

/** Resources that controllers write. */
const derived = /^(events|leases|endpoints|endpointslices|ipaddresses)$/;
/** A new cluster is complete once these exist. */
const lastCreated = [
  '/api/v1/namespaces/default/serviceaccounts/default',
  '/apis/snapshot.storage.k8s.io/v1/volumesnapshotclasses/standard',
];
/** Milliseconds for the controllers to react. */
const settleTime = 400;

/**
 * Lists the objects without an owner, with the desired state and field managers of those that kubectl or Helm wrote.
 */
async function objectsOf(cluster: Headless): Promise<string> {
  const get = async (path: string) => (await cluster.fetch(path)).json();
  const roots = ['/api/v1'];
  for (const { preferredVersion } of (await get('/apis')).groups) roots.push(`/apis/${preferredVersion.groupVersion}`);
  const objects: Record<string, unknown> = {};
  for (const root of roots)
    for (const { name, verbs } of (await get(root)).resources ?? []) {
      if (!verbs.includes('create') || !verbs.includes('list') || derived.test(name)) continue;
      for (const { status: _, metadata, ...object } of (await get(`${root}/${name}`)).items ?? []) {
        const { managedFields = [], ...rest } = metadata;
        if (metadata.deletionTimestamp || metadata.ownerReferences || metadata.name === 'kube-root-ca.crt') continue;
        if (name === 'pods') delete object.spec.nodeName;
        // Compressed, with times inside.
        if (object.type === 'helm.sh/release.v1') [object.data, rest.labels] = [undefined, rest.labels.status];
        const managers = (managedFields as { manager: string }[]).map(({ manager }) => manager);
        const byClients = managers.filter((manager) => /^(kubectl|helm)/.test(manager)).sort();
        if (metadata.namespace === 'kube-system' && byClients.length === 0) continue;
        objects[`${name}/${metadata.namespace ?? ''}/${metadata.name}`] =
          byClients.length > 0 ? { ...object, metadata: rest, byClients } : 'exists';
      }
    }
  return stringify(objects, { sortMapEntries: true, lineWidth: 0 });
}

async function inNewCluster(run: (cluster: Headless) => Promise<Outcome>): Promise<Outcome> {
  const cluster = await startHeadless({ ...plainCluster, hollowNodes: 2 });
  try {
    const signal = AbortSignal.timeout(timeout);
    for (const path of lastCreated) while (!(await cluster.fetch(path)).ok) await setTimeout(100, 0, { signal });
    await setTimeout(settleTime);
    const outcome = await run(cluster);
    await setTimeout(settleTime);
    return { ...outcome, objects: await objectsOf(cluster) };
  } finally {
    await cluster.stop();
  }
}

/**
 * Logging changes what BASH_COMMAND and `declare -f` show, so a script also runs unchanged, unless that takes a
 * cluster.
 */
async function outcomeOf(script: string, run: typeof runOurs): Promise<Outcome> {
  const logged = withExitLog(script);
  const outcome = /^# needs: cluster$/m.test(script)
    ? await inNewCluster((cluster) => run(logged, cluster))
    : { ...(await run(script)), exitLog: (await run(logged)).exitLog };
  return { ...outcome, exitLog: describeExitLog(script, outcome.exitLog) };
}

/** Empty if the script does the same in both shells. */
export async function compareScript(script: string): Promise<string[]> {
  const real = outcomeOf(script, (text, cluster) => runReal(text, cluster?.kubeconfig));
  return differences(...(await Promise.all([real, outcomeOf(script, runOurs)])));
}
