// Describes what opening a sandbox will do, without running any of it.

import type { ProcessFaults } from '../../base/env/process-faults.ts';
import { nameOf as editorNameOf } from '../../base/files/path.ts';
import { formatMegabytes, formatSize } from '../../base/lib/encoding/bytes.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { describeRouterFaults } from '../../base/trace/router-faults.ts';
import { lessonStatesIn } from '../../cluster/learner/lesson-state.ts';
import { sittingIn } from '../../cluster/learner/sitting.ts';
import { sizeOfDisks } from '../../cluster/sandbox/disk-index.ts';
import { type SandboxContent, sizeOfData } from '../../cluster/sandbox/sandbox-file.ts';
import { entriesOf } from '../../cluster/sandbox/sandbox-files.ts';
import type { DataIndex, FaultState, SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import { learnerDataOf } from '../../cluster/storage/operations.ts';
import { formatDuration, formatList } from '../../explain/explanation.ts';
import { exceededLimit, parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { isPractice, paperTitle, parsePaperId } from '../../lessons/exams/paper-id.ts';
import { counted } from '../common/counted.ts';

type Loose = Readonly<Record<string, unknown>>;
const maxListedItems = 12;
const listed = (items: readonly string[]): string => formatList(items, maxListedItems, maxListedItems);

export function contentsOf(sandbox: SandboxContent | SandboxRecipe): string[] {
  return 'kept' in sandbox ? contentsOfSnapshot(sandbox) : contentsOfRecipe(sandbox);
}

export type Origin = 'link' | 'file' | 'fork';

function omittedStorage(sandbox: SandboxContent | SandboxRecipe, isOfDockerCluster: boolean): string[] {
  const isSnapshot = 'kept' in sandbox;
  const onDocker = 'Volumes, images and files on Docker nodes. Pods that need those volumes or images cannot start.';
  if (isOfDockerCluster) return [onDocker];
  if (sandbox.data?.disks === undefined) {
    const contents = 'The contents of PersistentVolumes and volume snapshots';
    const nodeFiles = 'Files on nodes, including hostPath volumes, static pod manifests and kubeadm upgrades.';
    // A recipe creates new volumes. A snapshot has the original PersistentVolumes, which stay tied to their host.
    if (!isSnapshot) return [`${contents}. Volumes start empty.`, nodeFiles];
    return [`${contents} on emulated nodes. Those volumes start empty.`, nodeFiles, onDocker];
  }
  if (!isSnapshot)
    return ['Volumes, node files and built images that the sender left out, and the contents of volume snapshots.'];
  return ['Node files that do not survive a restart, such as those in /tmp, even if mounted as a hostPath.', onDocker];
}

/** What the original cluster may have had and the opened one will not. */
export function omissionsOf(
  sandbox: SandboxContent | SandboxRecipe,
  origin: Origin,
  isOfDockerCluster = false,
): string[] {
  const isSnapshot = 'kept' in sandbox;
  const isFork = origin === 'fork';
  const hasProcessDisks = 'processDisks' in sandbox;
  const { data } = sandbox;

  const omitted = omittedStorage(sandbox, isOfDockerCluster);
  if (!hasProcessDisks) {
    omitted.push('Data that kubectl did not show, such as an earlier etcd data directory or a second etcd cluster.');
  }
  if (!isFork && !data) omitted.push('Images imported from files or built here. Import or build them again.');
  omitted.push('Container file systems, emptyDir volumes and logs. All containers restart.');
  if (!isFork && isSnapshot) {
    omitted.push('Trust in the original cluster CA. Client certificates must be issued again.');
  }
  if (!hasProcessDisks) omitted.push('The trash.');
  if (isSnapshot) omitted.push('Injected faults, breakpoints, and connections to Docker hosts or an external etcd.');
  if (!isFork) omitted.push(...omittedWork(sandbox));
  return omitted;
}

function omittedWork(sandbox: SandboxContent | SandboxRecipe): string[] {
  if (!('kept' in sandbox)) return ['Lesson progress, imported lessons, exam papers and results.'];
  const sitting = sittingIn(sandbox);
  const omitted: string[] = [];
  const { examResults, lessons } = learnerDataOf(sandbox.kept);
  if (Object.keys({ ...examResults, ...lessons }).length === 0)
    omitted.push('Exam results, and progress in other lessons.');
  if (sitting?.isMarked === false && !sitting.paper) {
    omitted.push(
      'Its unfinished exam paper, which cannot be marked here. Save the file again with this version of Drydock.',
    );
  }
  if (sandbox.owner && !sitting?.paper) {
    const hasLessonState = lessonStatesIn(sandbox.kept).some(([, { owner }]) => owner === sandbox.owner);
    if (!hasLessonState) omitted.push('Its connection to its lesson or exam, which will start in a new cluster.');
  }
  omitted.push(
    'Other sandboxes, assignment programs outside its files, preferences and class membership. “Back up everything” saves those.',
  );
  return omitted;
}

function contentsOfExams(content: SandboxContent): string[] {
  const sitting = sittingIn(content);
  const paper = sitting?.isMarked === false ? parsePaperId(sitting.paper) : undefined;
  const results = Object.keys(learnerDataOf(content.kept).examResults).length;
  const sentences: string[] = [];
  if (paper) {
    const timer = isPractice(paper) ? '' : ' Its timer has kept running: if the time is up, it is marked at once.';
    sentences.push(`It continues the unfinished ${paperTitle(paper)}.${timer}`);
  }
  if (results > 0) sentences.push(`It has ${counted(results, 'exam result')}.`);
  return sentences;
}

function contentsOfData({ disks = [], blobs, images }: DataIndex): string[] {
  const names = listed(images.map(({ name }) => name));
  const sentences: string[] = [];
  if (disks.length > 0) {
    sentences.push(`It includes ${formatMegabytes(sizeOfData({ disks }))} of volumes and node files.`);
  }
  if (images.length > 0) {
    const size = formatMegabytes(sizeOfData({ blobs }));
    sentences.push(`It imports ${counted(images.length, 'image')} (${size}): ${names}.`);
  }
  return sentences;
}

function contentsOfFiles(sandbox: SandboxContent | SandboxRecipe): string[] {
  const files = entriesOf(sandbox).filter(({ type }) => type !== 'directory');
  const names = files.map(({ path }) => editorNameOf(path));
  return listSentence('It has', 'file', names);
}

/** Returns a sentence such as "It has 2 files: a and b.", or none if there are no items. */
function listSentence(start: string, noun: string, items: readonly string[] = []): string[] {
  return items.length > 0 ? [`${start} ${counted(items.length, noun)}: ${listed(items)}.`] : [];
}

function contentsOfSnapshot(content: SandboxContent): string[] {
  const { now, store = '', processDisks, data } = content;
  const size = formatSize(store.length + sizeOfDisks(processDisks));
  const state = processDisks ? 'etcd data and node files' : 'objects';
  const date = new Date(now).toISOString().slice(0, 16).replace('T', ' at ');
  return [
    `It is a snapshot of a cluster taken on ${date} UTC, with ${size} of ${state}. The cluster resumes from that state.`,
    ...(data ? contentsOfData(data) : []),
    ...contentsOfFiles(content),
    ...contentsOfExams(content),
  ];
}

function describeTopology({ nodes, kubeadm, controlPlane }: SandboxRecipe['config']): string {
  const workers = nodes.filter(({ role }) => role === 'worker').length;
  if (!kubeadm) {
    return `It starts an empty cluster with ${counted(controlPlane.etcd, 'etcd member')} and ${counted(workers, 'node')}.`;
  }
  const cluster = kubeadm.bare ? 'bare machines for a kubeadm cluster' : 'an empty kubeadm cluster';
  const controlPlaneNodes = counted(nodes.length - workers, 'control-plane node');
  return `It starts ${cluster} with ${controlPlaneNodes} and ${counted(workers, 'worker')}.`;
}

function contentsOfConfig(config: SandboxRecipe['config']): string[] {
  const sentences = [describeTopology(config)];
  const racks = config.racks?.map(({ name }) => name);
  if (racks) sentences.push(`Its nodes are in ${counted(racks.length, 'rack')}: ${listed(racks)}.`);
  const replacements = Object.entries(config.imageMap ?? {}).map(([from, to]) => `${from} with ${to}`);
  return [
    ...sentences,
    ...listSentence('It enables', 'add-on', config.addons),
    ...listSentence('It has custom settings for', 'add-on', Object.keys(config.addonValues ?? {})),
    ...listSentence('It disables', 'add-on', config.disabledAddons),
    ...listSentence('It replaces', 'image', replacements),
  ];
}

function describeWrites(applied: string[], removed: string[], existing: ReadonlySet<string>): string[] {
  const exists = (name: string) => existing.has(name) || name.startsWith('Node ');
  const created = applied.filter((name) => !exists(name));
  const updated = applied.filter(exists);
  const phrases: string[] = [];
  if (created.length > 0) phrases.push(`creates ${listed(created)}`);
  if (updated.length > 0) phrases.push(`updates ${listed(updated)}`);
  if (removed.length > 0) phrases.push(`deletes ${listed(removed)}`);
  return phrases;
}

function contentsOfRecipe(recipe: SandboxRecipe): string[] {
  const { config, manifests, faults, actions = [], data } = recipe;
  const sentences = [...contentsOfConfig(config), ...(data ? contentsOfData(data) : []), ...contentsOfFiles(recipe)];
  const objects = objectsIn(manifests);
  sentences.push(...listSentence('It creates', 'object', objects.map(nameOf)));
  let activeFaults = describeFaults(faults);
  if (activeFaults.length > 0) sentences.push(`Then it ${listed(activeFaults)}.`);

  const existing = new Set(objects.map(nameOf));
  for (const action of actions) {
    const applied = objectsIn(action.apply ?? '');
    objects.push(...applied);
    const appliedNames = applied.map(nameOf);
    const removedNames = objectsIn(action.remove ?? '').map(nameOf);
    const phrases = describeWrites(appliedNames, removedNames, existing);
    for (const name of appliedNames) existing.add(name);
    for (const name of removedNames) existing.delete(name);
    if (action.faults) {
      const nextFaults = describeFaults(action.faults);
      const clearsFault = activeFaults.some((fault) => !nextFaults.includes(fault));
      if (clearsFault) phrases.push('clears the earlier faults', ...nextFaults);
      else phrases.push(...nextFaults.filter((fault) => !activeFaults.includes(fault)));
      activeFaults = nextFaults;
    }
    if (phrases.length > 0) sentences.push(`Then it ${listed(phrases)}.`);
  }

  const images = [...new Set(objects.flatMap(imagesIn))].sort();
  const noun = images.length === 1 ? 'image' : 'images';
  if (images.length > 0) sentences.push(`It runs containers in this page from the ${noun} ${listed(images)}.`);
  return sentences;
}

/** Every manifest of a recipe, in the order in which it is used. */
export function manifestsOf({ manifests, actions = [] }: SandboxRecipe): string {
  const documents = manifests ? [manifests] : [];
  for (const { apply, remove } of actions) {
    if (apply) documents.push(`# then applied:\n${apply}`);
    if (remove) documents.push(`# then deleted:\n${remove}`);
  }
  return documents.join('---\n');
}

const appliedObjects = ({ manifests, actions = [] }: SandboxRecipe): Loose[] =>
  [manifests, ...actions.map(({ apply = '' }) => apply)].flatMap(objectsIn);

/** The kind and name of a recipe's first workload, or else of its first object. */
export function mainObjectOf(recipe: SandboxRecipe): string | undefined {
  const all = appliedObjects(recipe);
  const main = all.find((object) => imagesIn(object).length > 0) ?? all[0];
  return main && nameOf(main);
}

function describeProcessFaults(name: string, { frozen, delay, loss, skew, diskFull }: ProcessFaults): string[] {
  const phrases: string[] = [];
  if (frozen) phrases.push(`freezes ${name}`);
  if (delay) phrases.push(`adds ${delay} ms of latency to ${name}`);
  if (loss) phrases.push(`drops ${Math.round(loss * 100)}% of the messages to and from ${name}`);
  if (skew) phrases.push(`sets the clock of ${name} ahead by ${formatDuration(skew)}`);
  if (diskFull) phrases.push(`fills the disk of ${name}`);
  return phrases;
}

function describeCut(a: string, b: string): string {
  if (a === '*') return `disconnects ${b} from the network`;
  if (b === '*') return `disconnects ${a} from the network`;
  return `disconnects ${a} from ${b}`;
}

/** One phrase for each thing that is broken: "kills etcd-2". */
export function describeFaults({ killed, cuts, troubles = {}, router = {} }: FaultState): string[] {
  return [
    ...killed.map((name) => `kills ${name}`),
    ...cuts.map(({ a, b }) => describeCut(a, b)),
    ...Object.entries(troubles).flatMap(([name, faults]) => describeProcessFaults(name, faults)),
    ...describeRouterFaults(router).map((words) => `${words} at the router`),
  ];
}

export function objectsIn(manifests: string): Loose[] {
  const documents = parseAllDocuments(manifests);
  const limit = exceededLimit(documents);
  if (limit) throw new Error(`its manifests cannot be read: ${limit}`);
  return documents
    .map((document) => document.toJS({ maxAliasCount: 20 }) as unknown)
    .filter(isObject)
    .flatMap(withItems);
}

const nameOf = ({ kind, metadata }: Loose): string => `${kind} ${isObject(metadata) ? metadata['name'] : ''}`;

/** Flattens a List into its items. */
const withItems = (object: Loose): Loose[] =>
  String(object['kind']).endsWith('List') && Array.isArray(object['items'])
    ? object['items'].filter(isObject).flatMap(withItems)
    : [object];

const containerFields = ['containers', 'initContainers', 'ephemeralContainers'];

/** Every `image` of a container, wherever the pod template is. */
function imagesIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(imagesIn);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, child]) => {
    if (!containerFields.includes(key) || !Array.isArray(child)) return imagesIn(child);
    const images = child.filter(isObject).map(({ image }) => image);
    return images.filter((image) => typeof image === 'string');
  });
}
