// Starts the bundled images on a Linux node. Only the quick ones run by default; `npm test -- images` runs all.

import { afterAll, beforeAll, expect } from 'vitest';
import { shard } from '../../../scripts/lib/shard.ts';
import { fullOnly, releaseOnly, skipIf } from '../../base/lib/testing/skip.ts';
import { plainContainer } from '../../kubernetes/cri/plain-config.ts';
import { noImage } from '../machine/testing/image.ts';
import { startTestNodes } from '../v86/testing/node.ts';
import { sandboxConfig } from '../v86/testing/pods.ts';
import { courseImageCases } from './testing/course-image-cases.ts';
import { type ImageCase, imageCases } from './testing/image-cases.ts';

const cases = shard([...imageCases, ...courseImageCases], process.env.IMAGES_PART);

skipIf(noImage).describe('images', () => {
  let node: Awaited<ReturnType<typeof startTestNodes>>[number];
  const decoder = new TextDecoder();

  beforeAll(async () => {
    [node] = (await startTestNodes(1)) as [typeof node];
  }, 180_000);
  afterAll(() => node?.machine.stop());

  /** Retries until the check succeeds, and returns its last output. */
  async function runCheck(id: string, { check, prints, within = 60 }: ImageCase): Promise<string> {
    let text = '';
    for (const end = performance.now() + within * 1000; performance.now() < end;) {
      const { state, exitCode } = await node.runtime.containerStatus(id);
      if (state === 'exited') return `${text}\nthe container ended with ${exitCode}`;
      // The container may exit meanwhile.
      const result = await node.runtime.execSync(id, check, within).catch(() => undefined);
      if (result) text = decoder.decode(result.stdout) + decoder.decode(result.stderr);
      if (result?.exitCode === 0 && prints.test(text)) return text;
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
    return text;
  }

  /** Prepares the mounts of configuration files, as a kubelet mounts ConfigMaps. */
  const mounts = (uid: string, configs: ImageCase['configs'] = {}) =>
    Promise.all(
      Object.entries(configs).map(async ([containerPath, files], i) => {
        const hostPath = await node.os.volumePath(uid, `config-${i}`);
        const written = Object.entries(files).map(([path, text]) => ({
          path,
          content: new TextEncoder().encode(text),
          mode: 0o644,
        }));
        await node.os.writeVolume(hostPath, written);
        return { containerPath, hostPath, readonly: true };
      }),
    );

  async function checkImage(each: ImageCase): Promise<void> {
    const pod = sandboxConfig('pod');
    const podSandbox = await node.runtime.runPodSandbox(pod);
    await node.runtime.pullImage(each.image);
    const envs = Object.entries(each.envs ?? {}).map(([key, value]) => ({ key, value }));
    const config = plainContainer(each.image, each.command ?? [], {
      args: each.args ?? [],
      envs,
      mounts: await mounts(pod.metadata.uid, each.configs),
    });
    if (each.runAsUser !== undefined) config.securityContext.runAsUser = each.runAsUser;
    const id = await node.runtime.createContainer(podSandbox, config);
    await node.runtime.startContainer(id);
    const text = await runCheck(id, each);
    let log = '';
    if (!each.prints.test(text))
      for await (const line of node.runtime.logs(id, {})) log += decoder.decode(line.content);
    expect(`${text}${log}`).toMatch(each.prints);
    await node.runtime.removePodSandbox(podSandbox);
  }

  for (const each of cases)
    skipIf(each.quick ? fullOnly : releaseOnly).test(each.image, () => checkImage(each), 900_000);
});
