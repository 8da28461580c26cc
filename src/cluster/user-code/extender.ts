// Serves a user's scheduler extender. Upstream's protocol: k8s.io/kube-scheduler/extender/v1.
//
// Invariant: an exception or an invalid result fails the whole request, so the scheduler never acts on a partial one.

import { messageOf } from '../../base/lib/errors.ts';
import { localExtenderHost, localExtenderUrl } from '../../kubernetes/scheduler/config/local-extender.ts';
import { asText } from './context.ts';
import type { ControllerDependencies } from './controller.ts';
import type { ExtenderOptions, KubeObject } from './drydock.ts';

/** MaxExtenderPriority upstream. */
const maxScore = 10;
/** A reason ends up in an Event, together with those of the other nodes. */
const maxReasonLength = 200;

interface ExtenderArgs {
  Pod: KubeObject;
  Nodes: { items: KubeObject[] } | null;
}

/** JSON has no NaN, and a string must be told from the number that it spells. */
function describeValue(value: unknown): string {
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' ? JSON.stringify(value) : asText(value);
}

/** Calls one of the user's functions, and says in an error which call it was. */
async function callFor(verb: string, node: KubeObject, call: () => unknown): Promise<unknown> {
  try {
    return await call();
  } catch (error) {
    throw new Error(`${verb}() threw for ${node.metadata.name}: ${asText(error)}`);
  }
}

/** Returns an ExtenderFilterResult. */
async function filterNodes(options: ExtenderOptions, pod: KubeObject, nodes: KubeObject[]) {
  const items: KubeObject[] = [];
  const reasons: Record<string, string> = {};
  for (const node of nodes) {
    const { name } = node.metadata;
    const verdict = await callFor('filter', node, () => options.filter?.(pod, node));
    if (verdict === true) items.push(node);
    else if (verdict === false) reasons[name] = `node(s) did not pass the filter of ${options.name}`;
    else if (typeof verdict === 'string' && verdict !== '') reasons[name] = verdict.slice(0, maxReasonLength);
    else throw new Error(`filter() returned ${describeValue(verdict)} for ${name}; it must return true or a reason`);
  }
  // The filter does not see a node's pods, so preempting them cannot change its verdict.
  return { Nodes: { items }, FailedAndUnresolvableNodes: reasons };
}

const isScore = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= maxScore;

/** Returns a HostPriorityList. */
async function prioritizeNodes(options: ExtenderOptions, pod: KubeObject, nodes: KubeObject[]) {
  const scores: { Host: string; Score: number }[] = [];
  for (const node of nodes) {
    const { name } = node.metadata;
    const score = await callFor('prioritize', node, () => options.prioritize?.(pod, node, nodes));
    if (!isScore(score))
      throw new Error(
        `prioritize() returned ${describeValue(score)} for ${name}; it must return a whole number from 0 to ${maxScore}`,
      );
    scores.push({ Host: name, Score: score });
  }
  return scores;
}

async function respond(options: ExtenderOptions, request: Request): Promise<unknown> {
  const verb = new URL(request.url).pathname.slice(1);
  const { Pod: pod, Nodes: nodes } = (await request.json()) as ExtenderArgs;
  if (verb !== 'filter' && verb !== 'prioritize')
    throw new Error(`there is no verb "${verb}"; the verbs are "filter" and "prioritize"`);
  if (!options[verb]) throw new Error(`the scheduler called "${verb}", but the extender has no such function`);
  if (!nodes) throw new Error('the scheduler sent only node names; remove nodeCacheCapable from its configuration');
  return verb === 'filter' ? filterNodes(options, pod, nodes.items) : prioritizeNodes(options, pod, nodes.items);
}

/** Serves until the signal aborts. */
export function serveExtender(
  options: ExtenderOptions,
  { env, print }: Pick<ControllerDependencies, 'env' | 'print'>,
  signal: AbortSignal,
): void {
  const { name } = options;
  // The scheduler retries a failed pod every few seconds.
  const printed = new Set<string>();
  const server = env.network.serve(localExtenderHost(name), async (request) => {
    try {
      return Response.json(await respond(options, request));
    } catch (error) {
      const message = messageOf(error);
      if (!printed.has(message)) print(`${name}: ${message}`);
      printed.add(message);
      return new Response(message, { status: 500 });
    }
  });
  signal.addEventListener('abort', () => server.close());
  print(`${name}: listening at ${localExtenderUrl(name)}`);
}
