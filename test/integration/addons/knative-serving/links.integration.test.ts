// A link recreates the Revisions that a traffic split names, even without the history of the user's actions.

import { expect, onTestFinished, test } from 'vitest';
import { History } from '../../../../src/base/trace/history.ts';
import { exportManifests } from '../../../../src/tools/kubectl/export/manifests.ts';
import * as kubectlModule from '../../../../src/tools/kubectl/index.ts';
import { presentSteps } from '../../../../src/ui/share/present.ts';
import { actionsOf, runAction } from '../../../../src/ui/share/run-recipe.ts';
import { recipeStepsOf } from '../../../../src/ui/share/steps.ts';
import { startAddonCluster } from '../../support/index.ts';

test('each Revision keeps its name and its code', { timeout: 400_000 }, async () => {
  const c = await startAddonCluster({ addons: ['knative-serving'], workers: 1 });
  onTestFinished(() => c.stop());
  await c.ok(`kn service create hello --image ghcr.io/knative/helloworld-go --env TARGET=one &&
    kn service update hello --env TARGET=two &&
    kn service update hello --env TARGET=three --revision-name named &&
    kn service update hello --env TARGET=four --revision-name '' --tag hello-00001=old --traffic old=90,@latest=10 &&
    kn revision delete hello-00002`);
  const revisions = () => c.ok('kubectl get rev -o custom-columns=:metadata.name,:spec.containers..value');
  const before = await revisions();
  const io = { ...c.io, stdout() {}, stderr() {} };
  const source = { io, fetch: io.fetch, history: new History(), until: c.now(), processes: new Set<string>() };
  const steps = recipeStepsOf(await c.run(presentSteps(source)));
  expect((await c.run(exportManifests(io, []))).needs.join()).toContain('the Revision hello-00001');

  await c.ok('addons disable knative-serving --delete-resources && addons enable knative-serving');
  for (const action of actionsOf(steps))
    expect(await c.run(runAction({ cluster: c.cluster, kubectlModule, io }, action))).toBe('');
  await c.ok('kubectl wait --for=condition=Ready ksvc/hello --timeout=2m');
  expect(await revisions()).toBe(before);
  expect(await c.ok('curl -s http://old-hello.default.127.0.0.1.sslip.io')).toBe('Hello one!\n');
  expect(await c.ok('kn service update hello --env TARGET=five')).toContain('hello-00005');
});
