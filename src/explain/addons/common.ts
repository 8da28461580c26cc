// What the diagnoses of add-ons share: their own Deployments, missing TLS Secrets, and suggested commands.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Deployment } from '../../kubernetes/api/generated/types.ts';
import { type Cause, type CauseType, defineCauses, type Words } from '../causes/cause.ts';
import { patchOf } from '../causes/edit.ts';
import { causeIn, stuckOn } from '../causes/ranking.ts';
import { type ClusterReader, find, type KubeObject, keyOf } from '../cluster-reader.ts';
import { objectList } from '../diagnose/network/observations.ts';
import { explainDeployment } from '../diagnose/workloads/workload.ts';
import {
  code,
  type Explanation,
  formatList,
  joinSentences,
  namespaceFlag,
  nearName,
  type ObjectKey,
} from '../explanation.ts';
import { field, locatedAt } from '../observation.ts';

/** `target` is kubectl's: "service web -n shop". */
export const jsonPatchCommand = (
  target: string,
  operation: { op: 'add' | 'replace'; path: string; value: unknown },
): string => `kubectl patch ${target} --type=json -p ${shellQuote(JSON.stringify([operation]))}`;

export const pipeToKubectl = (manifest: object, verb = 'apply') =>
  `echo ${shellQuote(JSON.stringify(manifest))} | kubectl ${verb} -f -`;

/** Presents the diagnosis of a dependency as that of its user. */
export const viaDependency = (intro: string, dependency: KubeObject, why: Explanation): Explanation => ({
  ...why,
  sentence: joinSentences(intro, why.sentence),
  about: why.about ?? keyOf(dependency),
});

export interface Missing {
  missing: ObjectKey;
  /** A similar name in its namespace. */
  near: string | undefined;
  /** The other namespaces that have one of its name. */
  elsewhere: string[];
}

/** `resource`: the plural of its kind. */
export async function lookFor(reader: ClusterReader, missing: ObjectKey, resource: string) {
  const local = await reader.list(missing.kind, missing.namespace);
  const names = local.map(({ metadata }) => metadata.name);
  const namesakes = (await reader.list(missing.kind)).filter(({ metadata }) => metadata.name === missing.name);
  const elsewhere = namesakes.flatMap(({ metadata }) => metadata.namespace ?? []);
  const evidence = [objectList(resource, missing.namespace, local)];
  return { missing, near: nearName(missing.name, names), elsewhere, evidence };
}

export function describeMissing({ missing, near, elsewhere }: Missing, kind = missing.kind): string {
  const text = `the ${kind} ${code(missing.name)}, which does not exist in the namespace ${missing.namespace}.`;
  if (elsewhere[0]) return `${text} There is one in ${formatList(elsewhere)}.`;
  return near ? `${text} Did you mean ${code(near)}?` : text;
}

export const addonCauses = defineCauses({
  addonOperationFailed: ({ error }: { error: string }) => error,
  tlsSecretMissing: (cause: Missing) => ({
    text: `Its TLS configuration refers to ${describeMissing(cause)}`,
    advice: {
      text: 'Create the Secret from a certificate and its key, or correct the name.',
      command: `kubectl create secret tls ${shellQuote(cause.missing.name)}${namespaceFlag(cause.missing.namespace)} --cert=tls.crt --key=tls.key`,
    },
  }),
});

/** `path`: the field of `user` that names the Secret. */
export async function missingTlsSecret(
  reader: ClusterReader,
  user: KubeObject,
  path: string,
  namespace: string | undefined,
  name: string,
) {
  const key = { kind: 'Secret', namespace, name };
  if ((await find(reader, key)) || reader.unread?.has('Secret')) return undefined;
  const { evidence, ...missing } = await lookFor(reader, key, 'Secrets');
  return addonCauses.tlsSecretMissing({ ...missing, ...locatedAt(field(user, path, name), ...evidence), inTls: true });
}

/** A Deployment of an add-on that has no available pod. Each add-on has a type for it, which says what stops. */
export interface Outage {
  object: ObjectKey;
  status: 'missing' | 'scaledToZero' | 'notReady';
}

export function describeOutage({ object, status }: Outage, role: string, addon: string, effect?: string): Words {
  const scale = `kubectl scale deployment ${object.name}${namespaceFlag(object.namespace)} --replicas=1`;
  const { state, advice } = {
    missing: {
      state: 'does not exist',
      advice: { text: 'Enable or repair the add-on.', command: `addons enable ${addon}` },
    },
    scaledToZero: { state: 'is scaled to zero replicas', advice: { text: 'Scale it up.', command: scale } },
    notReady: { state: 'is not ready', advice: undefined },
  }[status];
  return { text: joinSentences(`${role} ${state}.`, effect), advice };
}

export async function explainOutage(
  reader: ClusterReader,
  { namespace, name }: Omit<ObjectKey, 'kind'>,
  type: CauseType<Outage>,
): Promise<Explanation | undefined> {
  const object = { kind: 'Deployment', namespace, name };
  const deployment = await find<Deployment>(reader, object);
  if (!deployment) {
    if (reader.unread?.has('Deployment')) return undefined;
    const evidence = [objectList('Deployments', namespace, await reader.list('Deployment', namespace))];
    return stuckOn(type({ object, status: 'missing', evidence }));
  }
  if (deployment.spec?.replicas === 0) {
    const edit = patchOf(object, { spec: { replicas: 1 } });
    const cause = type({ ...locatedAt(field(object, 'spec.replicas', 0)), status: 'scaledToZero', edit });
    return { ...stuckOn(cause), about: object };
  }
  if (deployment.status?.availableReplicas) return undefined;
  const why = await explainDeployment(reader, deployment);
  if (why.state === 'ok') return undefined;

  const { about = object, facts = [], findings = [] } = why;
  const cause = causeIn(why);
  const because: Cause | undefined = cause && { subject: about, ...cause };
  const down = type({ ...locatedAt(field(object, 'status.availableReplicas', 0)), status: 'notReady', because });
  const others = findings.filter((each) => each !== cause);
  const symptom = why.sentence ? [`Deployment ${code(name)}: ${why.sentence}`] : [];
  return { ...why, sentence: '', findings: [down, ...others], facts: [...symptom, ...facts], about };
}
