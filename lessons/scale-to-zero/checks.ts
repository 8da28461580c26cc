import { type AutoscalerReport, autoscalerReportPath } from '../../src/addons/knative-serving/api/autoscaler-report.ts';
import { type Check, isReady, type Verdict } from '../../src/lessons/check.ts';
import { checkService } from '../_helpers/knative.ts';
import { count } from '../_helpers/queries.ts';

/** Checks the autoscaler's decisions for the latest ready Revision. They outlast the pods of a short burst. */
const checkReport = (check: (report: AutoscalerReport) => Verdict): Check =>
  checkService('renderer', async ({ service }, look) => {
    const revision = service.status?.latestReadyRevisionName;
    if (!revision) return 'renderer has no ready Revision yet.';
    const since = Date.parse(service.metadata.creationTimestamp ?? '');
    const reports = await look.get<AutoscalerReport[]>(autoscalerReportPath({ namespace: 'default', revision, since }));
    return reports?.[0] ? check(reports[0]) : `The Knative Pod Autoscaler has no data for ${revision} yet.`;
  });

const firstZero = ({ history }: AutoscalerReport) => history.findIndex(({ desired, ready }) => desired + ready === 0);

export const checks: Record<string, Check> = {
  zero: checkReport(
    (report) =>
      firstZero(report) >= 0 || `renderer has not scaled to zero: ${report.blocker?.message ?? 'it still has a pod'}.`,
  ),

  'cold-start': checkReport((report) => {
    const zero = firstZero(report);
    if (zero < 0) return 'Let renderer scale to zero first.';
    return (
      report.history.slice(zero).some(({ stable, ready }) => stable > 0 && ready > 0) ||
      'No request has started a pod yet. Use the URL that kubectl get ksvc shows.'
    );
  }),

  burst: checkReport(({ history }) => {
    const peak = Math.max(0, ...history.map(({ desired, ready }) => Math.min(desired, ready)));
    return peak >= 3 || `The peak so far is ${count(peak, 'ready pod')}. Three need more than 14 concurrent requests.`;
  }),

  bounds: checkService('renderer', ({ service }) => {
    const { metadata, spec } = service.spec.template;
    const annotation = (name: string) => metadata?.annotations?.[`autoscaling.knative.dev/${name}`];
    if ((annotation('min-scale') ?? annotation('minScale')) !== '1')
      return 'The template needs a min-scale that keeps exactly one pod warm.';
    if (spec.containerConcurrency !== 10) return 'The target is only a soft limit. Set containerConcurrency to 10.';
    if ((annotation('max-scale') ?? annotation('maxScale')) !== '4')
      return 'The template needs a max-scale that allows 40 concurrent requests in total.';
    return isReady(service) || 'The new Revision is not ready yet.';
  }),
};
