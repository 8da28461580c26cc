// Describes what opening a sandbox will do, without running any of it.

import { exceededLimit, parseAllDocuments } from '../../api/serializer/yaml-parser.ts';
import { resultsInFile, resultsSetting } from '../../cluster/storage/learner/exam-results.ts';
import { lessonStatesIn } from '../../cluster/storage/learner/progress-record.ts';
import { sittingIn } from '../../cluster/storage/learner/sitting.ts';
import { sizeOfDisks } from '../../cluster/storage/sandbox-file/process-disks.ts';
import { type DataIndex, type SandboxContent, sizeOfData } from '../../cluster/storage/sandbox-file/sandbox-file.ts';
import { entriesOf } from '../../cluster/storage/sandbox-file/sandbox-files.ts';
import type { FaultState, SandboxRecipe } from '../../cluster/storage/sandbox-file/sandbox-recipe.ts';
import type { ProcessFaults } from '../../env/process-faults.ts';
import { formatDuration, formatList } from '../../explain/explanation.ts';
import type { FileEntry } from '../../files/archive.ts';
import { nameOf as editorNameOf } from '../../files/path.ts';
import { isPractice, paperTitle, parsePaperId } from '../../lessons/exams/paper-id.ts';
import { formatMegabytes, formatSize } from '../../lib/encoding/bytes.ts';
import { attempt } from '../../lib/errors.ts';
import { isObject } from '../../lib/is-object.ts';
import { describeRouterFaults } from '../../trace/router-faults.ts';
import { counted } from '../common/counted.ts';

type Loose = Readonly<Record<string, unknown>>;
const listed = (items: readonly string[]): string => formatList(items, 12, 12);

export function contentsOf(sandbox: SandboxContent | SandboxRecipe): string[] {
  return 'kept' in sandbox ? contentsOfWhole(sandbox) : contentsOfRecipe(sandbox);
}

export type Origin = 'link' | 'file' | 'fork';

/** What the original cluster may have had and the opened one will not. */
export function omissionsOf(sandbox: SandboxContent | SandboxRecipe, origin: Origin): string[] {
  const data = 'kept' in sandbox ? sandbox.data : undefined;
  const hasDisks = data?.disks !== undefined;
  return [
    !hasDisks && 'The contents of PersistentVolumes and volume snapshots. Volumes start empty.',
    hasDisks
      ? 'Node files that do not survive a restart, such as those in /tmp, even if mounted as a hostPath.'
      : 'Files on nodes, including hostPath volumes, static pod manifests and kubeadm upgrades.',
    !('processDisks' in sandbox) &&
      'Data that kubectl did not show, such as an earlier etcd data directory or a second etcd cluster.',
    origin !== 'fork' && !data && 'Images imported from files or built here. Import or build them again.',
    'Container file systems, emptyDir volumes and logs. All containers restart.',
    origin !== 'fork' &&
      'kept' in sandbox &&
      'Trust in the original cluster CA. Client certificates issued in another browser must be issued again.',
    !('processDisks' in sandbox) && 'The trash.',
    'kept' in sandbox && 'Injected faults, breakpoints, and connections to Docker hosts or an external etcd.',
    ...(origin === 'fork' ? [] : omittedWork(sandbox)),
  ].filter((sentence) => sentence !== false);
}

function omittedWork(sandbox: SandboxContent | SandboxRecipe): string[] {
  if (!('kept' in sandbox)) return ['Lesson progress, imported lessons, exam papers and results.'];
  const sitting = sittingIn(sandbox);
  return [
    !(resultsSetting in sandbox.kept) && 'Exam results.',
    sitting?.isMarked === false &&
      !sitting.paper &&
      'Its unfinished exam paper, which cannot be marked here. Save the file again with this version of Drydock.',
    Boolean(sandbox.owner) &&
      !sitting?.paper &&
      !lessonStatesIn(sandbox.kept).some(([, { owner }]) => owner === sandbox.owner) &&
      'Its connection to its lesson or exam, which will start in a new cluster.',
    'Other sandboxes, assignment programs outside its files, preferences and class membership. “Back up everything” saves those.',
  ].filter((sentence) => sentence !== false);
}

function contentsOfExams(content: SandboxContent): string[] {
  const sitting = sittingIn(content);
  const paper = sitting?.isMarked === false && parsePaperId(sitting.paper);
  const results = resultsInFile(content.kept).length;
  const timer = ' Its timer has kept running: if the time is up, it is marked at once.';
  return [
    ...(paper ? [`It continues the unfinished ${paperTitle(paper)}.${isPractice(paper) ? '' : timer}`] : []),
    ...(results > 0 ? [`It has ${counted(results, 'exam result')}.`] : []),
  ];
}

/** The names under which a sandbox can create files, including the text in its settings that the editor restores. */
function writtenNames(sandbox: SandboxContent | SandboxRecipe): string[] {
  const settings = 'kept' in sandbox ? sandbox.kept : {};
  return [
    ...entriesOf(sandbox).flatMap(({ path, target = '' }) => [path, target]),
    ...Object.keys(settings),
    ...Object.keys(attempt(() => JSON.parse(settings['drydock/lesson-files-away'] ?? '')) ?? {}),
  ];
}

/** Names the startup scripts that a shell would run. Any folder counts, because the home directory may be a link. */
export function warningsOf(sandbox: SandboxContent | SandboxRecipe, origin: Origin): string[] {
  if (origin === 'fork') return [];
  return [
    writtenNames(sandbox).some((name) => name.split('/').includes('.bashrc')) &&
      'It has a .bashrc, a script that runs before your first terminal command. Open it only if you trust its author.',
    'kept' in sandbox &&
      Boolean(sandbox.data?.disks?.length) &&
      'Its node files may include a .bashrc, which runs when you log in with ssh.',
  ].filter((sentence) => sentence !== false);
}

function contentsOfData({ disks = [], blobs, images }: DataIndex): string[] {
  const names = listed(images.map(({ name }) => name));
  return [
    disks.length > 0 && `It includes ${formatMegabytes(sizeOfData({ disks }))} of volumes, snapshots and node files.`,
    images.length > 0 &&
      `It imports ${counted(images.length, 'image')} (${formatMegabytes(sizeOfData({ blobs }))}): ${names}.`,
  ].filter((sentence) => sentence !== false);
}

function contentsOfFiles(sandbox: SandboxContent | SandboxRecipe): string[] {
  const names = entriesOf(sandbox).flatMap(({ type, path }) => (type === 'directory' ? [] : editorNameOf(path)));
  return names.length > 0 ? [`It has ${counted(names.length, 'file')}: ${listed(names)}.`] : [];
}

function contentsOfWhole(content: SandboxContent): string[] {
  const { now, store = '', processDisks, data } = content;
  const size = formatSize(store.length + sizeOfDisks(processDisks));
  const state = processDisks ? 'etcd data and node files' : 'objects';
  return [
    `It is a snapshot of a cluster taken on ${new Date(now).toISOString().slice(0, 16).replace('T', ' at ')} UTC, with ${size} of ${state}. The cluster resumes from that state.`,
    ...(data ? contentsOfData(data) : []),
    ...contentsOfFiles(content),
    ...contentsOfExams(content),
  ];
}

function contentsOfRecipe(recipe: SandboxRecipe): string[] {
  const { config, manifests, faults, actions = [] } = recipe;
  const workers = config.nodes.filter(({ role }) => role === 'worker').length;
  const sentences = [
    config.kubeadm
      ? `It starts ${config.kubeadm.bare ? 'bare machines for a' : 'an empty'} kubeadm cluster with ${counted(config.nodes.length - workers, 'control-plane node')} and ${counted(workers, 'worker')}.`
      : `It starts an empty cluster with ${counted(config.controlPlane.etcd, 'etcd member')} and ${counted(workers, 'node')}.`,
  ];
  if (config.racks)
    sentences.push(
      `Its nodes are in ${counted(config.racks.length, 'rack')}: ${listed(config.racks.map(({ name }) => name))}.`,
    );
  for (const [verb, addons = []] of [
    ['enables', config.addons],
    ['has custom settings for', Object.keys(config.addonValues ?? {})],
    ['disables', config.disabledAddons],
  ] as const)
    if (addons.length > 0) sentences.push(`It ${verb} ${counted(addons.length, 'add-on')}: ${listed(addons)}.`);
  const mapped = Object.entries(config.imageMap ?? {}).map(([from, to]) => `${from} with ${to}`);
  if (mapped.length > 0) sentences.push(`It replaces ${counted(mapped.length, 'image')}: ${listed(mapped)}.`);
  sentences.push(...contentsOfFiles(recipe));
  const objects = objectsIn(manifests);
  if (objects.length > 0)
    sentences.push(`It creates ${counted(objects.length, 'object')}: ${listed(objects.map(nameOf))}.`);
  let broken = describeFaults(faults);
  if (broken.length > 0) sentences.push(`Then it ${listed(broken)}.`);

  const existing = new Set(objects.map(nameOf));
  for (const action of actions) {
    const applied = objectsIn(action.apply ?? '');
    objects.push(...applied);
    const exists = (name: string) => existing.has(name) || name.startsWith('Node ');
    const [all, removed] = [applied.map(nameOf), objectsIn(action.remove ?? '').map(nameOf)];
    const verbs = { creates: all.filter((name) => !exists(name)), updates: all.filter(exists), deletes: removed };
    const phrases = Object.entries(verbs).flatMap(([verb, what]) => (what.length > 0 ? `${verb} ${listed(what)}` : []));
    for (const name of all) existing.add(name);
    for (const name of removed) existing.delete(name);
    if (action.faults) {
      const now = describeFaults(action.faults);
      if (broken.some((words) => !now.includes(words))) phrases.push('clears the earlier faults', ...now);
      else phrases.push(...now.filter((words) => !broken.includes(words)));
      broken = now;
    }
    if (phrases.length > 0) sentences.push(`Then it ${listed(phrases)}.`);
  }

  const images = [...new Set(objects.flatMap(imagesIn))].sort();
  if (images.length > 0)
    sentences.push(
      `It runs containers in this page from ${images.length === 1 ? 'the image' : 'the images'} ${listed(images)}.`,
    );
  return sentences;
}

/** Every manifest of a recipe, in the order in which it is used. */
export const manifestsOf = ({ manifests, actions = [] }: SandboxRecipe): string =>
  [
    manifests,
    ...actions.flatMap(({ apply, remove }) => [
      apply && `# then applied:\n${apply}`,
      remove && `# then deleted:\n${remove}`,
    ]),
  ]
    .filter(Boolean)
    .join('---\n');

const appliedObjects = ({ manifests, actions = [] }: SandboxRecipe): Loose[] =>
  [manifests, ...actions.map(({ apply = '' }) => apply)].flatMap(objectsIn);

/** The kind and name of a recipe's first workload, or else of its first object. */
export function mainObjectOf(recipe: SandboxRecipe): string | undefined {
  const all = appliedObjects(recipe);
  const main = all.find((object) => imagesIn(object).length > 0) ?? all[0];
  return main && nameOf(main);
}

/** How many objects a recipe makes or changes, and how many of them are Secrets. */
export function countObjects(recipe: SandboxRecipe): { objects: number; secrets: number } {
  const all = appliedObjects(recipe);
  const namespaceOf = ({ metadata }: Loose) => (isObject(metadata) ? metadata['namespace'] : '');
  const distinct = [...new Map(all.map((object) => [`${nameOf(object)} ${namespaceOf(object)}`, object])).values()];
  return { objects: distinct.length, secrets: distinct.filter(({ kind }) => kind === 'Secret').length };
}

/** The files in which `docker login` has stored a password. Any folder counts, because of $DOCKER_CONFIG. */
export const loginFiles = (entries: readonly FileEntry[]): string[] =>
  entries
    .filter(({ path }) => path.endsWith('/config.json'))
    .filter(({ content }) => /"(auth|password)":\s*"/.test(new TextDecoder().decode(content)))
    .map(({ path }) => editorNameOf(path));

/** One phrase for each thing that is broken: "kills etcd-2". */
export function describeFaults({ killed, cuts, troubles = {}, router = {} }: FaultState): string[] {
  const describeProcessFaults = (name: string, { frozen, delay, loss, skew, diskFull }: ProcessFaults) => [
    frozen && `freezes ${name}`,
    delay && `adds ${delay} ms of latency to ${name}`,
    loss && `drops ${Math.round(loss * 100)}% of the messages to and from ${name}`,
    skew && `sets the clock of ${name} ahead by ${formatDuration(skew)}`,
    diskFull && `fills the disk of ${name}`,
  ];
  return [
    ...killed.map((name) => `kills ${name}`),
    ...cuts.map(
      ({ a, b }) =>
        `disconnects ${a === '*' || b === '*' ? `${a === '*' ? b : a} from the network` : `${a} from ${b}`}`,
    ),
    ...Object.entries(troubles).flatMap(([name, faults]) =>
      describeProcessFaults(name, faults).flatMap((words) => words || []),
    ),
    ...describeRouterFaults(router).map((words) => `${words} at the router`),
  ];
}

function objectsIn(manifests: string): Loose[] {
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

/** Every `image` of a container, wherever the pod template is. */
function imagesIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(imagesIn);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    /^(initC|ephemeralC|c)ontainers$/.test(key) && Array.isArray(each)
      ? each.filter(isObject).flatMap(({ image }) => (typeof image === 'string' ? [image] : []))
      : imagesIn(each),
  );
}
