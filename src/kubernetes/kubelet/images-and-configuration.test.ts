// Tests image pulls and configuration from ConfigMaps and Services.

import { describe, expect, test, vi } from 'vitest';
import { emulationOff } from '../api/emulation.ts';
import { configMaps, pods, services } from '../client/resources.ts';
import { boundPod } from './testing/node-world.ts';
import { containersOf, running, sharedWorld, status, waiting, worldWithNode } from './testing/shared-node.ts';

describe('images', () => {
  const known = { hollow: { images: ['busybox', 'nginx:1.27'] } };

  test('a missing image causes ErrImagePull, then ImagePullBackOff, then a retry', async () => {
    const { world } = await worldWithNode(known);
    await world.create(pods, boundPod('bad-12', { image: 'nginx:9.99', imagePullPolicy: 'IfNotPresent' }));
    const first = await world.until('bad-12', waiting('ErrImagePull'));
    expect(first.status?.phase).toBe('Pending');
    const why =
      'rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/library/nginx:9.99": failed to resolve reference "docker.io/library/nginx:9.99": docker.io/library/nginx:9.99: not found';
    expect(status(first)?.state?.waiting?.message).toBe(why);
    const second = await world.until('bad-12', waiting('ImagePullBackOff'));
    expect(status(second)?.state?.waiting?.message).toBe(`Back-off pulling image "nginx:9.99": ErrImagePull: ${why}`);
    await world.simulation.run(2000);
    const seen = await world.events('bad-12');
    expect(seen).toEqual([
      'Pulling Pulling image "nginx:9.99"',
      `Failed Failed to pull image "nginx:9.99": ${why}`,
      'Failed Error: ErrImagePull',
      'BackOff Back-off pulling image "nginx:9.99"',
      'Failed Error: ImagePullBackOff',
    ]);
    await world.until('bad-12', waiting('ErrImagePull'), 12_000);
    const list = world.records.filter((record) => record.gate === 'runtime' && record.detail?.call === 'PullImage');
    expect(list.length).toBe(2);
  });

  test('enabling emulation ends the backoff of the pods that need it', async () => {
    let onEnabled = () => {};
    const onEmulationEnabled = (listener: () => void) => {
      onEnabled = listener;
    };
    const { world, node } = await worldWithNode({ kubelet: { onEmulationEnabled } });
    const pull = vi.spyOn(node.hollow.runtime, 'pullImage').mockRejectedValue(new Error(emulationOff));
    await world.create(pods, boundPod('amd64', { imagePullPolicy: 'Always' }));
    await world.simulation.run(200_000);
    pull.mockRestore();
    onEnabled();
    await world.until('amd64', running, 3000);
  });

  test('reports a malformed image name, and an absent image with pull policy Never', async () => {
    const { world } = await worldWithNode(known);
    await world.create(pods, boundPod('name-13', { image: 'Not/A_Name', imagePullPolicy: 'IfNotPresent' }));
    const pod = await world.until('name-13', waiting('InvalidImageName'));
    expect(status(pod)?.state?.waiting?.message).toContain(
      'couldn\'t parse image name "Not/A_Name": invalid reference format',
    );
    await world.create(pods, boundPod('never-13', { image: 'redis', imagePullPolicy: 'Never' }));
    expect(status(await world.until('never-13', waiting('ErrImageNeverPull')))?.state?.waiting?.message).toBe(
      'Container image "redis" is not present with pull policy of Never',
    );
  });
});

describe('configuration', () => {
  test('a missing ConfigMap in env causes CreateContainerConfigError until it is created', async () => {
    const { world, node } = await sharedWorld();
    const env = [
      { name: 'COLOR', valueFrom: { configMapKeyRef: { name: 'settings-14', key: 'color' } } },
      { name: 'WHO', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      { name: 'GREETING', value: '$(WHO) likes $(COLOR) $(NOTHING) $$(WHO)' },
      { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
    ];
    await world.create(pods, boundPod('app-14', { image: 'nginx', env }));
    const pod = await world.until('app-14', waiting('CreateContainerConfigError'));
    expect(status(pod)?.state?.waiting?.message).toBe('configmap "settings-14" not found');
    expect(await world.events('app-14')).toContain('Failed Error: configmap "settings-14" not found');
    await world.create(configMaps, {
      metadata: { name: 'settings-14', namespace: 'default' },
      data: { color: 'blue' },
    });
    await world.until('app-14', running, 2000);
    const [container] = await containersOf(node, 'app-14');
    const result = await node.hollow.runtime.execSync(container?.id ?? '', ['sh', '-c', 'echo $GREETING; echo $IP'], 1);
    expect(new TextDecoder().decode(result.stdout)).toBe(
      `app-14 likes blue $(NOTHING) $(WHO)\n${(await world.pod('app-14')).status?.podIP}\n`,
    );
  });

  test("a pod's first container sees the newly assigned status.podIP", async () => {
    const { world, node } = await sharedWorld();
    const env = [{ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
    await world.create(pods, boundPod('address', { image: 'nginx', env }));
    const pod = await world.until('address', running);
    const [container] = await containersOf(node, 'address');
    const { stdout } = await node.hollow.runtime.execSync(container?.id ?? '', ['sh', '-c', 'echo $IP'], 1);
    expect(new TextDecoder().decode(stdout)).toBe(`${pod.status?.podIP}\n`);
  });

  test('containers get environment variables for existing Services', async () => {
    const { world, node } = await sharedWorld();
    const ports = [{ name: 'http', port: 80, targetPort: 8080 }];
    const created = await world.create(services, {
      metadata: { name: 'my-web', namespace: 'default' },
      spec: { clusterIP: '10.96.0.77', ports },
    });
    await world.simulation.run(500);
    await world.create(pods, boundPod('app-15', { image: 'nginx' }));
    await world.until('app-15', running);
    const [container] = await containersOf(node, 'app-15');
    const result = await node.hollow.runtime.execSync(container?.id ?? '', ['env'], 1);
    const text = new TextDecoder().decode(result.stdout);
    expect(text).toContain(`MY_WEB_SERVICE_HOST=${created.spec?.clusterIP}\n`);
    expect(text).toContain('MY_WEB_SERVICE_PORT_HTTP=80\n');
    expect(text).toContain(`MY_WEB_PORT_80_TCP=tcp://${created.spec?.clusterIP}:80\n`);
  });

  test('a ConfigMap volume waits for its object and follows its changes', async () => {
    const { world, node } = await sharedWorld();
    const { metadata } = await world.create(
      pods,
      boundPod(
        'app-16',
        { image: 'nginx', volumeMounts: [{ name: 'config', mountPath: '/etc/app' }] },
        { volumes: [{ name: 'config', configMap: { name: 'settings-16' } }] },
      ),
    );
    await world.simulation.run(3000);
    expect(status(await world.pod('app-16'))?.state?.waiting?.reason).toBe('ContainerCreating');
    expect(await world.events('app-16')).toContain(
      'FailedMount MountVolume.SetUp failed for volume "config" : configmap "settings-16" not found',
    );
    await world.create(configMaps, {
      metadata: { name: 'settings-16', namespace: 'default' },
      data: { color: 'blue' },
    });
    await world.until('app-16', running, 3000);
    expect(world.startOf('app-16')?.causes?.[0]).toMatchObject({ resourceVersion: metadata.resourceVersion });
    const cat = async () => {
      const [container] = await containersOf(node, 'app-16');
      const result = await node.hollow.runtime.execSync(container?.id ?? '', ['cat', '/etc/app/color'], 1);
      return new TextDecoder().decode(result.stdout);
    };
    expect(await cat()).toBe('blue');
    await world.call(
      world.client.patch(configMaps, { namespace: 'default', name: 'settings-16' }, 'application/merge-patch+json', {
        data: { color: 'green' },
      }),
    );
    await world.simulation.run(1000);
    expect(await cat()).toBe('green');
  });
});
