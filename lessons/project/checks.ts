// On Linux nodes, the application is judged by its responses. Hollow nodes do not run it, so its objects are judged.

import { dateAfter, dateBefore, elapsedSince, instantOf } from '../../src/base/lib/async/date-steps.ts';
import { isYours } from '../../src/base/trace/event.ts';
import { visitorHeader, wrap } from '../../src/kubernetes/api/endpoints/visitor.ts';
import type { Deployment, Node, Pod, PodDisruptionBudget, Service } from '../../src/kubernetes/api/generated/types.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';
import { type Check, isKill, isReady, type Look } from '../../src/lessons/check.ts';
import { goal } from '../_helpers/checkpoint.ts';
import { must } from '../_helpers/criteria.ts';
import { count, isHollow, running } from '../_helpers/queries.ts';
import { survivesNodeLoss } from '../_helpers/survival.ts';
import {
  createdAt,
  databasesAt,
  inDefault,
  keptServing,
  podsByRole,
  request,
  routedServices,
  usersLog,
  valuesUsedBy,
} from './observe.ts';

const baseImage = /^(docker\.io\/)?(library\/)?(python|node|php|perl|busybox|nginx)([:@]|$)/;
const printableAscii = /^[ -~]+$/;
const configSeparator = /[\n=:"']/;

const minuteMs = 60_000;
/** How long a pod can still serve after its replacement is ready. */
const gracePeriodMs = 30_000;
/** How long the application must keep serving after the broken release has started. */
const minContainedMs = 20_000;
const minCheckedEntries = 5;
/** A response through a proxy counts as the application's if this many of its first characters match. */
const comparedPrefixLength = 4;

const isBroken = ({ spec }: Pod) => spec.containers.some(({ command }) => command?.[0] === 'sleep');
const hasProbe = ({ spec }: Pod) => spec.containers.some((each) => each.readinessProbe ?? each.startupProbe);
const ownerOf = ({ metadata }: Pod) => metadata.ownerReferences?.[0]?.uid;
const isBaseImage = (image = '') => baseImage.test(image);
const readySince = ({ status }: Pod) =>
  Date.parse(status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? '');
/** Creation timestamps are whole seconds. */
const isNewerThan = (time: number) => (pod: Pod) => createdAt(pod) > time - 1000;

/** The response to `GET /entries` with the token, or why there is none. */
async function entries(look: Look, app: Pod[]): Promise<{ text: string } | string> {
  const tokens = (await valuesUsedBy(look, app, 'secrets')).filter((token) => printableAscii.test(token));
  const statuses = new Set<number>();
  for (const token of tokens) {
    const response = await request(look, '/entries', { 'x-token': token });
    if (response.status === 200) return response;
    statuses.add(response.status);
  }
  return `GET /entries returns ${[...statuses].join(' or ') || 'nothing'} with the values of your Secret as X-Token.`;
}

/**
 * Whether the application still lists the entries that it acknowledged in the minute before a time. It must list all
 * that only `pods` can have served, and the last few in any case.
 */
async function keptEntries(look: Look, app: Pod[], before: number, pods: Pod[]) {
  const end = { ...instantOf(look.cluster.clock), date: before };
  const posts = (await usersLog(look, dateBefore(minuteMs, end))).filter(
    (each) => each.method === 'POST' && each.time <= before,
  );
  const predecessorsGoneAt = dateAfter(Math.max(...pods.map(readySince)), gracePeriodMs, end);
  const stored = posts
    .filter(({ ok }) => ok)
    .filter(({ time }, index, all) => time > predecessorsGoneAt || index >= all.length - minCheckedEntries);
  if (stored.length === 0)
    return `No entry was acknowledged in the minute before. The last attempt: ${posts.at(-1)?.text ?? 'none'}`;
  const listed = await entries(look, app);
  if (typeof listed === 'string') return listed;
  const lost = stored.filter(({ text }) => !listed.text.includes(text));
  return (
    lost.length === 0 ||
    `GET /entries lacks ${lost.length} of the last ${stored.length} acknowledged entries, such as ${lost[0]?.text}.`
  );
}

export const checks: Record<string, Check> = {
  serving: async (look) => {
    if (!(await look.get(inDefault('services/guestbook')))) return 'guestbook.default does not resolve: no Service.';
    const { app } = await podsByRole(look);
    if (!app.some(isReady)) return `The Service selects ${count(app.length, 'pod')}, and none is ready.`;
    const greetings = await valuesUsedBy(look, app, 'configmaps');
    if (greetings.length === 0) return 'The pods of the Service use no ConfigMap.';
    if (isHollow(look)) return true;
    if (app.every(({ spec }) => spec.containers.every(({ image }) => isBaseImage(image))))
      return 'The pods of the Service run a base image. Build an image with your code.';
    const { status, text } = await request(look, '/');
    if (status !== 200) return `GET / on port 80 of the Service returns ${status}: ${text.slice(0, 120)}`;
    if (text.includes('\n')) return 'GET / returns more than one line.';
    // a value can be a configuration file, of which the greeting is a part
    const parts = greetings.flatMap((value) => value.split(configSeparator)).map((part) => part.trim());
    return (
      parts.some((part) => part.length > 1 && text.includes(part)) ||
      `GET / returns "${text.slice(0, 60)}", which contains no value of your ConfigMap.`
    );
  },

  storing: async (look) => {
    const { app, others } = await podsByRole(look);
    if ((await valuesUsedBy(look, app, 'secrets')).length === 0) return 'The pods of the Service use no Secret.';
    if (!others.some(isReady)) return 'No database pod is ready. The Service guestbook must not select it.';
    if (isHollow(look)) return true;
    for (const token of ['', 'incorrect']) {
      const { status } = await request(look, '/entries', token ? { 'x-token': token } : {});
      if (status !== 401) return `GET /entries without the correct token returns ${status}, not 401.`;
    }
    return keptEntries(look, app, look.cluster.clock.now(), [...app, ...others]);
  },

  published: async (look) => {
    const routes = [
      ...(await look.list('/apis/networking.k8s.io/v1/ingresses')),
      ...(await look.list('/apis/gateway.networking.k8s.io/v1/httproutes')),
      ...(await look.list('/apis/gateway.networking.k8s.io/v1/gateways')),
    ].map((route) => JSON.stringify((route as { spec: unknown }).spec));
    if (!routes.some((spec) => spec.includes('"guestbook.example"')))
      return 'No Ingress, Gateway or HTTPRoute has the host guestbook.example.';
    if (isHollow(look)) {
      const { app } = await podsByRole(look);
      const selectsApp = ({ spec }: Service) =>
        spec.selector && app.some(({ metadata }) => matches({ matchLabels: spec.selector }, metadata.labels));
      return (
        (await routedServices(look, 'guestbook.example')).some(selectsApp) ||
        "No rule for http://guestbook.example/ names a port of the application's Service."
      );
    }
    const expectedPrefix = (await request(look, '/')).text.slice(0, comparedPrefixLength);
    let found = 'no proxy has a Service yet';
    for (const proxy of await look.list<Service>('/api/v1/services')) {
      if (proxy.spec?.type !== 'LoadBalancer' || proxy.metadata.name === 'guestbook') continue;
      const { status, text } = await request(
        look,
        '/',
        { [visitorHeader]: wrap([['host', 'guestbook.example']]) },
        proxy,
      );
      if (status === 200 && text.slice(0, comparedPrefixLength) === expectedPrefix) return true;
      found = `${proxy.metadata.name} returns ${status}`;
    }
    return `http://guestbook.example/ does not reach the application: ${found}.`;
  },

  released: async (look) => {
    const { app } = await podsByRole(look);
    const [pod] = app;
    if (!pod || !app.every(isReady) || new Set(app.map(ownerOf)).size > 1)
      return `${app.filter(isReady).length} of ${count(app.length, 'pod')} are ready. Waiting for a complete rollout.`;
    const began = Math.min(...app.map(createdAt));
    if (isHollow(look)) {
      const sets = await look.list<Pod>('/apis/apps/v1/namespaces/default/replicasets');
      const deployment = sets.filter(({ metadata }) => metadata.uid === ownerOf(pod)).map(ownerOf)[0];
      if (sets.filter((set) => ownerOf(set) === deployment).length < 2) return 'No new version was rolled out yet.';
      const deployments = await look.list<Deployment>('/apis/apps/v1/namespaces/default/deployments');
      if (deployments.some(({ metadata, spec }) => metadata.uid === deployment && spec.strategy?.type === 'Recreate'))
        return 'The strategy Recreate stops all old pods before it starts new ones.';
      return hasProbe(pod) || 'The new pods received requests before they listened: they have no readiness probe.';
    }
    const responses = (await usersLog(look, began - minuteMs)).filter(({ method, ok }) => method === 'GET' && ok);
    const before = responses.findLast(({ time }) => time < began)?.text;
    if (before === undefined) return 'No new version was rolled out yet, or the previous one was not serving.';
    if (before === responses.at(-1)?.text) return `GET / still returns "${before.slice(0, 60)}".`;
    return keptServing(look, began, 'the rollout');
  },

  contained: async (look) => {
    const broken = (await podsByRole(look)).app.filter((pod) => isBroken(pod) && !pod.metadata.deletionTimestamp);
    const started = broken.filter(({ status }) => status?.phase === 'Running');
    if (started.length === 0) return 'No pod of the broken release is running.';
    const began = Math.min(...broken.map(createdAt));
    const verdict = isHollow(look)
      ? broken.every(hasProbe) || 'The broken pods receive requests: they have no readiness probe.'
      : await keptServing(look, began, 'the broken release');
    const ready = started.find(isReady);
    if (ready && !isHollow(look))
      return `${ready.metadata.name} is Ready although it does not listen. ${verdict === true ? '' : verdict}`;
    if (verdict !== true) return verdict;
    return elapsedSince(began, instantOf(look.cluster.clock)) >= minContainedMs || 'No request has failed so far.';
  },

  drained: async (look) => {
    const { app, others } = await podsByRole(look);
    if (app.some(isBroken)) return 'Pods of the broken release still exist. Roll it back.';
    const name = (await look.list<Node>('/api/v1/nodes')).find(({ spec }) => spec?.unschedulable)?.metadata.name;
    const writes = name ? look.trace.events({ gates: ['committed'], subject: { kind: 'Node', name } }) : [];
    const began = writes.findLast(isYours)?.time;
    if (began === undefined) return 'No node is cordoned.';
    const left = [...app, ...others].filter(({ spec }) => spec.nodeName === name);
    if (left.length > 0) return `${name} still runs ${left.map(({ metadata }) => metadata.name).join(', ')}.`;
    if (!app.some(isNewerThan(began))) return `No pod of the application was evicted from ${name}.`;
    if (!app.every(isReady)) return 'Waiting for the replacement pods to become ready.';
    if (!isHollow(look)) return keptServing(look, began, 'the drain');
    const budgets = await look.list<PodDisruptionBudget>('/apis/policy/v1/namespaces/default/poddisruptionbudgets');
    const isProtected = app.length > 1 && budgets.some(({ status }) => status?.desiredHealthy);
    return isProtected || !app.every(isNewerThan(began)) || 'The drain evicted every replica at once.';
  },

  spread: goal(async (look) => {
    const cordoned = (await look.list<Node>('/api/v1/nodes')).find(({ spec }) => spec?.unschedulable);
    must(!cordoned, `${cordoned?.metadata.name} is still cordoned.`);
    const app = (await podsByRole(look)).app.filter(({ metadata }) => !metadata.deletionTimestamp);
    must(app.every(isReady) && new Set(app.map(ownerOf)).size <= 1, 'Waiting for a complete rollout.');
    survivesNodeLoss('the application', app);
  }),

  recovered: async (look) => {
    const nodes = running(look, 'node');
    const kill = look.trace
      .events({ gates: ['process'], afterSeq: look.began })
      .findLast((event) => isKill(event) && event.component.startsWith('node-') && !nodes.includes(event.component));
    if (!kill) return 'No node is off.';
    // fails once etcd has compacted that revision
    const before = await databasesAt(look, kill.time).catch(() => undefined);
    if (!before) return `The pods from before ${kill.component} died cannot be read. Start it and try again.`;
    if (!before.some(({ spec }) => spec.nodeName === kill.component))
      return `${kill.component} ran no ready database pod when it died. Start it, and kill the database's node.`;
    const { app, others } = await podsByRole(look);
    const isServing = (pod: Pod) => isReady(pod) && pod.spec.nodeName !== kill.component;
    const databases = others.filter(isServing).filter(isNewerThan(kill.time));
    if (databases.length === 0) return `No database pod has become ready on another node since ${kill.component} died.`;
    if (!app.some(isServing)) return 'No pod of the application is ready.';
    if (!isHollow(look)) return keptEntries(look, app, kill.time, before);
    return (
      databases.some(({ spec }) => spec.volumes?.some((volume) => volume.persistentVolumeClaim)) ||
      `${databases[0]?.metadata.name} started without the entries: it has no PersistentVolumeClaim.`
    );
  },
};
