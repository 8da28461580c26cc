// What a step refers to. This depends on the lesson and the cluster, never on what the page draws.

import { isSystemNamespace, rootCertificateConfigMaps } from '../../../../src/addons/system-namespaces.ts';
import type { ObjectMeta } from '../../../../src/kubernetes/api/generated/types.ts';
import type { Lesson, Step } from '../../../../src/lessons/format/format.ts';
import { isViewId } from '../../../../src/ui/state/view-ids.ts';
import type { Query, Target } from './measure.ts';

/** An API object, or a `Process` or `Rack`. */
export interface ClusterObject {
  kind: string;
  metadata: ObjectMeta;
}

/** The kinds that the cluster view and the object graph are expected to draw. */
export const collections = Object.entries({
  '/api/v1': ['pods', 'services', 'configmaps', 'secrets', 'persistentvolumeclaims'],
  '/apis/apps/v1': ['deployments', 'replicasets', 'statefulsets', 'daemonsets'],
  '/apis/batch/v1': ['jobs', 'cronjobs'],
  '/apis/autoscaling/v2': ['horizontalpodautoscalers'],
  '/apis/policy/v1': ['poddisruptionbudgets'],
  '/apis/networking.k8s.io/v1': ['ingresses', 'networkpolicies'],
}).flatMap(([group, resources]) => resources.map((resource) => `${group}/${resource}`));

/** Controls by where they appear. Alternatives are the states of one control. */
const controls = {
  page: ['Pause|Resume', '\\+1 min', '\\+5 min'],
  paused: ['Step', 'Resume'],
  timeline: ['Every step', 'Run until'],
  editor: ['Apply', 'Run again|Run'],
  picture: ['Options', 'Faults', 'Replay', 'Point in time|Back to live|Fork from here'],
  inspector: ['Kill|Start', 'Cut network|Reconnect', 'Shell', 'Logs', 'Why\\?', 'Rules'],
  raft: ['Kill|Start', 'Isolate|Heal', 'Time out', 'Write', 'Hold reads'],
  mesh: ['Freeze'],
};

export const textOf = ({ blocks, tasks }: Step): string =>
  [...blocks.map((block) => ('text' in block ? block.text : block.question.ask)), ...tasks.map(({ title }) => title)]
    .join('\n\n')
    .replace(/^### Key terms.*/ms, '');

export const hasCommands = (text: string): boolean =>
  [...text.matchAll(/```(\w*)\n.*?```/gs)].some(([, language = '']) => /^(|sh|node)$/.test(language));

/** The links into the page, each with the text up to the next link or the end of its paragraph. */
export const linksOf = (text: string) =>
  [...text.matchAll(/\]\((?!https?:|#|diagrams\/)([^)\s]+)\)(.*?)(?=\]\(|$)/gm)].map(([, to = '', rest = '']) => ({
    to,
    rest,
  }));

export function viewOf(link = ''): string | undefined {
  const [, id = ''] = /^show:([^/]+)/.exec(link) ?? [];
  return isViewId(id) ? id : undefined;
}

/** The controls of a place that the text names in bold or italics. */
export function controlsIn(text: string, place: keyof typeof controls): Target[] {
  const selector =
    ':is(button, summary, label, [role="slider"]):not([aria-label="Lesson steps"] *, [data-run], [data-go])';
  return controls[place].flatMap((names): Target[] => {
    const [, label] = new RegExp(`\\*(${names})(, \\w+)?\\*`).exec(text) ?? [];
    const scope = place === 'inspector' || place === 'editor' ? { pane: place } : {};
    return label
      ? [{ category: 'controls', label, ...scope, queries: [{ selector, name: `^(${names})(\\W|$)` }] }]
      : [];
  });
}

/** The words in the text's code, links and bold type, and the names in the manifests that these mention. */
export function namesIn(text: string, { files }: Lesson): Set<string> {
  const marked = text.match(/```.*?```|`[^`]+`|\]\((?!https?:|#|diagrams\/)[^)]+\)|\*\*rack-\w+/gs) ?? [];
  const words = new Set(marked.join(' ').match(/[\w.-]+/g));
  for (const file of files.filter(({ name }) => words.has(name)))
    for (const [, name = ''] of file.text.matchAll(/^ {2}name: (\S+)/gm)) words.add(name);
  if (/\brouter\b/.test(text)) words.add('Router');
  return words;
}

function queryFor({ kind, metadata: { name = '' } }: ClusterObject, view: string): Query {
  if (kind === 'Rack')
    return name === 'Router' ? { selector: '[aria-label="Router"]' } : { selector: 'button', name: `^Rack ${name}` };
  if (kind === 'Process')
    return { selector: 'button', name: `^(${name}|${name.replace(/^kube-(controller-)?/, '')})(?![\\d-])` };
  if (kind === 'Pod') return { selector: 'button', name: `^(Pod ${name}([,\\s]|$)|${name}\\n)` };
  if (view === 'objects') return { selector: `[data-node^="${kind} "][data-node$="/${name}"]` };
  return { selector: 'button', name: `^${kind} ${name}([,:\\s]|$)` };
}

function belongsIn(view: string, { kind, metadata }: ClusterObject): boolean {
  if (view === 'raft') return kind === 'Process' && /^etcd-/.test(metadata.name ?? '');
  if (kind === 'Process' || kind === 'Rack') return view === 'cluster';
  if (isSystemNamespace(metadata.namespace) || rootCertificateConfigMaps.includes(metadata.name ?? '')) return false;
  // Its Deployment or CronJob represents it.
  if (/^(ReplicaSet|Job)$/.test(kind) && metadata.ownerReferences?.length) return false;
  return view === 'cluster' || view === 'objects';
}

/** The named objects that a view should draw. The pods of a workload count as one target. */
export function objectsIn(view: string, names: Set<string>, objects: ClusterObject[]): Target[] {
  const podsOf = (owner: ClusterObject): ClusterObject[] =>
    objects
      .filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid))
      .flatMap((each) => (each.kind === 'Pod' ? [each] : podsOf(each)));
  const target = (label: string, members: ClusterObject[]): Target => ({
    category: 'objects',
    label,
    pane: 'picture',
    queries: members.map((member) => queryFor(member, view)),
  });
  return objects
    .filter((each) => belongsIn(view, each) && (view === 'raft' || names.has(each.metadata.name ?? '')))
    .flatMap((each) => {
      const label = `${each.kind}/${each.metadata.name}`;
      return [target(label, [each]), target(`pods of ${label}`, podsOf(each))];
    })
    .filter(({ queries }) => queries.length > 0);
}

/** The step's first task, or the button that leads to the prediction which comes before it. */
export function firstTask({ tasks }: Step): Target[] {
  const selector = '[aria-label="Tasks"] > li:first-of-type, button';
  const name = '\\((open|passed)\\)|^Make a prediction';
  return tasks.length > 0 ? [{ category: 'tasks', label: 'task', pane: 'lesson', queries: [{ selector, name }] }] : [];
}

export const prompt: Target = {
  category: 'controls',
  label: 'prompt',
  pane: 'panel',
  queries: [{ selector: '.xterm-rows > div', name: '[$#]$' }],
};

export const fileTab = (file: string): Target => ({
  category: 'views',
  label: file,
  pane: 'editor',
  queries: [{ selector: `[role="tab"][aria-selected="true"][aria-label^="${file}"]` }],
});

export const viewPane = (view: string): Target => ({
  category: 'views',
  label: `${view} view`,
  queries: [{ selector: '[data-pane="picture"]' }],
});
