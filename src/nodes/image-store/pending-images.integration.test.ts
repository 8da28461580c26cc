import { expect, onTestFinished } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { fetchPublic, noImage } from '../machine/testing/image.ts';
import { startTestNodes } from '../v86/testing/node.ts';
import { BundledRegistry } from './bundled-registry.ts';
import { repositoryOf } from './catalogue.ts';

skipIf(noImage).test(
  'a pull says that an image is not built yet, and succeeds once it is',
  { timeout: 120_000 },
  async () => {
    const all = await new BundledRegistry(fetchPublic).manifests();
    const redis = all.find((entry) => repositoryOf(entry) === 'docker.io/library/redis');
    const pending = [{ annotations: { ...redis?.annotations, 'dev.drydock.reason': 'the image is not built yet' } }];
    const partial = {
      manifests: all.filter((entry) => entry !== redis),
      annotations: { 'dev.drydock.pending': JSON.stringify(pending) },
    };
    let isBuilt = false;
    const assets = async (path: string) =>
      path === 'images/index.json' && !isBuilt ? Response.json(partial) : fetchPublic(path);
    const [node] = await startTestNodes(1, undefined, { assets });
    onTestFinished(() => node?.machine.stop());

    await expect(node?.runtime.pullImage('redis:7')).rejects.toThrow('redis:7": the image is not built yet');
    await expect(node?.runtime.pullImage('redis:77')).rejects.toThrow('redis has no tag "77"');
    isBuilt = true;
    await expect(node?.runtime.pullImage('redis:7')).resolves.toContain('sha256:');
  },
);
