// Splits rendered templates into documents, separates the hooks, and sorts both into Helm's install order.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { sortedEntries } from '../../../base/lib/go-template/value.ts';
import { noExpansion } from '../../../kubernetes/api/serializer/yaml-aliases.ts';
import type { KubeObject } from '../../kubectl/object.ts';
import type { HelmIo } from '../context.ts';
import { readMapping } from '../yaml.ts';
import type { Hook } from './release.ts';

export interface Document {
  path: string;
  manifest: string;
}

const installOrder =
  `PriorityClass Namespace NetworkPolicy ResourceQuota LimitRange PodSecurityPolicy PodDisruptionBudget
  ServiceAccount Secret SecretList ConfigMap StorageClass PersistentVolume PersistentVolumeClaim
  CustomResourceDefinition ClusterRole ClusterRoleList ClusterRoleBinding ClusterRoleBindingList Role RoleList
  RoleBinding RoleBindingList Service DaemonSet Pod ReplicationController ReplicaSet Deployment HorizontalPodAutoscaler
  StatefulSet Job CronJob IngressClass Ingress APIService MutatingWebhookConfiguration ValidatingWebhookConfiguration`.split(
    /\s+/,
  );

const knownHookEvent = /^((pre|post)-(install|upgrade|rollback|delete)|test)$/;

function byKind({ kind: a }: { kind: string }, { kind: b }: { kind: string }): number {
  const rank = (kind: string) => (installOrder.includes(kind) ? installOrder.indexOf(kind) : installOrder.length);
  return rank(a) - rank(b) || compareStrings(a, b);
}

/** Helm preserves the whitespace at the end of a file, which matters in a `|+` block. */
export const splitDocuments = (text: string): string[] =>
  text
    .trimStart()
    .split(/^---/m)
    .map((each, i, all) => (i < all.length - 1 ? each.trim() : each.trimStart()))
    .filter(Boolean);

export const joinDocuments = (documents: Document[]): string =>
  documents.map(({ path, manifest }) => `---\n# Source: ${path}\n${manifest}\n`).join('');

export async function sortManifests(io: HelmIo, outputs: Map<string, string>) {
  const documents: (Document & { kind: string; object: Partial<KubeObject> })[] = [];
  const hooks: Hook[] = [];
  const expansion = noExpansion();
  for (const [path, output] of sortedEntries(outputs)) {
    if (path.endsWith('NOTES.txt')) continue;
    for (const manifest of splitDocuments(output)) {
      await io.pause();
      const object = readMapping<Partial<KubeObject>>(manifest, `YAML parse error on ${path}`, expansion);
      const document = { path, manifest, kind: String(object.kind ?? '') };
      const words = (key: string) =>
        String(object.metadata?.annotations?.[`helm.sh/${key}`] ?? '')
          .toLowerCase()
          .match(/[^\s,]+/g) ?? undefined;
      const events = words('hook')?.map((event) => (event === 'test-success' ? 'test' : event));
      if (!events) {
        documents.push({ ...document, object });
      } else if (!events.every((event) => knownHookEvent.test(event))) {
        io.stderr(`Warning: skipping unknown hook "${events}" in ${path}\n`);
      } else {
        hooks.push({
          ...document,
          name: String(object.metadata?.name ?? ''),
          events,
          weight: Math.trunc(Number(words('hook-weight'))) || 0,
          delete_policies: words('hook-delete-policy'),
          output_log_policies: words('hook-output-log-policy'),
          last_run: { phase: '' },
        });
      }
    }
  }
  return { documents: documents.sort(byKind), hooks: hooks.sort(byKind) };
}
