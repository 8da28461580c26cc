// Conformance tests for image pulls and invalid references.

import { expect, test } from 'vitest';
import { skipIf } from '../../../../base/lib/testing/skip.ts';
import type { Kit } from './kit.ts';

export function testImages({ subject, capabilities, image, containerConfig, withPod, reasonOf }: Kit): void {
  test('known images are listed once pulled', async () => {
    const id = await subject.runtime.pullImage(image);
    const status = await subject.runtime.imageStatus(image);
    expect(status?.id).toBe(id);
    expect(status?.repoTags.join()).toContain('busybox');
    expect((await subject.runtime.listImages()).map((entry) => entry.id)).toContain(id);
  });

  skipIf(capabilities.registry === false && 'not applicable: the runtime lacks this capability').test(
    'pulling a nonexistent image fails with a registry error',
    async () => {
      expect(await subject.runtime.imageStatus('does-not-exist.example/nothing:1')).toBeUndefined();
      expect(['NotFound', 'Unavailable']).toContain(
        await reasonOf(subject.runtime.pullImage('does-not-exist.example/nothing:1')),
      );
      await withPod(async (pod) => {
        const config = containerConfig(['true'], { image: 'does-not-exist.example/nothing:1' });
        expect(await reasonOf(subject.runtime.createContainer(pod, config))).toBe('NotFound');
      });
    },
  );

  test('a malformed image name is InvalidArgument', async () => {
    expect(await reasonOf(subject.runtime.pullImage('UPPER/Case:'))).toBe('InvalidArgument');
  });
}
