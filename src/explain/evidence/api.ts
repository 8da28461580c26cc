// Failures that the API server recorded: denied requests, and writes that a controller reverted.

import { splitKind } from '../../base/lib/qualified-kind.ts';
import {
  type ApiFailures,
  apiFailuresPath,
  type Denial,
  type RevertedWrite,
} from '../../kubernetes/api/endpoints/failures.ts';
import type { RoleBinding, V2HorizontalPodAutoscaler } from '../../kubernetes/api/generated/types.ts';
import { type ClusterReader, find, type KubeObject, keyOf, ownersOf } from '../cluster-reader.ts';
import { forbiddenIn } from '../diagnose/denial.ts';
import { isSubject } from '../diagnose/rbac.ts';
import { code } from '../explanation.ts';
import { field } from '../observation.ts';
import type { EvidenceSource, RecordedFailure, Subject } from './evidence.ts';
import { bindingsOf } from './subject.ts';
import { writeCauses } from './write-causes.ts';

/** Everyone is in these groups, so their bindings are not about one subject's denial. */
const universalGroup = /^system:(?:(?:un)?authenticated|serviceaccounts)$/;
const rbacKind = /^ServiceAccount$|Role(?:Binding)?$/;

const accountUser = (namespace: string | undefined, name: string) => `system:serviceaccount:${namespace}:${name}`;

function binds({ metadata, subjects = [] }: RoleBinding, { user, groups }: Denial): boolean {
  const own = groups.filter((name) => !universalGroup.test(name));
  return subjects.some((subject) => isSubject(subject, metadata.namespace, user, own));
}

async function denied(reader: ClusterReader, subject: Subject, denials: readonly Denial[]): Promise<RecordedFailure[]> {
  const { kind, object, pods } = subject;
  const bindings = denials.length > 0 ? await bindingsOf(reader, subject) : [];
  const own = denials.filter(
    (denial) =>
      pods.some(({ metadata }) => metadata.uid === denial.pod) ||
      (kind === 'ServiceAccount' && denial.user === accountUser(object.metadata.namespace, object.metadata.name)) ||
      bindings.some((binding) => binds(binding, denial)),
  );
  return Promise.all(
    own.toReversed().map(async ({ message, time, count }): Promise<RecordedFailure> => {
      const cause = await forbiddenIn(reader, message);
      const text = `The API server responded with Forbidden: ${message}.`;
      return { source: 'api', text, time, count, ...(cause && !cause.resolved && { cause }) };
    }),
  );
}

async function autoscalerOf(reader: ClusterReader, { kind, metadata }: KubeObject) {
  return (await reader.list<V2HorizontalPodAutoscaler>('HorizontalPodAutoscaler', metadata.namespace)).find(
    ({ spec }) => spec?.scaleTargetRef.kind === kind && spec?.scaleTargetRef.name === metadata.name,
  );
}

async function reverted(reader: ClusterReader, revert: RevertedWrite): Promise<RecordedFailure[]> {
  const { object: key, uid, generation, field: path, by, time } = revert;
  const object = await find(reader, key);
  if (object?.metadata.uid !== uid || object.metadata.generation !== generation) return [];
  const evidence: RecordedFailure = {
    source: 'write',
    text: `An edit of ${code(path)} in the ${splitKind(key.kind).kind} ${code(key.name)} was overwritten by ${code(by)}.`,
    time,
  };

  const autoscaler = path === 'spec.replicas' ? await autoscalerOf(reader, object) : undefined;
  const manager = autoscaler ?? (await ownersOf(reader, object)).at(-1);
  if (!manager) return [evidence];
  const about = keyOf(manager);
  const link = autoscaler
    ? field(autoscaler, 'spec.scaleTargetRef', autoscaler.spec?.scaleTargetRef)
    : field(
        object,
        'metadata.ownerReferences',
        object.metadata.ownerReferences?.map(({ kind, name }) => `${kind} ${name}`).join(', '),
      );
  const cause = writeCauses.fieldIsManaged({ object: key, field: path, evidence: [link], manager: about });
  return [{ ...evidence, about, cause }];
}

export const apiEvidence: EvidenceSource = async (reader, subject) => {
  const recorded = await reader.get<ApiFailures>(apiFailuresPath);
  if (!recorded?.denials) return { failures: [], checked: [] };
  const { uid } = subject.object.metadata;
  const reverts = recorded.reverts.filter((each) => each.uid === uid || each.ownerUid === uid);
  const deniedRequests = await denied(reader, subject, recorded.denials);
  const revertedEdits = await Promise.all(reverts.map((each) => reverted(reader, each)));

  const hasIdentity = subject.pods.length > 0 || rbacKind.test(subject.kind);
  return {
    failures: [...deniedRequests, ...revertedEdits.flat()],
    checked: hasIdentity ? ['denied API requests', 'reverted edits'] : ['reverted edits'],
  };
};
