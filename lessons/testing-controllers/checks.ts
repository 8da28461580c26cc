import type { Fault } from '../../src/experiments/explore/faults.ts';
import { failureSentences } from '../../src/experiments/explore/text/report-text.ts';
import type { ConfigMap, ObjectMeta } from '../../src/kubernetes/api/generated/types.ts';
import { isControlledBy } from '../../src/kubernetes/client/controller/owner-references.ts';
import type { KubernetesObject } from '../../src/kubernetes/client/index.ts';
import type { Check } from '../../src/lessons/check.ts';
import { criterion, must, same } from '../_helpers/criteria.ts';

interface Database {
  metadata: ObjectMeta;
  spec: { maxConnections: number };
  status?: { observedGeneration?: number };
}

const creation = ['database-crd.yaml', 'orders-db.yaml'];
/** The end state alone would accept a controller that imports twice, and then deletes one of the Jobs. */
const invariants = ['size(jobs) <= 1'];

/** Asserts that the controller has done its job. */
function assertReconciled(db: Database, settings: ConfigMap | undefined, jobs: KubernetesObject[]): void {
  must(
    jobs.some(({ metadata }) => isControlledBy(metadata, db)),
    'The Database orders owns no Job that imports its data.',
  );
  must(settings, 'The Database orders has no ConfigMap orders-settings.');
  same('data.maxConnections of orders-settings', settings.data?.['maxConnections'], db.spec.maxConnections);
  same('status.observedGeneration of orders', db.status?.observedGeneration, db.metadata.generation);
}

/**
 * Passes if the learner's program does its job without faults, and with each single fault that `counts`. A search
 * reports only its first failure, so the faults that count must be the first in `faultKinds`.
 */
const survives = (manifests: string[], counts: (fault: Fault) => boolean = () => true): Check =>
  criterion(async (look) => {
    const { report, objects } = await look.explore(manifests, invariants);
    const { failure, changes } = report;
    const failureText = failure
      ? ['The version that is running fails.', ...failureSentences(failure, changes)].join(' ')
      : '';
    must(failure?.faults.length !== 0, failureText);

    const ofKind = (kind: string) => objects.filter((each) => each.kind === kind);
    const db = ofKind('Database').find(({ metadata }) => metadata.name === 'orders');
    const settings = ofKind('ConfigMap').find(({ metadata }) => metadata.name === 'orders-settings');
    must(db, 'The controller deletes the Database orders.');
    assertReconciled(db as Database, settings as ConfigMap | undefined, ofKind('Job'));

    must(!failure?.faults.some(counts), failureText);
  });

export const checks: Record<string, Check> = {
  reconciled: criterion(async (look) => {
    const db = await look.get<Database>('/apis/example.com/v1/namespaces/default/databases/orders');
    must(db, 'The Database orders does not exist. Apply database-crd.yaml, and then orders-db.yaml.');
    const jobs = await look.list<KubernetesObject>('/apis/batch/v1/namespaces/default/jobs');
    must(jobs.length > 0, 'There is no Job yet. Open database-controller.ts and press Run.');
    assertReconciled(db, await look.get('/api/v1/namespaces/default/configmaps/orders-settings'), jobs);
  }),

  'survives-crashes': survives(creation, ({ kind }) => kind === 'crash'),

  'imports-once': survives(creation),

  'survives-change': survives([...creation, 'orders-db-200.yaml']),
};
