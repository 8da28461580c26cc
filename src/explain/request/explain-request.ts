// Explains a request and its redirects, from what the client observed and the proxies recorded.

import { hostedPrograms } from '../../addons/programs.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { isHollowNode } from '../../kubernetes/api/helpers/emulated-node.ts';
import { repositoryOf } from '../../kubernetes/cri/image-reference.ts';
import { causeIn } from '../causes/ranking.ts';
import { type ClusterReader, find, uninspectedNote } from '../cluster-reader.ts';
import { explainApiOutage } from '../diagnose/control-plane.ts';
import { examine } from '../diagnose/diagnose.ts';
import { joinSentences, sentence } from '../explanation.ts';
import { backendOf, type Context, connectionFault, podsBehind, predictedFault } from './backend.ts';
import { causeOf, withMisplacedHost } from './cause.ts';
import { withLogs } from './logged.ts';
import {
  type Analysis,
  type Exchange,
  loopStart,
  maxRedirects,
  type RequestExplanation,
  redirectTarget,
  type Step,
} from './model.ts';
import { describeResponse, outcomeRecord } from './outcome.ts';
import { containersOnPath, objectsOnPath } from './path.ts';
import { faultsOnPath, withFaultsOnPath } from './path-faults.ts';
import { proxiedRequests, proxyStep } from './proxies.ts';
import { successWarning, withReached } from './reached.ts';
import { redirectCause } from './redirects.ts';

type Verdict = Omit<RequestExplanation, 'steps'>;

const badGateway = 502;

function stepsOf({ exchange, proxied }: Context): Step[] {
  const { url, response, failure } = exchange;
  const steps = [...exchange.steps];
  if (response && url.startsWith('https:')) steps.push({ layer: 'tls', text: 'The handshake succeeded.' });
  steps.push(...proxied.map(proxyStep));
  if (failure && !exchange.steps.some(({ failed }) => failed)) {
    steps.push({ layer: failure.layer, text: sentence(failure.message), failed: true });
  }
  if (response) {
    steps.push({
      layer: 'response',
      text: describeResponse(exchange, response),
      failed: response.status >= 400,
    });
  }
  return steps;
}

/** Whether a hollow node runs a program for an image, and so does not simulate its container. */
const isHostedImage = (image: string) =>
  Object.values(hostedPrograms).some(({ images }) => images.some((each) => repositoryOf(each) === repositoryOf(image)));

/** A simulated container accepts no connections, whatever its configuration. */
async function simulatedBackend(context: Context): Promise<string | undefined> {
  const { reader, exchange, proxied } = context;
  const { failure, response } = exchange;
  const isGatewayError = response && response.status >= badGateway;
  const proxyFailedToConnect = proxied.some(({ flags }) => flags.includes('UF'));
  const mayBeRefusal = failure ? failure.layer === 'connect' : isGatewayError && proxyFailedToConnect;
  if (!mayBeRefusal) return undefined;

  const [pod] = await podsBehind(reader, await backendOf(context));
  if (!pod || pod.spec.containers.every(({ image = '' }) => isHostedImage(image))) return undefined;
  const node = await find<Node>(reader, { kind: 'Node', name: pod.spec.nodeName ?? '' });
  if (!isHollowNode(node) || (await connectionFault(context))) return undefined;
  if ((await faultsOnPath(context)).length > 0) return undefined;
  return `No check found a problem. The pod ${pod.metadata.name} is on a hollow node, where only the containers of add-ons and their samples accept connections.`;
}

/** Without an API server, the checks would take every object for missing. */
async function unreadableCause({ reader, exchange }: Context): Promise<Analysis | undefined> {
  const outage = exchange.external ? undefined : await explainApiOutage(reader);
  if (!outage) return undefined;
  // Most requests to pods do not depend on the API server.
  return {
    sentence: 'The objects on its path cannot be read.',
    findings: outage.findings?.map((each) => ({ ...each, basis: 'inferred' })),
    facts: outage.sentence ? [outage.sentence] : [],
  };
}

/** What the checks of the Service exclude. The steps already show which layers the request passed. */
async function ruledOutFor(context: Context): Promise<readonly string[]> {
  const backend = await backendOf(context);
  const why = backend?.kind === 'Service' ? await examine(context.reader, backend, { warnings: false }) : undefined;
  return why?.state === 'ok' ? (why.ruledOut ?? []) : [];
}

/** `loop` is the cause of endless redirects, if that is how the request failed. */
async function clusterCause(context: Context, loop: Analysis | undefined): Promise<Analysis> {
  const { exchange } = context;
  const unreadable = await unreadableCause(context);
  if (unreadable) return loop ?? unreadable;

  const direct = loop ?? (await withFaultsOnPath(context, await causeOf(context)));
  const wasSent = !exchange.external && exchange.failure?.layer !== 'dns';
  const containers = wasSent ? await containersOnPath(context) : [];
  const logged = await withLogs(direct, containers, exchange);
  const cause = loop ? logged : withMisplacedHost(context, await withReached(context, logged));
  const ruledOut = causeIn(cause) || exchange.external ? [] : await ruledOutFor(context);
  return {
    ...cause,
    ruledOut: [...ruledOut, ...(cause.ruledOut ?? [])],
    path: await objectsOnPath(context, containers),
  };
}

async function unsentVerdict(context: Context): Promise<Verdict> {
  const fault = await predictedFault(context);
  const path = await objectsOnPath(context, []);
  const hasProblem = fault && (fault.sentence || causeIn(fault));
  const sentence = hasProblem
    ? joinSentences('The objects on its path show a problem.', fault.sentence)
    : 'The objects on its path show no problem, but the request may still fail.';
  return { ...fault, state: 'unknown', sentence, path };
}

async function successVerdict(contexts: Context[], known: Analysis | undefined): Promise<Verdict> {
  const last = contexts.at(-1)!;
  const after = contexts.length > 1 ? `, after ${pluralize(contexts.length - 1, 'redirect')}` : '';
  const succeeded = `The request succeeded with status ${last.exchange.response?.status}${after}.`;
  const found = known ?? (await successWarning(last));
  return {
    ...found,
    state: 'ok',
    ...(found?.findings?.length && { warning: true }),
    sentence: joinSentences(succeeded, found?.sentence),
    path: known ? known.path : await objectsOnPath(last, []),
  };
}

async function verdictOf(contexts: Context[], known: Analysis | undefined): Promise<Verdict> {
  const last = contexts.at(-1)!;
  const { exchange } = last;
  const { response, failure } = exchange;
  if (!response && !failure) return unsentVerdict(last);

  const start = loopStart(contexts.map((each) => each.exchange));
  const hasTooManyRedirects = contexts.length > maxRedirects && redirectTarget(exchange);
  const loop = start >= 0 || hasTooManyRedirects ? redirectCause(contexts, start) : undefined;
  if (!loop && response && response.status < 400) return successVerdict(contexts, known);

  const simulated = known ? undefined : await simulatedBackend(last);
  if (simulated) return { state: 'unknown', sentence: simulated, path: await objectsOnPath(last, []) };
  const found = known ? { ...known, ...loop } : await clusterCause(last, loop);
  const { inconclusive, observations = [], facts = [], ...cause } = found;
  const redirected = contexts.length > 1 && !loop ? [`The request that failed was a redirect to ${exchange.url}.`] : [];
  return {
    ...cause,
    state: inconclusive ? 'unknown' : 'failed',
    facts: [...redirected, ...facts],
    observations: response && !loop ? [outcomeRecord(exchange), ...observations] : observations,
  };
}

/**
 * `caller` is undefined for the terminal. `home` is the user's namespace. `known` is the diagnosis of a
 * server that is no part of the cluster, such as a Docker container.
 */
export async function explainRequest(
  reader: ClusterReader,
  exchanges: readonly Exchange[],
  caller: Pod | undefined,
  home: string,
  known?: Analysis,
): Promise<RequestExplanation> {
  const contexts = await Promise.all(
    exchanges.map(async (exchange) => ({
      reader,
      exchange,
      caller,
      home,
      proxied: known ? [] : await proxiedRequests(reader, exchange),
    })),
  );
  const { facts = [], ...verdict } = await verdictOf(contexts, known);

  // After a redirect, the steps start where they differ from the previous request's.
  const steps = contexts.map(stepsOf).flatMap((own, i, all) => {
    const isNew = ({ layer, text }: Step) => layer === 'response' || !all[i - 1]?.some((each) => each.text === text);
    return own.slice(own.findIndex(isNew));
  });
  const last = steps.at(-1);
  if (last?.layer === 'response' && verdict.state === 'failed') last.failed = true;
  const notes = new Set(exchanges.flatMap((exchange) => exchange.notes));
  const uninspected = verdict.state === 'ok' ? undefined : uninspectedNote(reader);
  if (uninspected) notes.add(uninspected);
  return { ...verdict, steps, facts: [...facts, ...notes] };
}
