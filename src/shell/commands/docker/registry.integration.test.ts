// docker push and the kubelets' pulls, against the add-on's real registry. Each test continues from the one before.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/addons/support/index.ts';
import { skipIf } from '../../../lib/testing/skip.ts';
import { noImage } from '../../../machine/testing/image.ts';

const image = 'localhost:5000/shop:1';

skipIf(noImage).describe('the registry add-on', { timeout: 300_000 }, () => {
  let cluster: AddonCluster;
  const ok = (line: string, stdin?: string) => cluster.ok(line, stdin);
  const build = (version: number, flags = '') =>
    ok(`docker build -q ${flags} -t ${image} -`, `FROM busybox\nLABEL version=${version}\nCMD ["sleep", "600"]`);
  const repoDigest = () => ok(`docker inspect -f '{{index .RepoDigests 0}}' ${image}`).then((text) => text.trim());

  /** Resolves with the pod's imageID, or with the error of its pull. */
  async function run(name: string, wanted: string, imagePullPolicy: string, spec = {}): Promise<string> {
    const overrides = JSON.stringify({ spec: { nodeName: 'node-2', ...spec } });
    await ok(`kubectl run ${name} --image=${wanted} --image-pull-policy=${imagePullPolicy} --overrides='${overrides}'`);
    const outcome = () => ok(`kubectl get pod ${name} -o jsonpath='{..imageID}{..waiting.message}'`);
    await cluster.eventually(async () => (await outcome()) !== '', 120_000);
    return outcome();
  }

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], nodes: 'linux' });
  }, 400_000);
  afterAll(() => cluster?.stop());

  test('without a registry, a push fails and pods use the built image', async () => {
    await build(1, '-t localhost:5000/unpushed');
    const { stderr, hints } = await cluster.sh(`docker push ${image}`);
    expect(stderr).toContain('dial tcp 127.0.0.1:5000: connect: connection refused');
    expect(hints.join()).toContain('addons enable registry');
    expect((await cluster.sh('docker push busybox')).stderr).toContain('cannot push to docker.io');
    expect(await run('local', 'localhost:5000/unpushed', 'Never')).toMatch(/@sha256:/);
  });

  test('nodes get only what was pushed, and follow a moved tag according to the pull policy', async () => {
    await ok('addons enable registry');
    expect(await run('early', image, 'IfNotPresent')).toContain(`${image}: not found`);
    await ok('kubectl delete pod early');
    const printed = await ok(`docker push ${image}`);
    const first = await repoDigest();
    expect(printed).toContain(`: Pushed\n1: digest: ${first.split('@')[1]} size: `);
    expect(await ok('ssh node-2 curl -s localhost:5000/v2/_catalog')).toContain('["shop"]');
    expect(await run('first', image, 'IfNotPresent')).toBe(first);

    await build(2, '--push');
    expect(await run('stale', image, 'IfNotPresent')).toBe(first);
    expect((await cluster.sh('why pod/stale')).stdout).toContain('has moved');
    expect(await run('fresh', image, 'Always')).toBe(await repoDigest());
    expect(await run('pinned', first, 'Always')).toBe(first);
    expect(await ok('kubectl get events --field-selector reason=FailsOnRealCluster -o name')).toBe('');
  });

  test('with htpasswd authentication, docker needs a login and pods need a Secret', async () => {
    await ok(`set -e
kubectl create secret generic registry-auth -n kube-system --from-literal=htpasswd="$(docker run --rm --entrypoint htpasswd registry:2 -Bbn alice s3cret)"
kubectl set env deployment/registry -n kube-system REGISTRY_AUTH_HTPASSWD_PATH=/auth/htpasswd REGISTRY_AUTH_HTPASSWD_REALM=registry
kubectl rollout status deployment/registry -n kube-system`);
    expect((await cluster.sh(`docker push ${image}`)).stderr).toBe('no basic auth credentials\n');
    expect((await cluster.sh('docker login localhost:5000 -u alice -p wrong')).stderr).toContain('401 Unauthorized');
    await ok('docker login localhost:5000 -u alice --password-stdin', 's3cret\n');
    const pushed = await repoDigest();
    expect(await ok(`docker rmi ${image} && docker pull ${image}`)).toContain(`Digest: ${pushed.split('@')[1]}`);

    await ok(
      'kubectl create secret generic regcred --type=kubernetes.io/dockerconfigjson --from-file=.dockerconfigjson=$HOME/.docker/config.json',
    );
    await build(3, '--push');
    const imagePullSecrets = [{ name: 'regcred' }];
    expect(await run('private', image, 'Always', { imagePullSecrets })).toBe(await repoDigest());
    expect(await run('anonymous', image, 'IfNotPresent')).toContain('no basic auth credentials');
    expect(await ok('docker logout localhost:5000 >&2; cat ~/.docker/config.json')).not.toContain('localhost');
  });

  test('disabling keeps the volume', async () => {
    expect(await ok('addons disable registry >&2; kubectl get pvc registry -n kube-system')).toContain('Bound');
  });
});
