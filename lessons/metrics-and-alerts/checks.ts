// The checks ask Prometheus. Hollow nodes cannot run it, so there they judge only the objects and the answers.

import type { Deployment, Pod, ReplicaSet, Service } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, hasOnlyHollowNodes, isReady, type Look, labelled } from '../../src/lessons/check.ts';
import { count, podsOf } from '../_helpers/queries.ts';

const namespace = 'shop-metrics';
const apps = `/apis/apps/v1/namespaces/${namespace}`;
const alertName = 'CatalogHighErrorRate';
const catalog = `namespace="${namespace}",app="catalog"`;
const notLoaded = `Prometheus has no rule ${alertName}. If you have patched the ConfigMap, wait a few seconds, then run: why configmap/prometheus -n monitoring`;

/** A call of rate, irate or increase on a selector with labels. */
const rateCall = /\b(?:i?rate|increase)\([^({]*\{[^}]*\}[^)]*\)/g;
const codeMatcher = /\bcode(=~|!~|!=|=)("[^"]*")/g;
const rateOfRequests = /\bi?rate\s*\(\s*(http_requests_total|\{)/;
const sumByCode = /\bsum\b.*\bby\s*\(\s*code\s*\)/i;
const divisionByRequests = /\/.*http_requests_total/s;
const divisionOfSums = /\bsum\b.*\/.*\bsum\b/s;

interface Rule {
  name: string;
  query: string;
  duration: number;
  state: 'inactive' | 'pending' | 'firing';
  lastError?: string;
}

/** Throws Prometheus's error, which becomes the hint. */
async function request<T>(look: Look, path: string): Promise<T> {
  const response = await look.fetch(`/api/v1/namespaces/monitoring/services/prometheus:http/proxy/api/v1/${path}`);
  const { data, error } = (await response.json().catch(() => ({}))) as { data?: T; error?: string };
  if (data) return data;
  throw new Error(error ?? 'Prometheus does not respond. Run: why deployment/prometheus -n monitoring');
}

async function query(look: Look, expression: string) {
  type Data = { resultType: string; result: { metric: Record<string, string>; value: [number, string] }[] };
  const { resultType, result } = await request<Data>(look, `query?query=${encodeURIComponent(expression)}`);
  return resultType === 'vector' ? result.map(({ metric, value }) => ({ metric, value: Number(value[1]) })) : [];
}

async function alertRule(look: Look): Promise<Rule> {
  const { groups } = await request<{ groups: { rules: Rule[] }[] }>(look, 'rules?type=alert');
  const rule = groups.flatMap(({ rules }) => rules).find(({ name }) => name === alertName);
  if (!rule) throw new Error(notLoaded);
  if (rule.lastError) throw new Error(`The rule cannot be evaluated: ${rule.lastError}`);
  return rule;
}

const total = (series: { value: number }[]) => series.reduce((sum, { value }) => sum + value, 0);
const rateOf = async (look: Look, selector: string) =>
  total(await query(look, `rate(http_requests_total{${selector}}[1m])`));

function selectsCode(operator: string, value: string, code: string): boolean {
  const matches = operator.endsWith('~') ? new RegExp(`^(?:${value})$`).test(code) : value === code;
  return matches !== operator.startsWith('!');
}

/** Rewrites a query, as Prometheus prints it, to give what it would if half of the requests failed with 503. */
const withHalfFailing = (expression: string) =>
  expression.replace(rateCall, (rate) => {
    let codes = ['200', '503'];
    const rateOfAllCodes = rate.replace(codeMatcher, (_, operator: string, quoted: string) => {
      codes = codes.filter((code) => selectsCode(operator, JSON.parse(quoted) as string, code));
      return 'code!=""';
    });
    // Each of the two codes accounts for half of the requests.
    const selectedShare = codes.length / 2;
    return `(${selectedShare} * ${rateOfAllCodes})`;
  });

const isAnnotated = (object: Pod | Service | Deployment | undefined) =>
  object?.metadata.annotations?.['prometheus.io/scrape'] === 'true';

const hasErrorRate = (spec: Pod['spec'] | undefined) =>
  spec?.containers.some(({ env }) => env?.some(({ name, value }) => name === 'ERROR_RATE' && Number(value) > 0));

export const checks: Record<string, Check> = {
  async scraped(look) {
    const pods = (await podsOf(look, 'catalog', namespace)).filter(isReady);
    const service = await look.get<Service>(`/api/v1/namespaces/${namespace}/services/catalog`);
    const annotated = isAnnotated(service) ? pods : pods.filter(isAnnotated);
    if (annotated.length === 0 && isAnnotated(await look.get<Deployment>(`${apps}/deployments/catalog`)))
      return 'The annotation is on the Deployment itself. Only those in its pod template reach the pods.';
    if (annotated.length < 2) return `${count(annotated.length, 'ready pod')} with prometheus.io/scrape: "true".`;
    if (hasOnlyHollowNodes(look.cluster)) return true;
    const up = total(await query(look, `up{${catalog}}`));
    return up >= 2 || `Prometheus has scraped ${count(up, 'pod')} of the catalog so far. See Status > Targets.`;
  },

  async 'by-code'(look) {
    const answer = look.answer ?? '';
    const result = hasOnlyHollowNodes(look.cluster) ? undefined : await query(look, answer);
    if (!rateOfRequests.test(answer)) return 'Requests per second need the rate of http_requests_total.';
    const byCode = 'The result must have one series per status code, with code as its only label.';
    if (!result) return sumByCode.test(answer) || byCode;
    const actual = total(result);
    const expected = await rateOf(look, catalog);
    if (!expected) return 'Prometheus needs two scrapes of the catalog for a rate. Wait a little.';
    if (result.length === 0) return 'The query returns no series. Check its labels, and use a range of at least 1m.';
    if (result.some(({ metric }) => Object.keys(metric).join() !== 'code')) return byCode;
    // A longer range gives a lower rate while the pods are new.
    return (
      (/\bsum\b/i.test(answer) && actual > 0 && actual < 2 * expected) ||
      `Your query gives ${actual.toFixed(2)} requests per second, but the catalog's pods together serve ${expected.toFixed(2)}.`
    );
  },

  async loaded(look) {
    if (hasOnlyHollowNodes(look.cluster)) return true;
    const { query: expression, duration, state } = await alertRule(look);
    if (!divisionByRequests.test(expression)) return 'The loaded rule does not divide by the rate of all requests.';
    if (!/[<>]/.test(expression)) return 'The loaded rule has no comparison, so any error would raise the alert.';
    if (!duration) return 'The loaded rule has no for, so it would never be pending.';
    if (!(await rateOf(look, catalog))) return 'Prometheus needs two scrapes of the catalog for a rate. Wait a little.';
    const alerts = await query(look, withHalfFailing(expression));
    if (alerts.length === 0)
      return divisionOfSums.test(expression)
        ? 'The loaded rule would not fire even if half of the requests failed. Check its selectors and its threshold, and that both sums keep the same labels.'
        : 'The loaded rule can never fire: a division pairs only series with the same labels. Put sum(...) around both sides.';
    if (alerts.some(({ metric }) => 'code' in metric))
      return 'The loaded rule divides the failed requests by themselves, because both sides keep the label code. Put sum(...) around both.';
    return state === 'inactive' || `The alert is ${state}. It should be inactive while no request fails.`;
  },

  async firing(look) {
    if (!(await podsOf(look, 'catalog', namespace)).some((pod) => isReady(pod) && hasErrorRate(pod.spec)))
      return 'No ready catalog pod has ERROR_RATE set yet.';
    if (hasOnlyHollowNodes(look.cluster)) return true;
    const { state, duration } = await alertRule(look);
    if (state === 'pending') return `The alert is pending. It fires after ${duration} s.`;
    if (state === 'firing') return true;
    const errors = await rateOf(look, `${catalog},code=~"5.."`);
    return errors > 0
      ? `Prometheus sees ${errors.toFixed(2)} errors per second. If the alert stays inactive, try its query under Graph.`
      : 'Prometheus has not seen errors yet. It has to scrape the new pods twice.';
  },

  async resolved(look) {
    const revisions = await labelled<ReplicaSet>(look, `${apps}/replicasets`, { app: 'catalog' });
    if (!revisions.some(({ spec }) => hasErrorRate(spec?.template?.spec)))
      return 'The bad version has not been rolled out.';
    if (hasErrorRate((await look.get<Deployment>(`${apps}/deployments/catalog`))?.spec.template.spec))
      return 'The pod template of catalog still has ERROR_RATE.';
    const pods = await podsOf(look, 'catalog', namespace);
    if (!pods.some(isReady) || pods.some(({ spec }) => hasErrorRate(spec)))
      return 'The good pods have not taken over yet.';
    if (hasOnlyHollowNodes(look.cluster)) return true;
    const { state } = await alertRule(look);
    if (state !== 'inactive') return `The alert is still ${state}, until the errors have left the range of its query.`;
    return (
      (await rateOf(look, catalog)) > 0 || 'The alert is inactive only because Prometheus has no data of the catalog.'
    );
  },
};
