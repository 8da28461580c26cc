// A diagnosis and its context as one Markdown text, for someone who cannot see the cluster.

import { toYaml } from '../../base/lib/encoding/yaml.ts';
import type { Node, Pod, Secret } from '../../kubernetes/api/generated/types.ts';
import { conclude } from '../causes/render.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import { explainApiOutage } from '../diagnose/control-plane.ts';
import { examine } from '../diagnose/diagnose.ts';
import { formatList, type ObjectKey } from '../explanation.ts';
import type { Setting } from '../masking/credentials.ts';
import { credentialsIn, Masks } from '../masking/masks.ts';
import { existingNames, maskDiagnosis, namesInDiagnosis } from '../masking/redact.ts';
import { podSettings } from '../masking/settings.ts';
import { objectsIn } from '../masking/structure.ts';
import { dockerContainerKind, type Observation } from '../observation.ts';
import { evidenceOf } from '../observation-text.ts';
import { describeEnvironment } from './cluster.ts';
import { controlPlaneParts, journalParts } from './control-plane.ts';
import { type AnyExplanation, describeDiagnosis, describeEvidence } from './diagnosis.ts';
import { withoutColours, withoutRepeats } from './log-text.ts';
import { type Block, toMarkdown } from './markdown.ts';
import { changesOf, objectParts, secretParts } from './objects.ts';
import { type Part, type Source, titleOf } from './part.ts';
import { type Related, relatedObjects } from './related.ts';

export interface ReportRequest {
  /** "Deployment web", "GET http://web/". */
  title: string;
  /** Neither concluded nor redacted. */
  why: AnyExplanation;
  subject?: ObjectKey | undefined;
  /** The namespace to list if the diagnosis involves no object. */
  namespace?: string | undefined;
  /** What a reader must know about the state in which the cluster was read. */
  notices?: readonly string[] | undefined;
  /** The request's headers, as NAME: VALUE. */
  headers?: readonly string[] | undefined;
  /** What the user gave to a failed command. */
  input?: readonly Part[] | undefined;
  /** Those of containers outside Kubernetes, whose credentials are masked too. */
  settings?: readonly Setting[] | undefined;
  /** Reads what the report adds to the diagnosis, with the user's permissions. Undefined without an API server. */
  userReader: ClusterReader | undefined;
  /** What there is to know about a container outside Kubernetes, most relevant first. */
  sourcesOf?: ((container: ObjectKey) => Promise<readonly Source[]>) | undefined;
}

const diagnosisRank = -2;
const evidenceRank = -1;
const changesRank = 1;
const maxContainers = 3;
const maxUnreadKinds = 8;
/** Fields whose values appear in a report whatever the Secrets contain. */
const nameField = /^(?:name|namespace|kind|image|container|hosts?|hostnames?|title|type|state)$/i;

const isContainer = ({ kind }: ObjectKey) => kind === dockerContainerKind;

async function containerParts(keys: readonly ObjectKey[], sourcesOf: ReportRequest['sourcesOf']): Promise<Part[]> {
  const containers = [...new Map(keys.filter(isContainer).map((key) => [key.name, key])).values()];
  const parts = new Map<string | undefined, Part>();
  for (const key of containers.slice(0, maxContainers)) {
    for (const source of (await sourcesOf?.(key)) ?? []) {
      // The project's folder or one of its files may also be mounted, in several containers.
      const identity = source.command ?? source.title;
      if (!parts.has(identity)) parts.set(identity, { section: 'Manifests', ...source, rank: parts.size / 2 });
    }
  }
  return [...parts.values()];
}

function headerParts(headers: readonly string[] = []): Part[] {
  const content = headers.map((header) => {
    const [name, ...value] = header.split(':');
    return { name, value: value.join(':').trim() };
  });
  return headers.length > 0
    ? [{ section: 'Evidence', rank: evidenceRank, title: "The request's headers", content }]
    : [];
}

function* namesIn(data: unknown): Generator<string> {
  for (const fields of objectsIn(data)) {
    for (const [key, value] of Object.entries(fields)) {
      yield key;
      if (nameField.test(key)) yield* [value].flat().filter((each) => typeof each === 'string');
    }
  }
}

/** Masks for the values of all Secrets, including those that the user may not read, and for the credentials in `data`. */
async function masksFor(reader: ClusterReader | undefined, related: readonly Related[], why: unknown, data: unknown) {
  const pods = (await reader?.list<Pod>('Pod')) ?? [];
  const services = (await reader?.list('Service')) ?? [];
  const objectNames = [...pods, ...services].map(({ metadata }) => metadata.name);
  const mentioned = [...namesInDiagnosis(why), ...(reader ? await existingNames(reader, why) : [])];
  const masks = new Masks([...namesIn(data), ...mentioned, ...objectNames]);
  for (const secret of (await reader?.list<Secret>('Secret')) ?? []) masks.addSecret(secret);
  for (const { object } of related) {
    // A running container may still use the value that a Secret had before.
    const previous = object.kind === 'Secret' ? await reader?.previousVersion(object as Secret) : undefined;
    if (previous) masks.addSecret(previous);
  }
  masks.addSettings(credentialsIn([data, why, pods.flatMap(({ spec }) => spec.containers.map(({ env }) => env))]));
  for (const pod of pods) masks.addSettings(await podSettings(reader!, pod));
  return masks;
}

function blockOf({ content, ...part }: Part, masks: Masks): Block {
  const header = { ...part, title: masks.apply(part.title), command: masks.apply(part.command) };
  if (typeof content !== 'string') return { ...header, language: 'yaml', text: toYaml(masks.apply(content)) };
  const text = part.section === 'Logs' ? withoutRepeats(masks.apply(withoutColours(content))) : masks.apply(content);
  return { ...header, language: 'text', text: text || '(empty)' };
}

function unreadNotes(reader: ClusterReader, userReader: ClusterReader | undefined): string[] {
  const notes: string[] = [];
  const kinds = formatList([...(userReader?.unread ?? [])].sort(), maxUnreadKinds);
  if (kinds) notes.push(`This report may lack objects of kinds that could not be listed: ${kinds}.`);
  if (userReader && reader.unread?.has('Secret')) {
    notes.push('Secrets could not be listed, so their values are removed only where they look like credentials.');
  }
  return notes;
}

/** @param reader the diagnosis's reader, which is used only for masks and for what is read on a node itself */
export async function createReport(reader: ClusterReader, request: ReportRequest): Promise<string> {
  const { title, subject, namespace, userReader, sourcesOf, notices = [] } = request;
  const why = conclude(request.why);
  const evidence = evidenceOf(why);
  const subjects = [subject, why.about, ...(why.path ?? [])].filter((key) => key !== undefined);
  const mentioned = [...evidence.map(({ object }) => object), ...(why.failures ?? []).map(({ about }) => about)].filter(
    (key) => key !== undefined,
  );

  const keys = [...subjects, ...mentioned];
  const ofContainers = await containerParts(keys, sourcesOf);
  const input = (request.input ?? []).filter(({ content }) => !ofContainers.some((part) => part.content === content));
  const parts = [...headerParts(request.headers), ...input, ...ofContainers];
  const cluster = keys.length > 0 && keys.every(isContainer) ? undefined : userReader;
  const inCluster = (all: ObjectKey[]) => all.filter((key) => !isContainer(key));
  const related = cluster ? await relatedObjects(cluster, inCluster(subjects), inCluster(mentioned)) : [];
  const changes = cluster ? await changesOf(cluster, related) : [];
  if (cluster) {
    const namespaces = [namespace, ...keys.map((key) => key.namespace)].filter((each) => each !== undefined);
    parts.push(...(await objectParts(cluster, related, related.length > 0 ? [] : namespaces)));
  }
  parts.push(...(await controlPlaneParts(reader, changesRank)), ...(await journalParts(reader, subjects, changesRank)));

  const masks = await masksFor(userReader && reader, related, why, [parts, changes, notices, { command: title }]);
  masks.addSettings(request.settings ?? []);
  const nodes = (await userReader?.list<Node>('Node')) ?? [];
  const environment = masks.apply(describeEnvironment(nodes, reader.now));
  // Observations are masked before they are described, which shortens their values.
  const described = (observations: readonly Observation[]) =>
    describeEvidence(maskDiagnosis(observations, masks), reader.now);
  const isChange = ({ type }: Observation) => type === 'change';
  const allChanges = evidenceOf({ observations: [...evidence.filter(isChange), ...changes] });
  const facts = [...(why.facts ?? []), ...unreadNotes(reader, cluster)];
  const diagnosis = describeDiagnosis(
    masks.apply(title),
    maskDiagnosis({ ...why, facts }, masks),
    masks.apply(notices),
    environment,
  );
  const texts = [
    ['Diagnosis', diagnosisRank, diagnosis],
    ['Evidence', evidenceRank, described(evidence.filter((each) => !isChange(each)))],
    ['Recent changes', changesRank, described(allChanges)],
  ] as const;
  return toMarkdown([
    ...texts.flatMap(([section, rank, text]): Block[] => (text ? [{ section, rank, language: 'text', text }] : [])),
    ...[...parts, ...secretParts(related, masks)].map((part) => blockOf(part, masks)),
  ]);
}

const timeNotices = {
  rewound:
    'The cluster is rewound. This report shows it at the time given below, without logs or anything else from its nodes.',
  paused: 'The cluster is paused. Logs and other data from its nodes may be missing.',
};

interface ObjectReportOptions {
  userReader?: ClusterReader;
  timeline?: keyof typeof timeNotices | undefined;
}

/** The report about an object of the cluster. */
export async function objectReport(
  reader: ClusterReader,
  key: ObjectKey,
  { userReader = reader, timeline }: ObjectReportOptions = {},
): Promise<string> {
  const why = (await examine(reader, key)) ?? { state: 'unknown', sentence: 'There are no checks for this object.' };
  const title = key.namespace ? `${titleOf(key)} in the namespace ${key.namespace}` : titleOf(key);
  const notices = timeline ? [timeNotices[timeline]] : [];
  const outage = await explainApiOutage(reader);
  if (outage) notices.push(`${conclude(outage).sentence} This report shows the objects as they were last read.`);
  return createReport(reader, { title, why, subject: key, userReader, notices });
}
