// A cluster given as plain objects, with what its one node would report about each pod.

import { addons } from '../../addons/registry.ts';
import { qualifiedKind, splitKind } from '../../base/lib/qualified-kind.ts';
import { addonStateKey } from '../../kubernetes/api/addon-state.ts';
import type {
  ConnectionAttempt,
  ContainerStorage,
  ImageFiles,
  LocalImage,
  PathAccess,
  PodInspection,
} from '../../kubernetes/cri/inspection.ts';
import { type ClusterReader, type KubeObject, keyOf } from '../cluster-reader.ts';
import { createClusterReader } from '../create-reader.ts';
import { explain } from '../diagnose/diagnose.ts';
import type { Json } from './stuck-state.ts';

interface Evidence extends Partial<PodInspection> {
  log?: string;
  access?: PathAccess;
  files?: ImageFiles[];
  images?: LocalImage[];
  storage?: ContainerStorage[];
  connections?: ConnectionAttempt[];
}

export type Fixture = KubeObject & { evidence?: Evidence };

const now = 120_000;
const conditions = [{ type: 'Ready', status: 'True' }];
export const running = { running: { startedAt: new Date(0).toISOString() } };
export const tcp = (port: number, address = '0.0.0.0') => ({ protocol: 'TCP', address, port });

export const object = (kind: string, name: string, fields: Json = {}, metadata: Json = {}): Fixture => ({
  kind,
  metadata: {
    name,
    uid: name,
    ...(!/^(?:Cluster.*|Node|Namespace|PersistentVolume|.*Class)$/.test(kind) && { namespace: 'shop' }),
    ...metadata,
  },
  ...fields,
});

export interface PodOptions extends Evidence {
  metadata?: Json;
  spec?: Json;
  container?: Json;
  /** The state of a container that is not ready. */
  state?: Json;
}

export const pod = (name: string, { metadata, spec, container, state, ...evidence }: PodOptions = {}): Fixture =>
  object(
    'Pod',
    name,
    {
      spec: { nodeName: 'node-1', containers: [{ name: 'main', image: 'app', ...container }], ...spec },
      status: {
        phase: 'Running',
        conditions: state ? [] : conditions,
        containerStatuses: [{ name: 'main', ready: !state, state: state ?? running }],
      },
      evidence,
    },
    { labels: { app: name }, ...metadata },
  );

/** A Service with an EndpointSlice that has one ready endpoint. */
export const service = (name: string, spec: Json = {}): Fixture[] => [
  object('Service', name, {
    spec: { clusterIP: '10.96.0.7', selector: { app: name }, ports: [{ port: 80 }], ...spec },
  }),
  object('EndpointSlice', name, { endpoints: [{}] }, { labels: { 'kubernetes.io/service-name': name } }),
];

export const event = (about: string, reason: string, message: string): Fixture =>
  object('Event', reason, { involvedObject: { uid: about }, reason, message });

/** Enables the add-ons whose kinds the fixtures use. */
function addonState(fixtures: readonly Fixture[]): Fixture[] {
  const used = addons.filter(({ kinds }) => fixtures.some((each) => kinds?.[splitKind(qualifiedKind(each)).group]));
  const data = Object.fromEntries(used.map(({ name }) => [name, JSON.stringify({ state: 'enabled', generation: 1 })]));
  return used.length > 0 ? [object('ConfigMap', addonStateKey.name, { data }, addonStateKey)] : [];
}

export function fakeCluster(fixtures: readonly Fixture[], kernelVersion = '6.1.0-drydock'): ClusterReader {
  const hasOwnNode = fixtures.some(({ kind, metadata }) => kind === 'Node' && metadata.name === 'node-1');
  const all = [
    ...fixtures,
    ...addonState(fixtures),
    object('Namespace', 'shop'),
    ...(hasOwnNode ? [] : [object('Node', 'node-1', { status: { conditions, nodeInfo: { kernelVersion } } })]),
  ];
  return createClusterReader({
    now,
    fetch: () => Promise.reject(new Error('every list is known')),
    known: (kind) => all.filter((each) => qualifiedKind(each) === kind),
    readNode: async (path, from) => {
      const {
        log = '',
        connections = [],
        storage = [],
        images = [],
        files = [],
        access,
        ...inspection
      } = (from as Fixture).evidence ?? {};
      if (path.includes('/log?')) return log;
      if (path.includes('/access/')) return JSON.stringify(access);
      if (path.endsWith('/files')) return JSON.stringify(files);
      if (path.endsWith('/images')) return JSON.stringify(images);
      if (path.endsWith('/storage')) return JSON.stringify(storage);
      if (path.endsWith('/inspect/connections')) return '[]';
      return JSON.stringify(path.endsWith('/connections') ? connections : { time: now, containers: [], ...inspection });
    },
  });
}

/** The diagnosis of the first fixture. */
export const diagnosisOf = (fixtures: readonly Fixture[], kernelVersion?: string) =>
  explain(fakeCluster(fixtures, kernelVersion), keyOf(fixtures[0]!));

/** The diagnosis of the first fixture on one line, without its evidence. */
export async function diagnose(fixtures: readonly Fixture[], kernelVersion?: string): Promise<string> {
  const why = await diagnosisOf(fixtures, kernelVersion);
  const others = (why?.findings ?? []).filter((each) => each !== why?.cause);
  return [
    `${why?.warning ? 'warning' : why?.state}:`,
    why?.sentence,
    ...others.flatMap(({ basis, text, fix }) => [basis === 'inferred' ? 'Possible cause:' : 'Also:', text, fix?.text]),
    ...(why?.facts ?? []),
    ...(why?.failures ?? []).flatMap(({ text }) => (why?.sentence.includes(text) ? [] : text)),
    why?.fix?.text,
    why?.fix?.command,
  ]
    .filter(Boolean)
    .join(' ');
}
