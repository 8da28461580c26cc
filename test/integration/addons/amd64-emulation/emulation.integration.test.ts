// amd64 images on a Linux node: the refusal, the diagnoses' commands, and pods under QEMU.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { createMemoryDisks } from '../../../../src/base/env/simulated/memory-disk.ts';
import { skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { explain } from '../../../../src/explain/diagnose/diagnose.ts';
import { emulatedContainers } from '../../../../src/kubernetes/api/emulation.ts';
import type { Pod } from '../../../../src/kubernetes/api/generated/types.ts';
import { plainContainer } from '../../../../src/kubernetes/cri/plain-config.ts';
import { BlobCache } from '../../../../src/nodes/image-store/blob-cache.ts';
import { loadImageArchive } from '../../../../src/nodes/image-store/image-archive.ts';
import { fetchPublic, noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { startTestNodes } from '../../../../src/nodes/v86/testing/node.ts';
import { sandboxConfig } from '../../../../src/nodes/v86/testing/pods.ts';
import { readerOf } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { imageArchive } from './image.ts';

const image = 'app:1';
const securityContext = { runAsUser: 1000, readOnlyRootFilesystem: true, seccompProfile: { type: 'RuntimeDefault' } };
const probe = { exec: { command: ['/slow'] }, periodSeconds: 1, failureThreshold: 1 };
const spec = {
  terminationGracePeriodSeconds: 0,
  initContainers: [{ name: 'init', image, command: ['/quick'], securityContext }],
  containers: [{ name: 'app', image, command: ['/forever'], securityContext, livenessProbe: probe }],
};

skipIf(noImage).describe('amd64 emulation', { timeout: 180_000 }, () => {
  let c: AddonCluster;
  const load = (archive: Uint8Array) => {
    c.files.set('image.tar', archive);
    return c.sh('docker load -i image.tar');
  };
  const advice = (expected: RegExp) =>
    c.eventually(async () => {
      const why = await explain(readerOf(c.cluster, c.now()), {
        kind: 'Deployment',
        namespace: 'default',
        name: 'app',
      });
      expect(why?.sentence).toMatch(expected);
      return why?.fix?.command ?? '';
    });

  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1 });
  }, 300_000);
  afterAll(() => c?.stop());

  test('refuses an arm64 or truncated archive, and keeps an amd64 one that cannot run yet', async () => {
    const archive = await imageArchive(image, 'amd64');
    expect((await load(archive)).stderr).toMatch(/^WARNING: .* addons enable amd64-emulation\n$/);
    const arm = await load(await imageArchive(image, 'arm64'));
    expect(arm.stderr).toContain('is built for linux/arm64');
    expect(arm.stderr).not.toContain('addons enable');
    expect((await load(archive.subarray(0, 1500))).stderr).toContain('the archive is truncated');
    expect((await c.sh(`docker run --rm ${image} /quick`)).stderr).toContain('addons enable amd64-emulation');
    const built = await c.sh('docker build -q -t nginx -', `FROM ${image}`);
    expect(built.stderr).toMatch(/^WARNING: Pods that use nginx:latest run the bundled 386 .* nginx:imported\n$/);
  });

  test("the diagnosis's command turns it on, and a slow probe needs no change", async () => {
    const labels = { app: 'app' };
    await c.apply({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'app' },
      spec: {
        selector: { matchLabels: labels },
        strategy: { type: 'Recreate' },
        template: { metadata: { labels }, spec },
      },
    });
    await c.ok(await advice(/image `app:1` needs amd64 emulation/));
    await c.ok('kubectl rollout status deployment/app --timeout=2m');
    const [pod] = (await c.get<{ items: Pod[] }>('pods')).items as [Pod];
    expect(pod.status?.containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
    expect(emulatedContainers(pod)).toEqual(['init', 'app']);
    expect(await c.ok('kubectl get events --field-selector=reason=Emulated')).toContain('runs under QEMU');
    expect(await c.ok('kubectl exec deployment/app -c app -- /quick')).toBe('amd64\n');
    expect(await c.ok(`docker run --rm ${image} /quick`)).toBe('amd64\n');
  });

  test('a failed download is reported and retried', async () => {
    const blobs = createMemoryDisks().open('images');
    // Only its command shows that this image needs the emulator.
    await loadImageArchive(await imageArchive(image, '386'), 'app', new BlobCache(blobs));
    let isOnline = false;
    const assets = async (path: string) => {
      const response = await fetchPublic(path);
      const isLayer = path.startsWith('images/blobs/') && (await response.clone().arrayBuffer()).byteLength > 1e6;
      if (isLayer && !isOnline) throw new TypeError('Failed to fetch');
      return response;
    };
    const [node] = await startTestNodes(1, undefined, { assets, blobs, canEmulate: async () => true });
    const { runtime, machine } = node!;
    try {
      const sandbox = await runtime.runPodSandbox(sandboxConfig('app'));
      const create = () => runtime.createContainer(sandbox, plainContainer(image, ['/forever']));
      await expect(create()).rejects.toThrow(/^failed to set up the amd64 emulator: .*the browser is offline/);
      isOnline = true;
      expect(await runtime.containerStatus(await create())).toMatchObject({ emulated: true });
    } finally {
      await machine.stop();
    }
  });
});
