import { describe, expect, test } from 'vitest';
import { findAccepted, parseAccept } from './accept.ts';
import { exitCodeOf, reportJson } from './command.ts';
import { resultOf } from './experiment/aggregate.ts';
import type { Report, Row } from './report.ts';
import { keyOf, type NotModelled, type ObjectName } from './scenario.ts';
import { scenarioOfFile } from './testing/files.ts';
import { cell, deploymentNamed, down, loseNode, reportOf, row, serviceNamed } from './testing/reports.ts';
import { deployment, job, object, service, statefulSet } from './testing/scenarios.ts';
import { renderReport } from './text/render-report.ts';
import { summaryText } from './text/summary-text.ts';

describe('a value of --accept', () => {
  const input = [
    statefulSet('db'),
    service('db'),
    service('leader'),
    deployment('web'),
    { ...deployment('web'), metadata: { name: 'web', namespace: 'shop' } },
    object('example.com/v1', 'Cache', 'main', { spec: { replicas: 2 } }),
    job('migrate'),
  ];
  const find = async (...values: string[]) =>
    findAccepted(values.map(parseAccept), await scenarioOfFile(input)).map(keyOf);

  test("takes kubectl's names for a kind", async () => {
    const values = ['sts/db', 'StatefulSet/db', 'statefulsets/db', 'statefulset.apps/db', 'sts/default/db'];
    expect(await find(...values)).toEqual(['StatefulSet/default/db']);
  });

  test.each([
    ['deploy/shop/web', 'Deployment/shop/web'],
    ['svc/leader', 'Service/default/leader'],
    ['cache/main', 'Cache/default/main'],
  ])('%s names %s', async (value, key) => expect(await find(value)).toEqual([key]));

  test.each([
    ['sts/bd', 'inconclusive. Of that kind, there is StatefulSet/default/db.'],
    ['sts/shop/db', 'matches no Service or workload'],
    ['deploy/db', 'matches no Service or workload'],
    ['job/migrate', 'matches no Service or workload'],
    ['deploy/web', 'matches Deployment/default/web and Deployment/shop/web'],
    ['db', 'needs KIND/NAME'],
    ['sts/default/', 'needs KIND/NAME'],
    ['sts/a/b/c', 'needs KIND/NAME'],
  ])('%s is refused', (value, message) => expect(find(value)).rejects.toThrow(message));
});

describe('an accepted object', () => {
  const db = deploymentNamed('db');
  const stuck = row([loseNode(1)], [db, cell({ verdict: 'stuck' })]);
  const leader = serviceNamed('leader');
  const unmodelled: NotModelled = { object: leader, reason: { type: 'noSelector' }, blocksVerdict: true };

  function judge(accepted: ObjectName[], rows: Row[], notModelled: NotModelled[] = []): Report {
    const report = reportOf(['db'], rows, { accepted, notModelled });
    return { ...report, result: resultOf(report) };
  }

  test('is shown and named, and is never said to survive', () => {
    const report = judge([db, leader], [stuck], [unmodelled]);
    expect(JSON.parse(reportJson(report)).result).toBe('accepted');
    expect(exitCodeOf(report)).toBe(0);
    const text = renderReport(report, { columns: 300 });
    expect(text).toMatch(/Deployment db \(accepted\)\n.*stuck \[1\]/);
    expect(text).toContain('Not modelled\n- Service leader (accepted): ');
    expect(text).toContain('left out of this result: Deployment db (gets stuck) and Service leader (not modelled).');
    expect(text).not.toMatch(/surviv/i);
  });

  test('does not excuse its Service', () => {
    const report = judge([db], [stuck, row([loseNode(2)], [serviceNamed('db'), down(5)])]);
    expect(summaryText(report)).toMatch(/^Fails: Service db goes down\. Accepted/);
  });

  test('does not excuse another object that is not modelled', () => {
    expect(summaryText(judge([db], [stuck], [unmodelled]))).toMatch(/^Inconclusive: Service leader could not be/);
  });

  test('that is a Service is not said to stay up', () => {
    const rows = [row([loseNode(1)], [serviceNamed('db'), down(5)], [db, down(5)])];
    const summary = summaryText(judge([serviceNamed('db')], rows));
    expect(summary).toContain('Service db (goes down)');
    expect(summary).not.toMatch(/no Service does|keeps a working endpoint/);
  });
});
