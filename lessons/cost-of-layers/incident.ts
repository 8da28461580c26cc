// Checks of the debugging tasks. The right answers come from the sidecars' access logs and the audit log.

import { proxyContainerName } from '../../src/addons/istio/api/names.ts';
import { attempt } from '../../src/base/lib/errors.ts';
import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { isReady, type Look } from '../../src/lessons/check.ts';
import { containerWith, goal } from '../_helpers/checkpoint.ts';
import { nodeFile } from '../_helpers/control-plane.ts';
import { must, read, referenceOf, rolledOut } from '../_helpers/criteria.ts';
import { logOf, podNamed, podsOf } from '../_helpers/queries.ts';

const shop = 'shop';
const auditLogPath = '/opt/audit/audit.log';

/** The fields of Istio's default access log format that the checks need. */
const accessLogLine =
  /^\[\S+\] "\S+ (?<path>\S+) \S+" (?<status>\d+) .* "(?<requestId>[^"]*)" "[^"]*" "(?<upstreamIp>[\d.]*)[^"]*" /;

interface LoggedRequest {
  line: string;
  path: string;
  status: string;
  requestId: string;
  upstreamIp: string;
}

interface AuditEvent {
  auditID: string;
  verb: string;
  objectRef: { resource: string; namespace: string; name: string };
  requestObject?: { data?: Record<string, string> };
}

/** The requests in the access log of a pod's sidecar, oldest first. */
async function accessLogOf(look: Look, { metadata }: Pod): Promise<LoggedRequest[]> {
  const log = await logOf(look, metadata.name, proxyContainerName, shop);
  return log.split('\n').flatMap((line) => {
    const fields = accessLogLine.exec(line)?.groups;
    return fields ? ({ ...fields, line } as LoggedRequest) : [];
  });
}

/** The requests that the sidecars of an application have logged, in both directions. */
async function loggedBy(look: Look, app: string): Promise<LoggedRequest[]> {
  const pods = await podsOf(look, app, shop);
  const logs = await Promise.all(pods.map((pod) => accessLogOf(look, pod)));
  return logs.flat();
}

const isCharge = ({ path }: LoggedRequest) => path === '/charges';
const hasFailed = ({ status }: LoggedRequest) => status !== '200';

/** The answer without quotes, and without a prefix such as "pod/" or "shop/". */
const answerOf = ({ answer = '' }: Look) => answer.replace(/["']/g, '').replace(/^.*\//, '');

/** A line that is copied from the terminal can gain or lose spaces where it wraps. */
const withoutSpaces = (text: string) => text.replace(/\s/g, '');

async function auditEvents(look: Look): Promise<AuditEvent[]> {
  const lines = (await nodeFile(look, 'controlplane', auditLogPath)).split('\n');
  return lines.flatMap((line) => attempt(() => JSON.parse(line) as AuditEvent) ?? []);
}

const namesStaging = (url = '') => url.includes('staging');

const request = goal(async (look) => {
  const requests = await loggedBy(look, 'frontend');
  const purchase = requests.find(({ path, requestId }) => path === '/orders' && requestId === answerOf(look));
  must(purchase, 'The sidecar of frontend has logged no purchase with this request ID.');
  must(hasFailed(purchase), 'That purchase succeeded.');
});

const call = goal(async (look) => {
  const answer = withoutSpaces(look.answer ?? '');
  const requests = await loggedBy(look, 'checkout');
  const [quoted, ...others] = requests.filter(({ line }) => answer.includes(withoutSpaces(line)));
  must(quoted, 'That is not a whole line from the access log of a replica of checkout.');
  must(others.length === 0, 'That is more than one line.');
  must(hasFailed(quoted), 'That request succeeded.');
  must(isCharge(quoted), 'That line records a request that the replica received.');
});

const origin = goal(async (look) => {
  const name = answerOf(look);
  const pod = (await look.list<Pod>('/api/v1/pods')).find(({ metadata }) => metadata.name === name);
  must(pod, `There is no pod named ${name}.`);
  const passesErrorsOn = ['frontend', 'checkout'].includes(pod.metadata.labels?.app ?? '');
  must(!passesErrorsOn, `${name} only reports that one of its own calls failed.`);
  const failedCharges = (await loggedBy(look, 'checkout')).filter(isCharge).filter(hasFailed);
  must(
    failedCharges.some(({ upstreamIp }) => upstreamIp === pod.status?.podIP),
    `No sidecar has logged an error from ${name}.`,
  );
});

// The audit log survives a reload of the page, whereas the journals do not.
const replaced = goal(async (look) => {
  const name = answerOf(look);
  must(!(await podNamed(look, name, shop)), `${name} still exists.`);
  const firstDeletion = (await auditEvents(look)).find(({ objectRef }) => objectRef.resource === 'pods');
  must(name === firstDeletion?.objectRef.name, `The faulty replica did not replace a pod named ${name}.`);
});

const change = goal(async (look) => {
  const events = await auditEvents(look);
  const event = events.find(({ auditID }) => auditID === answerOf(look));
  must(event, 'The audit log has no event with this auditID.');
  const { verb, objectRef } = event;
  must(objectRef.resource === 'configmaps', `That is a request to ${verb} the pod ${objectRef.name}.`);
  must(objectRef.namespace === shop, `That request changed a ConfigMap in the namespace ${objectRef.namespace}.`);
  const culprit = events.find(
    (each) => each.objectRef.namespace === shop && namesStaging(each.requestObject?.data?.PAYMENTS_URL),
  );
  must(event === culprit, 'That request did not change where checkout sends its calls.');
});

/** Asserts that the pod template takes a variable from the ConfigMap, with `envFrom` or by its key. */
async function comesFromConfigMap(look: Look, variable: string): Promise<void> {
  const { template } = (await read(look, 'Deployment', 'checkout')).spec;
  const container = containerWith('The Deployment checkout', template.spec!, 'shop');
  const source = await referenceOf(look, container, variable);
  must(
    source?.kind === 'ConfigMap' && source.name === 'checkout',
    `The Deployment checkout does not take ${variable} from the ConfigMap.`,
  );
}

const repaired = goal(async (look) => {
  const { data = {} } = await read(look, 'ConfigMap', 'checkout');
  must(!namesStaging(data.PAYMENTS_URL), `The ConfigMap checkout still has PAYMENTS_URL=${data.PAYMENTS_URL}.`);
  must(data.TIMEOUT === '30s', 'The ConfigMap checkout has lost a later change, which set TIMEOUT to 30s.');
  const replicas = await rolledOut(look, 'checkout');
  must(replicas.length >= 2, 'checkout has only one replica.');
  for (const variable of Object.keys(data)) await comesFromConfigMap(look, variable);

  const paymentsIps = (await podsOf(look, 'payments', shop)).map(({ status }) => status?.podIP);
  for (const pod of replicas.filter(isReady)) {
    const { name } = pod.metadata;
    const charge = (await accessLogOf(look, pod)).findLast(isCharge);
    must(charge, `The sidecar of ${name} has not logged a payment yet.`);
    must(!hasFailed(charge), `The last payment of ${name} failed with status ${charge.status}.`);
    must(paymentsIps.includes(charge.upstreamIp), `The last payment of ${name} did not go to payments in shop.`);
  }
}, shop);

export const incidentChecks = { request, call, origin, replaced, change, repaired };
