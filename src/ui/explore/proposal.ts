// Proposes the changes to explore: the user's latest commands, from the history's marks and etcd's old revisions.
//
// Invariant: together, the changes can be made in an empty cluster in which the program runs.

import { isSystemNamespace } from '../../addons/system-namespaces.ts';
import type { ObjectReference } from '../../base/env/trace.ts';
import { deepEqual } from '../../base/lib/deep-equal.ts';
import { fieldChanges, formatValue } from '../../base/lib/field-changes.ts';
import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { Mark } from '../../base/trace/history.ts';
import { generatedPrefix } from '../../experiments/explore/oracle/names.ts';
import type { Change, Delete } from '../../experiments/explore/scenario.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { fileWith, isDefinition, keyOf, type ManifestFiles } from './manifest-files.ts';
import { sentObject } from './sent-object.ts';

export interface ProposedChange {
  /** The same in every proposal. */
  id: string;
  change: Change;
}

export interface ProposalSource {
  marks: readonly Mark[];
  /** Undefined if the object did not exist at that revision, or etcd has compacted it. */
  read(object: ObjectReference, revision: number): Promise<KubernetesObject | undefined>;
  files: ManifestFiles;
}

type Write = NonNullable<Mark['wrote']> & NonNullable<Mark['sent']>;

/** Each further change makes every run longer, and adds runs. */
const maxCommands = 8;
const setUpManagers = ['lesson', 'course'];
/** The default field managers of the user's tools. */
const toolManager = /^(kubectl|helm$|curl$)/;
/** The simulated cluster has its own nodes, and gets the definitions before the first change. */
const ignoredKinds = ['Node', 'Event', 'Lease', 'CustomResourceDefinition'];

function isExplored({ object: { kind, namespace = '', name }, fieldManager = '' }: Write): boolean {
  const isHelmRelease = fieldManager === 'Helm';
  if (ignoredKinds.includes(kind) || setUpManagers.includes(fieldManager) || isHelmRelease) return false;
  return !isSystemNamespace(kind === 'Namespace' ? name : namespace);
}

const nameOf = ({ kind, metadata }: KubernetesObject) => `${kind}/${metadata.name}`;

function namesOf([first, ...others]: KubernetesObject[]): string {
  const rest = others.length > 1 ? `${others.length} more` : others[0] && nameOf(others[0]);
  return rest ? `${nameOf(first!)} and ${rest}` : nameOf(first!);
}

/** "App/web with spec.size: 2Gi" tells an update from the object's other versions. */
function describeUpdate(object: KubernetesObject, old: KubernetesObject | undefined): string {
  const [first, ...others] = old ? fieldChanges(old, object) : [];
  if (!first) return nameOf(object);
  const field =
    first.after === undefined ? `without ${first.path}` : `with ${first.path}: ${formatValue(first.after, 40)}`;
  return `${nameOf(object)} ${field}${others.length > 0 ? ', …' : ''}`;
}

/** `deleted` is the object just after the request, unless that removed it. */
function deletionOf(object: ObjectReference, deleted: KubernetesObject | undefined): Delete {
  const finalizers = deleted?.metadata.finalizers ?? [];
  const isAmbiguous = resources.some(({ kind }) => kind === object.kind);
  return {
    delete: `${(isAmbiguous ? qualifiedKind(object) : object.kind).toLowerCase()}/${object.name}`,
    ...(object.namespace && { namespace: object.namespace }),
    ...(finalizers.includes('foregroundDeletion') && { cascade: 'foreground' }),
    ...(finalizers.includes('orphan') && { cascade: 'orphan' }),
  };
}

class Proposal {
  readonly changes: ProposedChange[] = [];
  readonly #source: ProposalSource;
  readonly #managers: ReadonlySet<string | undefined>;
  /** What the changes so far leave of each object that they touch. Undefined after a deletion. */
  readonly #state = new Map<string, KubernetesObject | undefined>();

  constructor(source: ProposalSource, writes: readonly Write[]) {
    this.#source = source;
    this.#managers = new Set([...setUpManagers, ...writes.map(({ fieldManager }) => fieldManager)]);
  }

  async addCommand(writes: readonly Write[]): Promise<void> {
    const { read } = this.#source;
    const existing: KubernetesObject[] = [];
    const deletions = new Map<string, ProposedChange>();
    const applied = new Map<string, KubernetesObject>();
    for (const { verb, object, revision } of writes) {
      const key = keyOf({ ...object, metadata: object });
      const [before, after] = await Promise.all([read(object, revision - 1), read(object, revision)]);
      const stored = before ?? after;
      // A generated name differs in the simulated cluster.
      if (!stored || generatedPrefix(stored.metadata)) continue;
      const isFirst = !this.#state.has(key) && !applied.has(key) && !deletions.has(key);
      if (before && isFirst && this.#isCreatedByUser(before)) existing.push(this.#sent(before));
      if (verb === 'delete') {
        if (!deletions.has(key)) deletions.set(key, { id: `${revision}`, change: deletionOf(object, after) });
      } else if (after && !after.metadata.deletionTimestamp) applied.set(key, this.#sent(after));
    }

    const id = writes[0]!.revision;
    this.#addApply(`before ${id}`, existing);
    for (const [key, deletion] of deletions) {
      this.changes.push(deletion);
      this.#state.set(key, undefined);
    }
    this.#addApply(`apply ${id}`, [...applied.values()]);
  }

  #isSender = (manager: string): boolean => toolManager.test(manager) || this.#managers.has(manager);

  #sent(stored: KubernetesObject): KubernetesObject {
    return sentObject(stored, this.#isSender);
  }

  /** If not, the program or another controller will create it. */
  #isCreatedByUser({ metadata: { ownerReferences = [], managedFields = [] } }: KubernetesObject): boolean {
    return ownerReferences.length === 0 && managedFields.some(({ manager = '' }) => this.#isSender(manager));
  }

  #addApply(id: string, objects: KubernetesObject[]): void {
    const state = this.#state;
    const changed = objects.filter((object) => !deepEqual(object, state.get(keyOf(object))));
    const [first] = changed;
    if (!first) return;
    const source = changed.length > 1 ? namesOf(changed) : describeUpdate(first, state.get(keyOf(first)));
    for (const object of changed) state.set(keyOf(object), object);
    // kubectl does not write the unchanged objects of a file.
    const isInEffect = (object: KubernetesObject) =>
      isDefinition(object) || deepEqual(object, state.get(keyOf(object)));
    const change = fileWith(this.#source.files, changed, isInEffect) ?? { apply: changed, source };
    this.changes.push({ id, change });
  }
}

/** One change for each command, after one that creates what the command found from earlier. */
export async function proposeChanges(source: ProposalSource): Promise<ProposedChange[]> {
  const writes = source.marks
    .flatMap(({ wrote, sent }) => (wrote && sent ? [{ ...wrote, ...sent }] : []))
    .filter(isExplored)
    .toSorted((a, b) => a.revision - b.revision);
  const commands = [...Map.groupBy(writes, ({ command }) => command).values()];
  const proposal = new Proposal(source, writes);
  for (const command of commands.slice(-maxCommands)) await proposal.addCommand(command);
  return proposal.changes;
}
