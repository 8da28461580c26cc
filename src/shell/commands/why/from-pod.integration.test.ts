// `why URL --from` on Linux nodes, whose records must not mistake its requests for the pod's.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/integration/support/index.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { noImage } from '../../../nodes/machine/testing/image.ts';

skipIf(noImage).describe('why --from', { timeout: 120_000 }, () => {
  let cluster: AddonCluster;

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], workers: 1, nodes: 'linux' });
    await cluster.ok(`kubectl run web --image=busybox --port=80 --expose -- httpd -f
      kubectl run client --image=busybox -- sleep 600
      kubectl wait pod --all --for=condition=Ready --timeout=100s`);
  }, 400_000);
  afterAll(() => cluster?.stop());

  const failureSources = async () => {
    const { evidence } = JSON.parse(await cluster.ok('why svc/web -o json'));
    return evidence.map(({ source }: { source: string }) => source).sort();
  };

  test("a wrong name or port marks a Service only if it was the pod's own", async () => {
    await cluster.ok('why http://wbe --from client; why http://web:81 --from client');
    expect(await failureSources()).toEqual([]);
    await cluster.sh('kubectl exec client -- wget -T 1 wbe; kubectl exec client -- wget -T 1 web:81');
    expect(await failureSources()).toEqual(['connection', 'dns']);
  });
});
