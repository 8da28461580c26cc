// Recreates the Revisions of Knative Services in a link. Revisions are numbered by generation, so with only the latest
// template, `hello-00001` in a traffic split would be the newest code, and `hello-00002` would not exist.

import { maxActions } from '../../../cluster/sandbox/sandbox-recipe.ts';
import type { ObjectMeta } from '../../../kubernetes/api/generated/types.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { LinkSteps } from '../link-steps.ts';

type Fetch = KubectlIo['fetch'];
type Item = { metadata: ObjectMeta; spec: object; status?: { observedGeneration?: number } };

const group = 'serving.knative.dev';
const servingVersion = `${group}/v1`;
/** Leaves room for the actions that delete placeholders and inject faults. */
const maxGenerations = maxActions - 1;

async function list(fetch: Fetch, plural: string): Promise<Item[]> {
  const { items, message } = await (await fetch(`/apis/${servingVersion}/${plural}`)).json();
  if (!items) throw new Error(message);
  return items;
}

/** Whether the controller has seen every template. One that is replaced before that gets no Revision. */
export async function isSettled(fetch: Fetch): Promise<boolean> {
  const items = [...(await list(fetch, 'services')), ...(await list(fetch, 'configurations'))];
  return items.every(({ metadata, status }) => status?.observedGeneration === metadata.generation);
}

const controllerKey = /^serving\.knative\.dev\/(configuration|service|rout|creator)/;
const usersEntries = (entries: Record<string, string> = {}) =>
  Object.fromEntries(Object.entries(entries).filter(([key]) => !controllerKey.test(key)));

const templateOf = ({ metadata, spec }: Item, name: string | undefined) => ({
  metadata: {
    ...(name && { name }),
    labels: usersEntries(metadata.labels),
    annotations: usersEntries(metadata.annotations),
  },
  spec,
});

/** One version per generation. Deleted Revisions become placeholders, to keep the numbering. */
export async function history(state: KubeObject[], fetch: Fetch): ReturnType<LinkSteps['history']> {
  const owners = state.filter(({ apiVersion, spec }) => apiVersion === servingVersion && spec?.['template']);
  const placeholders: KubeObject[] = [];
  if (owners.length === 0) return { versions: [], placeholders };
  const [configurations, revisions] = await Promise.all([list(fetch, 'configurations'), list(fetch, 'revisions')]);

  function earlierVersions(owner: KubeObject): KubeObject[] {
    const { name, namespace = '' } = owner.metadata;
    const configuration = configurations.find(
      ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
    );
    const { uid, generation = 1 } = configuration?.metadata ?? {};
    const owned = revisions.filter(({ metadata }) => metadata.ownerReferences?.some((each) => each.uid === uid));
    const [anyRevision] = owned;
    if (!anyRevision) return [];
    if (generation > maxGenerations)
      throw new Error(
        `${owner.kind} ${name} has had more than ${maxGenerations} Revisions. Only a backup of the sandbox can hold it`,
      );
    return Array.from({ length: generation - 1 }, (_, i) => {
      const number = String(i + 1);
      const revision = owned.find(({ metadata }) => metadata.labels?.[`${group}/configurationGeneration`] === number);
      const revisionName = revision?.metadata.name ?? `${name}-${number.padStart(5, '0')}`;
      if (!revision)
        placeholders.push({
          apiVersion: servingVersion,
          kind: 'Revision',
          metadata: { name: revisionName, namespace },
        });
      // A generated name that had to be shortened is not valid in a template.
      const template = templateOf(
        revision ?? anyRevision,
        revisionName.startsWith(`${name}-`) ? revisionName : undefined,
      );
      return { ...owner, spec: { template } } as KubeObject;
    });
  }

  return { versions: owners.map((owner) => [owner, earlierVersions(owner)]), placeholders };
}
