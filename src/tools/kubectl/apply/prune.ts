// kubectl apply --prune: deletes previously applied objects that are no longer in the manifests. It covers upstream's
// default kinds or --prune-allowlist, in the manifests' namespaces, and only objects with the last-applied annotation.

import { CliError } from '../../../base/command/errors.ts';
import type { Flags } from '../../../base/command/flags.ts';
import type { Json } from '../../../base/env/env.ts';
import { klog } from '../../../kubernetes/api/util/klog.ts';
import type { CommandContext } from '../cli/command.ts';
import { isNotFound } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import type { DryRun, ResultPrinter } from '../print/printer.ts';
import { listAll } from '../resource/builder.ts';
import { lastApplied } from '../resource/helper.ts';
import { pathOf, type Resource } from '../rest/discovery.ts';

const namespacedKinds = [
  ...['v1/ConfigMap', 'v1/Endpoints', 'v1/PersistentVolumeClaim', 'v1/Pod', 'v1/ReplicationController', 'v1/Secret'],
  ...['v1/Service', 'batch/v1/Job', 'batch/v1/CronJob', 'networking.k8s.io/v1/Ingress'],
  ...['apps/v1/DaemonSet', 'apps/v1/Deployment', 'apps/v1/ReplicaSet', 'apps/v1/StatefulSet'],
];
const clusterScopedKinds = ['v1/Namespace', 'v1/PersistentVolume'];

/** The kinds to prune. Throws for an invalid --prune-allowlist. */
export async function prunedKinds({ kube, flags }: CommandContext): Promise<Resource[]> {
  const allowlist = flags.list('prune-allowlist');
  const warning =
    'Deprecated: kubectl apply will no longer prune non-namespaced resources by default when used with the --namespace flag in a future release. To preserve the current behaviour, list the resources you want to target explicitly in the --prune-allowlist flag.';
  if (allowlist.length === 0) kube.err(`${klog(kube.io.clock, 'W', 'prune.go:71', warning)}\n`);
  const found: Resource[] = [];
  for (const each of allowlist.length > 0 ? allowlist : [...namespacedKinds, ...clusterScopedKinds]) {
    const parts = each.split('/');
    const lacksGroup = parts.length === 2;
    if (lacksGroup) parts.unshift('');
    const [group = '', version = '', kind = ''] = parts;
    if (parts.length !== 3)
      throw new CliError(`invalid GroupVersionKind format: ${each}, please follow <group/version/kind>`);
    const resource = await kube.discovery.forKind(group === 'core' ? '' : group, version, kind);
    if (!resource)
      throw new CliError(`no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(version)}`);
    found.push(resource);
  }
  return found;
}

/** The DeleteOptions for --cascade and --grace-period. */
export function deletionOf(flags: Flags): { [key: string]: Json } {
  const grace = flags.int('grace-period');
  const cascade = { background: 'Background', foreground: 'Foreground', orphan: 'Orphan', false: 'Orphan' }[
    flags.string('cascade')
  ];
  return {
    kind: 'DeleteOptions',
    apiVersion: 'v1',
    propagationPolicy: cascade ?? 'Background',
    ...(grace >= 0 ? { gracePeriodSeconds: grace } : {}),
  };
}

interface ApplySummary {
  applied: KubeObject[];
  kinds: Resource[];
  namespaces: string[];
}

/** Previously applied objects in the namespaces of `done` that this run did not apply. */
export async function* pruneCandidates({ kube, flags }: CommandContext, done: ApplySummary) {
  const { kinds } = done;
  const visitedUids = new Set(done.applied.map(({ metadata }) => metadata.uid));
  const namespaced = kinds.filter((each) => each.namespaced);
  const clusterScoped = kinds.filter((each) => !each.namespaced);
  const namespaces = [...new Set(done.namespaces)];
  const places = [
    ...namespaces.flatMap((namespace) => namespaced.map((resource) => ({ resource, namespace }))),
    ...clusterScoped.map((resource) => ({ resource, namespace: '' })),
  ];
  for (const { resource, namespace } of places) {
    const { items } = await listAll(kube, resource, namespace, { selector: flags.string('selector') });
    for (const object of items) {
      const { annotations = {}, uid, name } = object.metadata;
      if (annotations[lastApplied] !== undefined && !visitedUids.has(uid))
        yield { resource, namespace, object, name: name ?? '' };
    }
  }
}

export async function prune(
  context: CommandContext,
  done: ApplySummary & { dryRun: DryRun; print: ResultPrinter },
): Promise<void> {
  for await (const { resource, namespace, object, name } of pruneCandidates(context, done)) {
    if (done.dryRun !== 'client') {
      const body = {
        ...deletionOf(context.flags),
        ...(done.dryRun === 'server' ? { dryRun: ['All'] } : {}),
      };
      await context.kube.client
        .json(pathOf(resource, namespace, name), { method: 'DELETE', body })
        .catch((error: unknown) => {
          if (!isNotFound(error)) throw error;
        });
    }
    done.print(object, 'pruned');
  }
}
