// Finds the learner's extender in the scheduler's configuration, and tests it with pods and nodes that do not exist.

import { messageOf } from '../../src/base/lib/errors.ts';
import type { ConfigMap, Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import type { Extender } from '../../src/kubernetes/scheduler/config/configuration.ts';
import { configurationText } from '../../src/kubernetes/scheduler/config/follow.ts';
import { localExtenderHost } from '../../src/kubernetes/scheduler/config/local-extender.ts';
import { readSchedulerConfiguration } from '../../src/kubernetes/scheduler/config/read.ts';
import type { Look } from '../../src/lessons/check.ts';
import { must } from '../_helpers/criteria.ts';

export const watts = 'example.com/watts';

export type LocalExtender = Extender & { target: { local: string } };

function extendersIn(text: string): readonly Extender[] {
  try {
    return readSchedulerConfiguration(text).extenders;
  } catch (error) {
    must(false, `The scheduler's configuration is invalid, so it schedules nothing: ${messageOf(error)}`);
  }
}

/** The configured extender that has this verb. The filter and the score may be in different ones. */
export async function extenderWith(look: Look, verb: 'filterVerb' | 'prioritizeVerb'): Promise<LocalExtender> {
  const text = configurationText(await look.get<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/kube-scheduler'));
  must(text !== undefined, 'The scheduler has no configuration: kube-system has no ConfigMap kube-scheduler.');
  const local = extendersIn(text).filter((each): each is LocalExtender => 'local' in each.target);
  must(local.length > 0, "The scheduler's configuration lists no extender on localhost.");
  for (const { managedResources } of local) {
    must(managedResources.length > 0, 'The scheduler calls your extender for every pod, whatever it requests.');
    must(
      managedResources.includes(watts),
      `The scheduler calls your extender only for ${managedResources.join(' and ')}, which no pod requests.`,
    );
  }
  const extender = local.find((each) => each[verb]);
  must(extender, `Your extender has no ${verb} in the scheduler's configuration.`);
  return extender;
}

interface Readings {
  name: string;
  cap?: number;
  draw?: number;
  temperature: number;
}

function nodeWith({ name, cap, draw, temperature }: Readings) {
  const values = Object.entries({ 'power-cap': cap, 'power-draw': draw, temperature });
  const present = values.filter(([, value]) => value !== undefined);
  const annotations = Object.fromEntries(present.map(([key, value]) => [`example.com/${key}`, String(value)]));
  const labels = { 'kubernetes.io/hostname': name };
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels, annotations }, spec: {}, status: {} };
}

function podWith(request: number): Pod {
  // As the API server stores it.
  const amounts = { [watts]: String(request).replace(/000$/, 'k') };
  const containers = [{ name: 'main', image: 'busybox', resources: { requests: amounts, limits: amounts } }];
  const metadata = { name: 'lesson-check', namespace: 'default', labels: {}, annotations: {} };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } };
}

/** Checks run every second or so. Calling a program that has not changed would only fill its output. */
const responses = new Map<string, { ok: boolean; text: string }>();

async function call<T>(look: Look, extender: LocalExtender, verb: string, request: number, nodes: Readings[]) {
  const { programs } = look.cluster;
  must(programs, 'Programs cannot run in this tab.');
  const url = `http://${localExtenderHost(extender.target.local)}/${verb}`;
  const body = JSON.stringify({ Pod: podWith(request), Nodes: { items: nodes.map(nodeWith) } });
  const sources = programs.all().flatMap(({ state, source }) => (state === 'running' ? [source] : []));
  must(sources.length > 0, 'Your program is not running, or does not respond.');
  const key = JSON.stringify([url, body, sources]);
  let result = responses.get(key);
  if (!result) {
    const response = await programs.fetch(url, { method: 'POST', body }).catch(() => undefined);
    must(response, `No extender responds at ${extender.urlPrefix}.`);
    result = { ok: response.ok, text: await response.text() };
    responses.set(key, result);
  }
  must(result.ok, `In a test with ${describeNodes(verb, nodes, result.text)}, ${result.text}.`);
  return JSON.parse(result.text) as T;
}

/** Describes the nodes of a failed call, or only the one that its error names. */
function describeNodes(verb: string, nodes: Readings[], error: string): string {
  if (verb === 'filter') return 'other nodes, some of which lack a reading';
  const named = /node-\d+/.exec(error)?.[0];
  const node = nodes.find(({ name }) => name === named);
  return node ? `${node.name} at ${node.temperature} °C` : 'other nodes';
}

function describePower({ cap, draw }: Readings): string {
  if (cap === undefined) return 'has no reading for its cap';
  return draw === undefined ? 'has no reading for its draw' : `draws ${draw} W of ${cap} W`;
}

/** The real nodes' names recur with other readings, so that a filter cannot go by name. */
const filterCases: Readings[] = [
  { name: 'node-1', cap: 1000, draw: 200, temperature: 34 },
  { name: 'node-2', cap: 700, draw: 640, temperature: 16 },
  { name: 'node-3', cap: 460, draw: 200, temperature: 25 },
  { name: 'node-4', cap: 2400, draw: 950, temperature: 41 },
  { name: 'node-5', cap: 500, draw: 530, temperature: 20 },
  { name: 'node-6', cap: 900, draw: 0, temperature: 18 },
  { name: 'node-7', cap: 900, temperature: 20 },
  { name: 'node-8', draw: 100, temperature: 20 },
  { name: 'node-9', temperature: 20 },
];

/** A node that the pod fills exactly, and one that is 1 W short. */
const boundaryCases = (request: number): Readings[] => [
  { name: 'node-10', cap: 317 + request, draw: 317, temperature: 27 },
  { name: 'node-11', cap: 317 + request, draw: 318, temperature: 27 },
];

export async function assertFilterIsCorrect(look: Look, extender: LocalExtender): Promise<void> {
  for (const request of [1, 263, 900, 2000]) {
    const nodes = [...filterCases, ...boundaryCases(request)];
    const { Nodes } = await call<{ Nodes: { items: Node[] } }>(look, extender, 'filter', request, nodes);
    for (const node of nodes) {
      const fits = node.cap !== undefined && node.draw !== undefined && node.draw + request <= node.cap;
      const passed = Nodes.items.some(({ metadata }) => metadata.name === node.name);
      const verdict = passed ? 'accepted' : 'rejected';
      must(
        passed === fits,
        `In a test with a pod of ${request} W, your filter ${verdict} a node that ${describePower(node)}.`,
      );
    }
  }
}

/** In this range of temperatures, a difference of `gap` must change the score. */
const strict = { min: 15, max: 35, gap: 5 };

const series = (first: number, last: number, step: number) =>
  Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, i) => first + i * step);

/** Spare power is unrelated to temperature, so that a score cannot go by it. */
const nodesAt = (temperatures: number[]) =>
  temperatures.map(
    (temperature, i): Readings => ({ name: `node-${i + 1}`, cap: 900, draw: (300 * i) % 700, temperature }),
  );

/**
 * Together, these hold every pair of readings in the range that differ by the gap. Each is a small request of its own,
 * because a score may be a rank among the nodes, and there are only 11 scores.
 */
const gapCases = series(0, strict.gap - 1, 1).map((offset) =>
  nodesAt(series(strict.min + offset, strict.max, strict.gap)),
);

/** Every degree in the range, and readings on both sides of it. */
const orderCase = nodesAt([90, 44, ...series(strict.max + 1, strict.min - 1, -1), 8, 0, -10]);

/** Asserts that the scores of each node and the next warmer one satisfy the rule. */
async function assertScores(
  look: Look,
  extender: LocalExtender,
  nodes: Readings[],
  rule: (cooler: number, warmer: number) => boolean,
): Promise<void> {
  const scores = await call<{ Score: number }[]>(look, extender, 'prioritize', 120, nodes);
  const ranked = nodes
    .map((node, i) => ({ ...node, score: scores[i]!.Score }))
    .sort((a, b) => a.temperature - b.temperature);
  for (const [i, warmer] of ranked.slice(1).entries()) {
    const cooler = ranked[i]!;
    must(
      rule(cooler.score, warmer.score),
      `In a test, a node at ${cooler.temperature} °C scored ${cooler.score}, and one at ${warmer.temperature} °C scored ${warmer.score}.`,
    );
  }
}

export async function assertScoreIsCorrect(look: Look, extender: LocalExtender): Promise<void> {
  for (const nodes of gapCases) await assertScores(look, extender, nodes, (cooler, warmer) => cooler > warmer);
  await assertScores(look, extender, orderCase, (cooler, warmer) => cooler >= warmer);
}
