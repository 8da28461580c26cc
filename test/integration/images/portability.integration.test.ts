// What works on Linux nodes but fails on a real cluster keeps working, with a warning.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { portabilityReason } from '../../../src/kubernetes/api/portability.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

const mount = (name: string, mountPath: string, readOnly = false) => ({ name, mountPath, readOnly });

/** By container name: its spec, and words from each of its warnings. */
const cases: Record<string, [object, ...string[]]> = {
  script: [{ command: ['/s/plain'], volumeMounts: [mount('s', '/s/')] }, '/s/plain has no shebang'],
  shebang: [{ command: ['./good'], workingDir: '/s', volumeMounts: [mount('s', '/s')] }],
  hook: [{ lifecycle: { preStop: { exec: { command: ['/s/plain'] } } }, volumeMounts: [mount('s', '/s')] }, 'shebang'],
  secrets: [{ volumeMounts: [mount('s', '/run/secrets')] }, '/var/run is a link to /run'],
  // The kubelet creates mount points in a ConfigMap whose path contains them literally.
  literal: [{ volumeMounts: [mount('t', '/var/run/secrets')] }],
  nested: [{ volumeMounts: [mount('e', '/a', true), mount('s', '/a/b')] }, 'read-only volume at /a.'],
  volume: [{ image: 'own:1', imagePullPolicy: 'Always' }, 'ErrImagePull', 'VOLUME /store/deep without'],
};

skipIf(noImage).describe('portability warnings on Linux nodes', { timeout: 180_000 }, () => {
  let c: AddonCluster;
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1 });
    const dockerfile = 'FROM alpine\nVOLUME /store/deep /made\nRUN mkdir -m 700 /made && chown 7 /made\nUSER 7\n';
    await c.ok('mkdir own && cat > own/Dockerfile && docker build -t own:1 own', dockerfile);
  }, 300_000);
  afterAll(() => c?.stop());

  test('VOLUME directories exist, and keep the owner and mode that the image gave them', async () => {
    expect(await c.ok("docker run --rm own:1 stat -c '%u %a' /store/deep /made")).toBe('0 777\n7 700\n');
  });

  test('every container runs, and only the faulty ones get warnings', async () => {
    await c.ok(
      `kubectl create configmap s --from-literal=plain='sleep 999' --from-literal=good=$'#!/bin/sh\\nsleep 999'`,
    );
    const containers = Object.entries(cases).map(([name, [spec]]) => ({
      name,
      image: 'alpine',
      command: ['sleep', '999'],
      ...spec,
    }));
    const configMap = { name: 's', defaultMode: 0o755 };
    const volumes = [
      { name: 's', configMap },
      { name: 't', configMap },
      { name: 'e', emptyDir: {} },
    ];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec: { containers, volumes } };
    await c.ok('kubectl apply -f - && kubectl wait --for=condition=Ready pod/p --timeout=120s', JSON.stringify(pod));
    await c.ok('kubectl exec p -c volume -- touch /store/deep/file');
    await c.eventually(async () => {
      const format = '{range .items[*]}{.involvedObject.fieldPath} {.message}{"\\n"}{end}';
      const events = await c.ok(
        `kubectl get events --field-selector reason=${portabilityReason} -o jsonpath='${format}'`,
      );
      for (const [name, [, ...words]] of Object.entries(cases))
        expect(
          events.split('\n').filter((line) => line.includes(`{${name}}`)),
          name,
        ).toEqual(words.map((each) => expect.stringContaining(each)));
      return true;
    });
  });
});
