// `drydock check` as the package has it: the bundled command and dist/, outside the checkout.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { beforeAll, expect } from 'vitest';
import { buildCommand } from '../../scripts/lib/command.mjs';
import { fullOnly, releaseOnly, skipIf } from '../base/lib/testing/skip.ts';
import { exampleCourse } from './course/example.ts';
import { writeFiles } from './course/testing/workspace.ts';

const slow = { timeout: 900_000 };
const example = exampleCourse('cloud');
const deployment = example['campus-web/files/campus-web.yaml']!;
let root = '';

/** Its task is on line 8. */
const lesson = (condition: string, front = '#') =>
  `---\ntitle: T\nsummary: S\nminutes: 1\n${front}\n---\n## Step\n- [ ] \`done\` Do it.\n  - check: ${condition}\n`;
const course = (lessons: string, rest = '') => `title: C\nsections:\n  - title: W\n    lessons: [${lessons}]\n${rest}`;

function check(args: string, files: Record<string, string>) {
  const cwd = mkdtempSync(join(root, 'course-'));
  writeFiles(cwd, files);
  const command = [join(root, 'cli', 'drydock.mjs'), 'check', ...args.split(' ')];
  const env = { ...process.env, XDG_CACHE_HOME: root };
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, env, encoding: 'utf8', ...slow });
  return { status, output: (stdout + stderr).replaceAll('\\', '/') };
}

function expectReport({ status, output }: ReturnType<typeof check>, code: number, ...parts: (string | RegExp)[]) {
  for (const part of parts) expect(output).toMatch(part);
  expect(status, output).toBe(code);
}

skipIf(!existsSync('dist/images/index.json') && 'the page is not built: npm run build').describe('check', slow, () => {
  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'drydock-check-'));
    symlinkSync(resolve('dist'), join(root, 'dist'), 'junction');
    await buildCommand(join(root, 'cli'));
    return () => rmSync(root, { recursive: true });
  }, slow.timeout);

  skipIf(fullOnly).test('an image that does not build counts as a failure', () => {
    const result = check('. --offline', {
      'course.yaml': 'title: C\nimages: {app: ./app}\nmanifests: [./campus.yaml]',
      'app/Dockerfile': 'FROM busybox\nRUN false',
      'campus.yaml': 'apiVersion: v1\nkind: Namespace\nmetadata: {name: campus}',
    });
    expectReport(result, 2, 'build: failed', '1 passed, 1 failed');
  });

  skipIf(fullOnly).test('the example course passes', () => {
    expect(check('. --strict', example)).toEqual({
      status: 0,
      output: 'campus-web: passed (hollow nodes)\n1 passed, 0 failed, 0 unverified; 0 errors, 0 warnings\n',
    });
  });

  skipIf(fullOnly).test("a course's manifests are applied alone and before each lesson", () => {
    const files = {
      'course.yaml': course('./a', 'manifests: [./campus.yaml]\nimageMap: {acme/shop: nginx, acme/cart: nginxx}'),
      'campus.yaml': 'apiVersion: v1\nkind: Namespace\nmetadata: {name: campus}\n',
      'a/lesson.md': lesson('ConfigMap/done'),
      'a/start/a.yaml': 'apiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: campus}\n',
      'a/files/pod.txt': 'image: acme/shop:2',
      'a/solution/steps.txt': 'kubectl create configmap done',
    };
    expectReport(
      check('.', files),
      0,
      'course.yaml:6: warning: no node has the image nginxx',
      'manifests: passed (1 object, hollow nodes)',
      '2 passed, 0 failed, 0 unverified; 0 errors, 1 warning',
    );
    const broken = { ...files, 'campus.yaml': files['a/start/a.yaml'] };
    expectReport(check('.', broken), 2, /campus.yaml:1: error: Secret a: .*namespaces "campus" not found/);
    expectReport(check('a', broken), 2, "the course's campus.yaml:1 cannot be applied");
  });

  skipIf(fullOnly).test('a script has the ports of localhost, and one that hangs in a pause is told so', () => {
    const script = [
      'kubectl run web --image=nginx',
      'kubectl wait --for=condition=Ready pod/web',
      'sh kubectl port-forward web 8080:80 & sleep 1; kubectl port-forward web 8080:80 2>&1 | grep "in use" && kill %1',
      'pause',
      'kubectl create configmap done',
    ];
    const files = { 'a/lesson.md': lesson('ConfigMap/done'), 'a/solution/steps.txt': script.join('\n') };
    expectReport(check('a --nodes=hollow', files), 2, 'steps.txt:5: error', 'the cluster is paused');
  });

  skipIf(fullOnly).test('--strict fails on every warning, and a stored strictAsOf is ignored', () => {
    const files = (frontMatter = '') => ({
      'course.yaml': course('./a', 'strictAsOf: 0.5'),
      'a/lesson.md': lesson('Pod/a', frontMatter),
    });
    expectReport(check('. --static --strict', files()), 0, '0 errors, 0 warnings');
    expectReport(check('. --static', files('gaols: [Learn]')), 0, 'a/lesson.md:5: warning: "gaols" is ignored');
    expectReport(check('. --static --strict', files('gaols: [Learn]')), 3, '0 errors, 1 warning');
  });

  skipIf(fullOnly).test('warns about a tell that only the whole course shows, without failing --strict', () => {
    const text = `${lesson('Pod/a')}${'\n### Quiz: Why?\n- ( ) a\n- (x) bb\n- ( ) ccc\n'.repeat(2)}`;
    const files = { 'course.yaml': course('./a, ./b'), 'a/lesson.md': text, 'b/lesson.md': text };
    expectReport(
      check('. --static --strict', files),
      0,
      /^course.yaml:1: warning: picking a choice of middle length is right in 100% of 4 questions/,
      '0 errors, 1 warning',
    );
  });

  skipIf(fullOnly).test('reports all problems in the files, and runs nothing', () => {
    const files = {
      'course.yaml': course('first-deploymnt, ./a'),
      'a/lesson.md': `${lesson('Pod/a')}\n[a](#lesson/probs)\n[b](notes.pdf)\n[c](#lesson/course.a/stp)\n`,
      'a/start/web.yaml': deployment.replace('replicas', 'replica'),
      'a/files/web.yaml': deployment.replace('nginx', 'acme/shop:1').replace('apps/v1', 'v1'),
      'a/solution/steps.txt': 'sh docker build -t mine .\nkubectl run a --image=mine\nwait dne',
      'a/solution/requirements.txt': 'flask',
      'a/ways/typo.txt': '\nkubctl get pods',
    };
    expectReport(
      check('.', files),
      2,
      /course.yaml:4: error: .*"first-deployment"/,
      /a\/start\/web.yaml:6: error: .*replicas/,
      'a/solution/steps.txt:3: error: there is no task dne',
      'a/ways/typo.txt:2: error: expected',
      /a\/files\/web.yaml:1: warning: .*apps\/v1/,
      'a/files/web.yaml:17: warning: no node has the image acme/shop:1',
      /lesson.md:11: warning: .*"probes"/,
      'lesson.md:12: warning: the site has no notes.pdf',
      /lesson.md:13: warning: .*unknown step/,
      'Nothing was run: fix the errors first.\n4 errors, 5 warnings',
    );
    expectReport(check('missing', {}), 1, 'missing does not exist');
    expectReport(check('. --nodes=real', {}), 1, '--nodes must be');
  });

  skipIf(fullOnly).test('--static counts the problems of images and packages', () => {
    const files = {
      'k8s/course.yaml': 'title: C\nimages: {web: ./web, gone: ./gone}\npackages: {npm: [user/repo]}',
      'k8s/web/Dockerfile': 'FROM node\nCOPY . .',
      'k8s/web/.env': 'TOKEN=1',
    };
    const parts = ['k8s/web/Dockerfile:2: error: this copies .env', 'k8s/course.yaml:3: error: invalid package'];
    expectReport(check('k8s --static', files), 2, ...parts, '3 errors');
  });

  skipIf(fullOnly).test('reports faulty lessons and exam tasks', () => {
    const files = {
      'course.yaml': course('./free, ./command, ./lax', 'exams: [ckad]\nexamTasks: [./task]'),
      'free/lesson.md': lesson('Namespace/default'),
      'command/lesson.md': lesson('Pod/a'),
      'command/solution/steps.txt': '# Scale it.\nkubectl scale deployment web --replicas=2',
      'lax/lesson.md': lesson('ConfigMap/a'),
      'lax/solution/steps.txt': 'kubectl create configmap a --from-literal=a=1\nwait done',
      'lax/wrong/empty.txt': 'kubectl create configmap a\nfails done',
      'task/lesson.md': lesson('ConfigMap/@{name} in @{ns}', 'domains: {ckad: deployment}\nvary: {name: [a, b]}'),
      'task/solution/steps.txt': 'kubectl create configmap a -n @{ns}',
    };
    expectReport(
      check('.', files),
      2,
      'free/lesson.md:8: error: done passes before anything was done',
      /command\/solution\/steps.txt:2: error: kubectl scale .*\n {4}.*(not found|no objects)/,
      'lax/wrong/empty.txt:2: error: fails done\n    done passes, and must not',
      /task\/solution\/steps.txt:1: error: no full marks.*\n.*name=b/,
      '0 passed, 4 failed',
    );
  });

  skipIf(fullOnly).test("one lesson gets its course's charts, files and cluster, and nothing of the computer", () => {
    const files = {
      'course.yaml': course('./a, ./broken', 'charts: [./shop]\nfiles: ./starter\ncluster: kubeadm-1node'),
      'shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0',
      'shop/templates/web.yaml': deployment,
      'starter/node.json': '{"name": "controlplane"}',
      'broken/lesson.md': 'no front matter',
      'a/lesson.md': lesson('Deployment/campus-web status.readyReplicas = 1'),
      'a/checks.ts': 'process.exit(9)',
      'a/solution/steps.txt': `sh ! ls course.yaml && ! ls '${root}' && kubectl get nodes | grep $(jq -r .name node.json) && helm upgrade -i shop course/shop\nwait done`,
    };
    expectReport(
      check('a', files),
      0,
      'Show me cannot read',
      'checks.ts:1: warning',
      'a: passed (hollow',
      '2 warnings',
    );
  });

  skipIf(fullOnly).test('a lesson without a solution is unverified', () => {
    expectReport(check('. --strict', { 'lesson.md': lesson('Pod/a') }), 3, /unverified .*no solution/);
  });

  skipIf(fullOnly).test('hollow nodes do not vouch for a pod that they cannot simulate', () => {
    const files = { 'lesson.md': lesson('Pod/db'), 'solution/steps.txt': 'kubectl run db --image=postgres' };
    expectReport(check('. --nodes=hollow', files), 0, /unverified .*the container db runs postgres/);
  });

  skipIf(releaseOnly).test('ends a script that never yields', () => {
    const files = { 'lesson.md': lesson('Pod/a'), 'solution/steps.txt': "sh awk 'BEGIN { while (1); }'" };
    expectReport(check('. --timeout=20', files), 2, /steps.txt:1: error: sh awk.*\n.*no progress for 20 s/);
  });

  skipIf(releaseOnly).test('uses Linux nodes where a lesson needs them', () => {
    const files = {
      'course.yaml': course('./build, ./crash', 'images: {acme/site: ./site}'),
      'site/Dockerfile': 'FROM nginx\nRUN echo campus > /name',
      'build/lesson.md': lesson('http://web/ ~ campus'),
      'build/files/Dockerfile': 'FROM acme/site\nRUN cp /name /usr/share/nginx/html/index.html',
      'build/solution/steps.txt':
        'sh grep FROM Dockerfile && docker build -t web:1 .\nkubectl run web --image=web:1 --port=80 --expose\nwait done',
      'crash/lesson.md': lesson('Pod/a status.phase = Failed'),
      'crash/start/steps.txt': 'kubectl run a --image=busybox --restart=Never -- ls /missing',
    };
    expectReport(
      check('. --offline', files),
      2,
      'because the task done requests http://web/\nbuild: passed (Linux nodes)',
      'has a command of its own\ncrash/lesson.md:8: error: done passes before',
    );
  });
});
