// docker and podman in the terminal's shell, against two Linux nodes.

import { unpackTar } from 'modern-tar';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { why } from '../../../test/integration/support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { connectNode } from '../../cluster/node-client.ts';
import { OciLayout, tarOf } from '../../nodes/image-store/testing/oci-layout.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';
import { nodeFileSystem } from '../../shell/commands/ssh/node-file-system.ts';

skipIf(noImage).describe('docker', { timeout: 300_000 }, () => {
  let cluster: AddonCluster;
  const ok = (line: string, stdin?: string) => cluster.ok(line, stdin);
  const failure = async (line: string, stdin?: string) => {
    const { code, stderr } = await cluster.sh(line, stdin);
    expect(code).not.toBe(0);
    return stderr;
  };

  beforeAll(async () => {
    const config = { ...defaultClusterConfig, imageMap: { 'acme.invalid/tools': 'busybox:1.37' } };
    cluster = await startAddonCluster({ addons: [], nodes: 'linux', config });
  }, 400_000);
  afterAll(() => cluster?.stop());

  test('an empty or path-like name matches neither the only container nor the only image', async () => {
    await ok('docker run -d --name only busybox sleep 600');
    const list = 'docker ps -q; docker images -q';
    const before = await ok(list);
    expect(await cluster.complete('docker stop ')).toEqual(['only']);
    expect(await cluster.complete('podman run --rm bu')).toEqual(['busybox:latest']);
    for (const verb of ['rm', 'stop', 'kill', 'rmi'])
      for (const name of ['', "''", '.', '..', '/', '%', "'?'", "'#'", 'sha256:']) {
        expect(await failure(`docker ${verb} ${name}`)).toMatch(/No such|invalid reference|requires/);
        if (verb.startsWith('rm')) await cluster.sh(`docker ${verb} -f ${name}`);
      }
    expect(await ok(list)).toBe(before);
    await ok('docker rm -f only; docker rmi busybox');
  });

  test('the changes of RUN become a layer, deletions included', async () => {
    cluster.files.set('app/start.sh', '#!/bin/sh\nid -un; find . | sort | xargs; cat greeting hard; stat -c %a /tmp\n');
    cluster.files.set('app/secret.env', 'x');
    cluster.files.set('app/.dockerignore', '*.env\nDockerfile\n.*');
    cluster.files.set(
      'app/Dockerfile',
      `FROM busybox AS tools
ARG WHO=nobody
RUN --mount=source=start.sh,target=/in <<END
#!/bin/sh -e
test -x /in
echo "hello $WHO" > /greeting
END
FROM acme.invalid/tools:3
WORKDIR /app
RUN adduser -D ann && mkdir -p again/sub gone && touch again/sub/old gone/x .a b && echo linked > c && ln c hard
RUN rm -r again gone .a b c && mkdir -p again/sub && touch again/new
COPY . .
COPY --from=tools --chown=ann --chmod=400 /greeting .
COPY start.sh /tmp
USER ann
CMD ["./start.sh"]`,
    );
    await ok('chmod +x app/start.sh');
    const build = 'docker build -t app --build-arg WHO=world app 2>&1';
    await ok(build);
    expect(await ok('docker run --rm app')).toBe(
      'ann\n. ./again ./again/new ./again/sub ./greeting ./hard ./start.sh\nhello world\nlinked\n1777\n',
    );
    const id = await ok('docker images -q app');
    expect((await ok(build)).match(/CACHED/g)).toHaveLength(7);
    expect(await ok('docker images -q app')).toBe(id);
  });

  test.each(['#!/bin/sh\r\n', '#!/bin/bash\n'])('a script that starts with %j fails, with a hint', async (text) => {
    cluster.files.set('shebang/hello.sh', text);
    const dockerfile = (last: string) => `FROM busybox\nCOPY --chmod=755 hello.sh /\n${last}`;
    const build = 'docker build -t shebang -f - shebang';
    expect(await failure(build, dockerfile('RUN /hello.sh'))).toContain('Use #!/bin/sh and LF');
    await ok(build, dockerfile('CMD ["/hello.sh"]'));
    const { hints } = await cluster.sh('docker run --rm shebang');
    expect(hints).toEqual([expect.stringContaining('Use #!/bin/sh and LF')]);
  });

  test('a script without the execute bit fails, with a hint that `why` gives too', async () => {
    const correction = /chmod \+x.*COPY --chmod=755/s;
    cluster.files.set('plain/hello.sh', '#!/bin/sh\necho hello\n');
    const dockerfile = (last: string) => `FROM busybox\nCOPY hello.sh /\n${last}`;
    const build = 'docker build -t plain -f - plain';
    for (const step of ['RUN /hello.sh', 'RUN ["/hello.sh"]']) {
      expect(await failure(build, dockerfile(step))).toMatch(/Permission denied.*chmod \+x.*COPY --chmod=755/is);
      expect(await ok('why')).toMatch(correction);
    }

    await ok(build, dockerfile('CMD ["/hello.sh"]'));
    for (const flag of ['', '-d']) {
      const { code, stderr } = await cluster.sh(`docker run ${flag} plain`);
      expect({ code, stderr }).toEqual({ code: 126, stderr: expect.stringMatching(correction) });
      expect(await ok('why')).toMatch(correction);
    }

    await ok(`chmod +x plain/hello.sh; ${build}`, dockerfile('CMD ["/hello.sh"]'));
    expect(await ok('docker run --rm plain; docker container prune -f >/dev/null')).toBe('hello\n');
  });

  test('COPY keeps modes, symbolic links and empty directories', async () => {
    await ok('mkdir -p tree/empty; echo x > tree/key; chmod 600 tree/key; ln -s key tree/link');
    await ok('docker build -t tree -f - tree', 'FROM busybox\nCOPY . /t');
    expect(await ok('docker run --rm tree stat -c %A /t/empty /t/key /t/link')).toBe(
      'drwxr-xr-x\n-rw-------\nlrwxrwxrwx\n',
    );
  });

  test("a Linux node's links and attributes work through the shell's file system", async () => {
    const files = nodeFileSystem(connectNode(cluster.cluster, 'node-1'));
    await files.write('d/a', 'x', { parents: true });
    await files.rename('d/a', 'd/b');
    await files.link('d/b', 'd/c');
    await files.symlink('c', 'd/l');
    await files.chmod('d/b', 0o600);
    await files.utimes('d/b', 1e12);
    expect(await files.stat('d/l')).toMatchObject({ type: 'file', mode: 0o600, mtime: 1e12 });
    await expect(files.symlink('c', 'd/l')).rejects.toMatchObject({ code: 'EEXIST' });
    await ok('ssh node-1 test -L d/l -a ! -L d/c -a d/l -ef d/c');
  });

  test('pods on every node get the newest build of a tag', async () => {
    for (const [version, policy] of [
      ['one', 'Always'],
      ['two', 'IfNotPresent'],
    ]) {
      await ok('docker build -t hello -', `FROM busybox\nCOPY <<END /version\n${version}\nEND\nCMD cat /version`);
      for (const { name } of cluster.workers)
        await ok(
          `kubectl run ${version}-${name} -l v=${version} --image=hello --image-pull-policy=${policy} --restart=Never --overrides='{"spec":{"nodeName":"${name}"}}'`,
        );
      await cluster.eventually(async () =>
        expect(await ok(`kubectl logs -l v=${version}`)).toBe(`${version}\n`.repeat(2)),
      );
    }
  });

  test('a pod with a mapped image runs the replacement and gets an Event', async () => {
    await ok('kubectl run mapped --image=acme.invalid/tools:3 --restart=Never -- echo running');
    await cluster.eventually(async () => {
      expect(await ok('kubectl logs mapped')).toBe('running\n');
      expect(await ok('kubectl describe pod mapped')).toMatch(/ImageMapped .*tools:3" with "busybox:1.37"/);
    });
  });

  test('a container serves its published port, and keeps its files when restarted', async () => {
    await ok('docker run --name web -dp 8080:80 busybox httpd -f -vv -h /tmp');
    await ok('docker exec -i web tee /tmp/index.html', 'welcome');
    await ok('docker restart -t 0 web');
    await cluster.eventually(async () => expect(await ok('curl -sS localhost:8080')).toBe('welcome'));
    expect(await ok('docker run --rm busybox wget -qO- 172.17.0.1:8080')).toBe('welcome');
    expect(await ok('docker logs web 2>&1')).toContain('response:200');
    expect(await ok('docker ps --format "{{.Names}} {{.Ports}}"')).toBe('web 0.0.0.0:8080->80/tcp\n');
    expect(await failure('docker run --rm -p 8080:80 busybox')).toContain('port is already allocated');
    expect(await ok('docker inspect -f "{{json .Args}}" web')).toBe('["-f","-vv","-h","/tmp"]\n');
    expect(await failure('docker rm web')).toContain('container is running');
    expect(await failure('docker rmi $(docker images -q busybox)')).toContain('is using its referenced image');
    expect(await ok('docker stop -t 0 web; docker inspect -f {{.State.ExitCode}} web; docker rm web')).toBe(
      'web\n137\nweb\n',
    );
    await failure('curl localhost:8080');
  });

  test('run passes on standard input and the exit code', async () => {
    expect(await cluster.sh('docker run --rm -i busybox sh -c "cat; exit 3"', 'in')).toMatchObject({
      code: 3,
      stdout: 'in',
    });
    expect(await cluster.sh('docker run --rm busybox missing')).toMatchObject({ code: 127 });
    expect(await ok('docker run --rm -it busybox', 'tty; exit\n')).toContain('/dev/pts/0');
  });

  test('only a build creates the directory of its output', async () => {
    expect(await cluster.sh('docker save -o new/f busybox')).toMatchObject({
      stderr: 'failed to save image: invalid output path: stat new: no such file or directory\n',
      hints: ['Create the directory first: mkdir -p new'],
    });
    expect(await failure('docker export -o new/f any')).toMatch(/^failed to export container: invalid output path/);
    await ok('docker build -o type=oci,dest=new/f - && rm -r new', 'FROM scratch\nCOPY <<END /a\nEND');
  });

  test.each(['docker save', 'podman save --format oci-archive'])('%s preserves the image ID', async (save) => {
    const id = await ok('podman build -q -t saved:1 -', 'FROM scratch\nCOPY <<END /a\nEND');
    await ok(`${save} localhost/saved:1 | base64 > saved; podman rmi saved:1`);
    await failure('podman inspect saved:1');
    expect(await ok('base64 -d saved | docker load')).toBe('Loaded image: localhost/saved:1\n');
    expect(await ok('podman images -q --no-trunc saved')).toBe(`sha256:${id}`);
  });

  test('an image with settings that a build now refuses still loads and runs', async () => {
    // An earlier builder stored these for STOPSIGNAL SIGFOO, HEALTHCHECK --interval=1us and ONBUILD CMD ["a", 1].
    const config = {
      Env: ['PATH=/bin'],
      StopSignal: 'SIGFOO',
      Healthcheck: { Test: ['CMD-SHELL', 'true'], Interval: 1000 },
      OnBuild: ['CMD ["a", 1]'],
      Entrypoint: ['/run.sh'],
    };
    const saved = await unpackTar(
      Buffer.from(await ok('docker pull -q busybox >&2; docker save busybox | base64'), 'base64'),
    );
    const read = (path: string) => Buffer.from(saved.find(({ header }) => header.name === path)!.data!);
    const [{ Config, Layers }] = JSON.parse(String(read('manifest.json')));
    const document = { ...JSON.parse(String(read(Config))), config };

    const layout = new OciLayout();
    // It also made a copied script executable.
    const script = layout.add(await tarOf({ 'run.sh': '#!/bin/sh\necho stored\nexec sleep "$1"\n' }, 0o755));
    document.rootfs.diff_ids.push(script.digest);
    const layers = [...Layers.map((path: string) => layout.add(read(path))), script];
    const manifest = layout.add({ config: layout.add(document), layers });
    const archive = await layout.archive([{ ...manifest, annotations: { 'io.containerd.image.name': 'stored:1' } }]);
    await ok('base64 -d | docker load', Buffer.from(archive).toString('base64'));

    expect(await ok('docker run --rm stored:1 0')).toBe('stored\n');
    await ok('docker run -d --name stored stored:1 600; docker stop -t 1 stored && docker rm stored');
    await ok('kubectl run stored --image=stored:1 --image-pull-policy=Never -- 600');
    await ok('kubectl wait --for=condition=Ready pod/stored --timeout=120s');
    await expect.poll(() => ok('kubectl logs stored'), { timeout: 30_000 }).toBe('stored\n');
    await ok('kubectl delete pod stored --grace-period=1; docker rmi stored:1');
  });

  test.each([
    ['wget http://downloads.invalid/', true],
    ['apk add ruby', false],
    ['pip3 install flask', true],
    ['false', false],
  ])('RUN %s fails, and blames the internet: %s', async (command, blames) => {
    const message = await failure('docker build -', `FROM alpine\nRUN ${command}`);
    expect(message).toContain(`2 | >>> RUN ${command}`);
    expect(message.includes('needs the internet')).toBe(blames);
  });

  test('Ctrl-C ends an endless RUN and changes no image', async () => {
    const images = await ok('docker images -q');
    const interrupt = new AbortController();
    const building = cluster.sh('docker build -t hello -', 'FROM busybox\nRUN sleep 9d', interrupt.signal);
    const isRunning = async () => {
      const { stdout } = await connectNode(cluster.cluster, 'node-1').exec({
        command: ['/bin/ps'],
        tty: false,
        stdin: false,
      });
      return (await new Response(stdout).text()).includes('sleep 9d');
    };
    await cluster.eventually(isRunning);
    interrupt.abort();
    expect((await building).code).toBe(130);
    await cluster.eventually(async () => !(await isRunning()));
    expect(await ok('docker images -q')).toBe(images);
  });

  // Each test continues from the one before.
  describe('the registry add-on', () => {
    const image = 'localhost:5000/shop:1';
    const build = (version: number, flags = '') =>
      ok(`docker build -q ${flags} -t ${image} -`, `FROM busybox\nLABEL version=${version}\nCMD ["sleep", "600"]`);
    const repoDigest = () => ok(`docker inspect -f '{{index .RepoDigests 0}}' ${image}`).then((text) => text.trim());

    /** Resolves with the pod's imageID, or with the error of its pull. */
    async function run(name: string, wanted: string, imagePullPolicy: string, spec = {}): Promise<string> {
      const overrides = JSON.stringify({ spec: { nodeName: 'node-2', ...spec } });
      await ok(
        `kubectl run ${name} --image=${wanted} --image-pull-policy=${imagePullPolicy} --overrides='${overrides}'`,
      );
      const outcome = () => ok(`kubectl get pod ${name} -o jsonpath='{..imageID}{..waiting.message}'`);
      await cluster.eventually(async () => (await outcome()) !== '', 120_000);
      return outcome();
    }

    /** Deletes a pod that cannot pull its image, and resolves with the command that its diagnosis offered. */
    async function adviceFor(name: string): Promise<string> {
      const { sentence, fix } = (await why(cluster, `pod ${name}`)) ?? {};
      expect(fix?.command, sentence).toBeDefined();
      await ok(`kubectl delete pod ${name} --wait=false`);
      return fix?.command ?? '';
    }

    test('without a registry, a push fails and pods use the built image', async () => {
      await build(1, '-t localhost:5000/unpushed');
      const { stderr, hints } = await cluster.sh(`docker push ${image}`);
      expect(stderr).toContain('dial tcp 127.0.0.1:5000: connect: connection refused');
      expect(hints.join()).toContain('addons enable registry');
      const toPublic = await cluster.sh(`docker tag ${image} ann/shop:1 && docker push ann/shop:1`);
      expect(toPublic.stderr).toMatch(/cannot push to docker.io.*can already use ann\/shop:1/s);
      await ok('kind load docker-image ann/shop:1 && docker save -o shop.tar ann/shop:1 && docker rmi ann/shop:1');
      expect(await ok('k3d image import shop.tar >&2 && minikube image ls')).toContain('docker.io/ann/shop:1');
      await ok('docker rmi ann/shop:1 && rm shop.tar');
      expect(await run('local', 'localhost:5000/unpushed', 'Never')).toMatch(/@sha256:/);
    });

    test('nodes get only what was pushed, and follow a moved tag according to the pull policy', async () => {
      await run('absent', 'localhost:5000/absent', 'Always');
      await ok(await adviceFor('absent'));
      expect(await run('early', image, 'IfNotPresent')).toContain(`${image}: not found`);
      const printed = await ok(await adviceFor('early'));
      const first = await repoDigest();
      expect(printed).toContain(`: Pushed\n1: digest: ${first.split('@')[1]} size: `);
      expect(await ok('ssh node-2 curl -s localhost:5000/v2/_catalog')).toContain('["shop"]');
      expect(await run('first', image, 'IfNotPresent')).toBe(first);
      await run('typo', 'localhost:5000/shpo:1', 'Always');
      expect(await adviceFor('typo')).toContain(`=${image}`);

      await build(2, '--push');
      expect(await run('stale', image, 'IfNotPresent')).toBe(first);
      expect((await cluster.sh('why pod/stale')).stdout).toContain('has moved');
      expect(await run('fresh', image, 'Always')).toBe(await repoDigest());
      expect(await run('pinned', first, 'Always')).toBe(first);
      const warnings = await ok('kubectl get events --field-selector reason=FailsOnRealCluster -o name');
      expect(warnings).not.toMatch(/\/(local|early|first|stale|fresh|pinned)\./);

      const diagnosis = async () => (await cluster.sh('why pod/fresh')).stdout;
      await build(4);
      expect(await diagnosis()).toMatch(new RegExp(`rebuilt but not pushed.*docker push ${image}`, 's'));
      await ok(`docker push ${image}`);
      expect(await diagnosis()).toContain('has moved');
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
      const create = (await adviceFor('anonymous')).replace('USER', 'alice').replace('PASSWORD', 's3cret');
      await ok(`kubectl delete secret regcred && ${create}`);
      expect(await run('advised', image, 'Always', { imagePullSecrets })).toBe(await repoDigest());
      expect(await ok('docker logout localhost:5000 >&2; cat ~/.docker/config.json')).not.toContain('localhost');
    });

    test('disabling keeps the volume, until it is repeated with --delete-resources', async () => {
      expect(await ok('addons disable registry >&2; kubectl get pvc registry -n kube-system')).toContain('Bound');
      await ok('addons disable registry --delete-resources');
      await ok('kubectl wait --for=delete pvc/registry -n kube-system --timeout=120s');
    });
  });
});
