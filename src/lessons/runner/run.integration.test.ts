// A lesson as the page runs it, on a simulated cluster: answer fields, "Show me", replays and interrupted starts.

import { expect, test } from 'vitest';
import { attemptOf } from '../../cluster/learner/progress.ts';
import { oldProgress } from '../../cluster/storage/testing/old-progress.ts';
import { checksOf } from '../checks/evaluate.ts';
import { readFolder } from '../format/folder.ts';
import { loadLesson } from '../library.ts';
import type { RecordHost } from '../progress/record.ts';
import { applySolution } from '../testing/apply-solution.ts';
import { memoryRecords } from '../testing/record-host.ts';
import { onSimulatedCluster } from '../testing/simulated.ts';
import { LessonRun, type RunHost } from './run.ts';

const text = `---
title: Pod IP addresses
summary: Find one.
minutes: 1
---
## Find it
- [ ] \`pod\` Run nginx.
  - check: Pod/api spec.containers[0].image = nginx
  - check: Pod/api status.podIP
- [ ] \`ip\` What is its IP address?
  - answer: IP address
  - check: Pod/api status.podIP = $answer
- [ ] \`node\` Name a node.
  - answer: Node
  - check: Node/$answer
- [ ] \`phase\` What is its phase?
  - answer: Phase
  - check: $answer = Running | Read the STATUS column.
`;
const solution = `kubectl run api --image=nginx
wait pod
until ip answer kubectl get pod api -o jsonpath={.status.podIP}
answer node sh echo node-1
answer phase Running
wait node
wait phase`;
const lesson = readFolder(
  '~ips',
  new Map([
    ['lesson.md', text],
    ['solution/steps.txt', solution],
  ]),
);
const own = { lesson, checks: checksOf(lesson) };
const plain = { block: (markdown: string) => markdown, inline: (markdown: string) => markdown };

interface Page {
  storage: RecordHost;
  /** The files that the lesson has written. */
  files: Map<string, string>;
  open(loaded: typeof own): Promise<LessonRun>;
  sh(line: string): Promise<string>;
  settle(): Promise<void>;
}

const inPage = (work: (page: Page) => Promise<void>) =>
  onSimulatedCluster(5, (cluster, commands, wait) => {
    const storage = memoryRecords().hostIn();
    const files = new Map<string, string>();
    const host: RunHost = {
      ...storage,
      cluster,
      commands,
      put: ({ name, text }) => void files.set(name, text),
      now: () => cluster.simulation.now(),
      later: (milliseconds, callback) => cluster.simulation.after(milliseconds, callback),
    };
    return work({
      storage,
      files,
      open: async (loaded) => {
        const run = new LessonRun(loaded, host, plain);
        await run.begin();
        return run;
      },
      sh: async (line) => (await commands.shell(line, [])).stdout.trim(),
      settle: async () => {
        for (let i = 0; i < 10; i++) await wait();
      },
    });
  });

const tasksOf = (run: LessonRun) => run.view.steps.flatMap(({ tasks }) => tasks);

test('answers are checked against the cluster and stored', () =>
  inPage(async ({ open, sh, settle }) => {
    const run = await open(own);
    await sh('kubectl run api --image=nginx');
    run.submit('ip', '10.0.0.1');
    run.submit('node', '../pods');
    run.submit('phase', '$answer');
    await settle();
    const hints = ['', '"10.0.0.1" is not correct.', '"../pods" is not correct.', 'Read the STATUS column.'];
    expect(tasksOf(run).map(({ hint }) => hint)).toEqual(hints);

    const ip = await sh('kubectl get pod api -o jsonpath={.status.podIP}');
    run.submit('ip', ` ${ip} `);
    run.submit('node', 'node-2');
    run.submit('phase', 'running');
    await settle();
    expect(run.view.state).toBe('done');
    run.close();

    const reopened = await open(own);
    expect(tasksOf(reopened)[1]?.field?.value).toBe(ip);
  }));

test("Show me replaces the learner's wrong attempt, says so, and fills in the answers", () =>
  inPage(async ({ open, sh }) => {
    const run = await open(own);
    await sh('kubectl run api --image=busybox');
    await applySolution(run);
    expect(run.view).toMatchObject({ state: 'done', solution: { stage: 'applied' } });
    expect(run.view.solution?.replaced).toEqual(['pods/api']);
  }));

test('Show me never replaces an object that predates the lesson', () =>
  inPage(async ({ open, sh, settle }) => {
    await sh('kubectl run api --image=redis');
    await settle();
    const run = await open(own);
    await applySolution(run);
    expect(run.view.solution?.error).toContain('redis, not nginx');
    expect(await sh('kubectl get pod api -o jsonpath={.spec.containers[0].image}')).toBe('redis');
  }));

test.each([0, 1, 2])('a start that was interrupted in part %i continues there', (interrupted) =>
  inPage(async ({ open, sh, storage }) => {
    const commands = ['first', 'second', 'third'].map((name) => `kubectl create configmap ${name}`);
    for (const command of commands.slice(0, interrupted + 1)) await sh(command);
    // the learner has already changed what an earlier part created
    await sh('kubectl delete configmap first');
    storage.keep('lesson-state/~ips/', { startPart: interrupted });
    const run = await open({
      ...own,
      lesson: { ...lesson, start: [{ name: 'steps.txt', text: commands.join('\n') }] },
    });
    expect(run.view).toMatchObject({ state: 'running', error: '' });
    const names = (await sh('kubectl get configmaps -o name')).match(/first|second|third/g);
    expect(names).toEqual([...(interrupted === 0 ? ['first'] : []), 'second', 'third']);
  }),
);

test('a completed lesson gets its start state in a new cluster, and its solution is not replayed', () =>
  inPage(async ({ open, sh, storage }) => {
    storage.progress.add(
      '~ips/',
      oldProgress({ format: 4, started: true, passed: ['pod', 'ip', 'node', 'phase'], sandbox: 'gone' }),
    );
    const start = [{ name: 'steps.txt', text: 'kubectl create configmap given' }];
    const run = await open({ ...own, lesson: { ...lesson, start } });
    expect(run.view).toMatchObject({ state: 'done', passedElsewhere: 'all' });
    expect(await sh('kubectl get pods,configmap -o name')).toMatch(/^configmap\/given\n/);
  }));

test('a lesson left half finished in progress format 1 can be completed', () =>
  inPage(async ({ open, storage }) => {
    const loaded = await loadLesson('04-a-place-to-run');
    const passed = loaded.lesson.steps.slice(0, 2).flatMap(({ tasks }) => tasks.map(({ id }) => id));
    storage.progress.add('04-a-place-to-run', oldProgress({ started: true, step: 2, passed, began: 5 }));

    const run = await open(loaded);
    expect(run.view).toMatchObject({ state: 'running', step: 2 });
    expect(attemptOf(storage.progress.get('04-a-place-to-run'))).toMatchObject({
      passed: passed.toSorted(),
      helped: [],
      began: 5,
    });
    run.goTo(loaded.lesson.steps.length - 1);
    await applySolution(run);
    expect(run.view).toMatchObject({ state: 'done', solution: { stage: 'applied' } });
  }));

test('a lesson that was half finished in another sandbox can be completed', () =>
  inPage(async ({ open, storage }) => {
    const loaded = await loadLesson('cluster-architecture');
    // the replay writes right after it restarts an etcd member
    const passed = loaded.lesson.steps.slice(0, 5).flatMap(({ tasks }) => tasks.map(({ id }) => id));
    storage.progress.add('cluster-architecture', oldProgress({ format: 3, started: true, passed, sandbox: 'other' }));
    const run = await open(loaded);
    expect(storage.recall('lesson-state/cluster-architecture')).toMatchObject({
      started: true,
      passed: passed.toSorted(),
    });
    run.goTo(loaded.lesson.steps.length - 1);
    await applySolution(run);
    expect(run.view).toMatchObject({ state: 'done', solution: { stage: 'applied' } });
  }));

test('Show me restarts what it killed, even if the task to restart it has passed', () =>
  inPage(async ({ open, sh, storage }) => {
    const passed = ['version', 'pod-running', 'started-by', 'api-restarted', 'etcd-restarted', 'scheduled'];
    storage.progress.add('cluster-architecture', oldProgress({ started: true, step: 3, passed }));
    const run = await open(await loadLesson('cluster-architecture'));
    await applySolution(run);
    expect(await sh('kubectl wait pod/hello-2 --for=condition=Ready --timeout=60s')).toContain('condition met');
  }));

test('a new learner starts on a step that was inserted first, and returns to it after passing its task', () =>
  inPage(async ({ open, settle }) => {
    const inserted = '## New <!-- added in revision 2 -->\n- [ ] `new` Look.\n  - check: Namespace/default\n';
    const revised = readFolder('~revised', new Map([['lesson.md', text.replace('## Find it', `${inserted}$&`)]]));
    const loaded = { lesson: revised, checks: checksOf(revised) };
    const run = await open(loaded);
    await settle();
    expect(run.view).toMatchObject({ step: 0, steps: [{ tasks: [{ state: 'passed' }] }, {}] });
    run.close();
    expect((await open(loaded)).view.step).toBe(0);
  }));

const listingOf = (run: LessonRun) =>
  run.view.solution?.steps.flatMap(({ parts }) => parts.flatMap(({ actions }) => actions)) ?? [];

test('Show me asks first, and reading changes nothing but counts as help', () =>
  inPage(async ({ open, sh, settle, storage, files }) => {
    const run = await open(await loadLesson('yaml-basics'));
    const shown = () => (storage.recall('lesson-state/yaml-basics') as { shown: string[] }).shown;
    await sh('kubectl create configmap cafe --from-literal=city=Lisbon');
    await settle();
    run.goTo(2);
    await run.showMe.open();
    await run.showMe.apply();
    expect(run.view.solution).toMatchObject({ stage: 'asking', steps: [{ index: 1 }, { index: 2 }] });
    expect([listingOf(run), shown()]).toEqual([[], []]);

    await run.showMe.reveal();
    await settle();
    expect(listingOf(run)).toMatchObject([
      { command: 'kubectl apply -f yaml-basics/bakery.yaml', files: [{ name: 'yaml-basics/bakery.yaml' }] },
      { command: 'kubectl apply -f yaml-basics/kiosk.yaml', files: [{ name: 'yaml-basics/kiosk.yaml' }] },
    ]);
    expect(shown()).toEqual(['errors-fixed', 'quoted']);
    expect(files.size).toBe(0);
    expect(await sh('kubectl get configmaps -o name')).not.toMatch(/bakery|kiosk/);

    // The learner solves one of the tasks by hand, after a reload.
    const kiosk = listingOf(run)[1]?.files[0]?.text;
    run.close();
    const reopened = await open(await loadLesson('yaml-basics'));
    await sh(`kubectl apply -f - <<'END'\n${kiosk}END`);
    reopened.goTo(2);
    await settle();
    expect(attemptOf(storage.progress.get('yaml-basics'))).toMatchObject({
      passed: ['key-added', 'quoted'],
      helped: ['quoted'],
    });

    await reopened.showMe.open();
    expect(reopened.view.solution).toMatchObject({ stage: 'reading', steps: [{ index: 1 }] });
    await reopened.showMe.apply();
    expect([...files.keys()]).toEqual(['yaml-basics/bakery.yaml']);
    expect(attemptOf(storage.progress.get('yaml-basics'))).toMatchObject({ helped: ['errors-fixed', 'quoted'] });
  }));

test.each(['stopped', 'closed'])('Show me interrupts its command when it is %s', (how) =>
  inPage(async ({ open, sh, settle }) => {
    const slow = `kubectl create configmap first\nsh sleep 8 && kubectl create configmap second\n${solution}`;
    const run = await open({ ...own, lesson: { ...lesson, solution: [{ name: 'steps.txt', text: slow }] } });
    const applying = applySolution(run);
    await settle();
    if (how === 'stopped') run.showMe.stop();
    else run.close();
    await applying;
    expect(run.view.solution).toMatchObject({ stage: 'stopped', line: 2, error: '' });
    await settle();
    await settle();
    expect((await sh('kubectl get configmaps,pods -o name')).match(/first|second|api/g)).toEqual(['first']);
    if (how === 'closed') return;
    await run.showMe.apply();
    expect(run.view).toMatchObject({ state: 'done', solution: { stage: 'applied' } });
  }),
);

test('waitForProxies: false also holds after returning to a lesson for which an earlier release undid it', () =>
  inPage(async ({ open, sh, settle }) => {
    const files = new Map([['lesson.md', text.replace('minutes: 1', 'minutes: 1\nwaitForProxies: false')]]);
    const racing = readFolder('~racing', files);
    const loaded = { lesson: racing, checks: checksOf(racing) };
    const isOff = async () => (await sh('kubectl get nodes -o yaml')).includes('drydock.dev/wait-for-proxies: "false"');
    const first = await open(loaded);
    await sh('kubectl run api --image=nginx');
    await settle();
    expect(await isOff()).toBe(true);
    first.close();
    await sh('kubectl annotate nodes --all drydock.dev/wait-for-proxies-');
    expect(await isOff()).toBe(false);
    const second = await open(loaded);
    expect(await isOff()).toBe(true);
    second.close();
  }));
